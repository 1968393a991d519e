import { withRules } from './behaviour-version.js';
import { perform } from './command-definition.js';
import { predatesTypes, returnsValues } from './commands.js';
import type { Databases } from './databases.js';
import { LargeValueWrite } from './large-value-write.js';
import { MAX_REPLY_BYTES, MAX_TRANSACTION_STEPS, SHORT_SCRIPT_STEPS } from './limits.js';
import { AllocationLimitExceeded, setAllocationLimit } from './memory/allocation-limit.js';
import { grows, refusalOf } from './memory/noeviction.js';
import { OverdueKeyError } from './overdue-key-error.js';
import { isMemoryFullMark } from './peer-message.js';
import { Failure, REPLY_TOO_LARGE, type Reply, replyWeight, ScriptLimitFailure } from './reply.js';
import type { Call, Request, Requests } from './request-types.js';
import { CHECK_KEYS } from './watch-commands.js';
import { chargedSteps, takeChargedSteps } from './work-counter.js';

/** The commands that may allocate far more than their arguments and one value: scripts, and commands that copy or combine keys. */
const AMPLIFYING_COMMANDS: ReadonlySet<string> = new Set(
  `EVAL EVALSHA EVAL_RO EVALSHA_RO COPY SORT SORT_RO SUNION SUNIONSTORE SINTERSTORE SDIFF SDIFFSTORE
  ZUNION ZUNIONSTORE ZINTER ZINTERSTORE ZDIFF ZDIFFSTORE ZRANGESTORE`.split(/\s+/),
);

const EXCEEDS_MEMORY = new Failure("OOM the request needs more memory than 'maxmemory' leaves on the smallest node; nothing happened");

const TRANSACTION_TOO_LONG = new Failure(
  `EXECABORT Transaction discarded because its commands took more than ${MAX_TRANSACTION_STEPS} steps, which would block all nodes: split it into smaller transactions; nothing happened`,
);

const REPLY_EXCEEDS_LIMIT = new Failure(
  `ERR reply too large: it may have ${MAX_REPLY_BYTES >> 20} MiB, so ask for less at a time; nothing happened`,
);

/** Returns the error for a reply that is too large. Older logs replay with a text that does not name the limit. */
const replyTooLarge = ({ logRules }: Databases): Failure => (logRules >= 4 ? REPLY_EXCEEDS_LIMIT : REPLY_TOO_LARGE);

export const callsIn = (requests: Requests): readonly Call[] =>
  requests.flatMap((request) => ('command' in request ? [request] : request.transaction));

/** Throws if any request may write, and so cannot run as a query. */
export const checkQuery = (requests: Requests): void => {
  for (const request of requests) {
    if ('command' in request) checkRead(request);
    else request.transaction.forEach(checkRead);
  }
};

const checkRead = ({ command }: Call): void => {
  if (command.access === 'write') throw new Error(`${command.name} is not a query. Submit it as a command`);
};

/**
 * Executes a batch of requests in order, and returns their replies. Stops early at the limit on reply size or on work, or if a read-only
 * query finds an expired key (`OverdueKeyError`). Requests without a reply were not executed.
 */
export const runRequests = (requests: Requests, databases: Databases): readonly Reply[] => {
  let replies: Reply[] = [];
  let remainingBytes = MAX_REPLY_BYTES;
  let steps = SHORT_SCRIPT_STEPS;
  const isMarkedFull = isMemoryFullMark(requests[0]);
  for (const request of requests) {
    databases.isMemoryFull = isMarkedFull;
    databases.scriptSteps = databases.commandSteps = 0;
    let reply: Reply;
    try {
      reply = databases.memoryLimits.isLimited ? runWithinMemory(request, databases) : run(request, databases);
    } catch (error) {
      if (error instanceof OverdueKeyError) return replies;
      throw error;
    }
    steps -= databases.scriptSteps + databases.commandSteps;
    // Most batches hold one request, and a first `push` would allocate space for 17.
    if (replies.length === 0) replies = [reply];
    else replies.push(reply);
    remainingBytes -= replyWeight(reply);
    if (remainingBytes <= 0 || steps <= 0) return replies;
  }
  return replies;
};

/**
 * Executes a request under the memory limit that the log records. Above the limit, growing commands are refused. A request that may
 * allocate much is rolled back if it does not fit.
 */
const runWithinMemory = (request: Request, databases: Databases): Reply => {
  const isCall = 'command' in request;
  const mayAmplify = isCall ? isAmplifying(request) : hasManyCostlyCalls(request.transaction) || request.transaction.some(isAmplifying);
  if (isCall && !mayAmplify && request.command.access !== 'write') return run(request, databases);
  const { memoryLimits, dataSize: before } = databases;
  const isFull = memoryLimits.isExceededBy(before);
  if (isFull && grows(request)) return refusalOf(request);
  if (!isFull && !mayAmplify) return run(request, databases);
  databases.isMemoryFull ||= isFull;
  return databases.runWithUndo((undo) => {
    setAllocationLimit(Math.max(memoryLimits.headroomFor(before), memoryLimits.workingBytes));
    try {
      const reply = run(request, databases);
      const after = databases.dataSize;
      if (after.totalBytes <= before.totalBytes || memoryLimits.headroomFor(after) >= 0) return reply;
    } catch (error) {
      if (!(error instanceof AllocationLimitExceeded)) throw error;
    } finally {
      setAllocationLimit(undefined);
    }
    undo();
    return refusalOf(request, EXCEEDS_MEMORY);
  });
};

const isAmplifying = ({ command }: Call): boolean => AMPLIFYING_COMMANDS.has(command.name);

/** True if more than one of the calls may cost more than its arguments suggest. */
const hasManyCostlyCalls = (calls: readonly Call[]): boolean => calls.filter(({ command }) => command.rules >= 2).length > 1;

const run = (request: Request, databases: Databases): Reply => {
  if ('command' in request) return execute(request, databases);
  const { transaction } = request;
  const checks = transaction.findIndex(({ command }) => command !== CHECK_KEYS);
  const calls = checks === 0 ? transaction : transaction.slice(checks < 0 ? transaction.length : checks);
  // Abort the transaction if a watched key has changed.
  for (let i = 0; i < transaction.length - calls.length; i++) if (execute(transaction[i]!, databases) !== 1) return null;
  // Check for a script that must roll back the whole transaction if it exceeds a limit. Scripts in the first two versions of the Lua
  // sandbox do not: there the other commands keep their effects.
  const hasAtomicScript = calls.some(({ command }) => command.group === 'scripting' && !predatesTypes(command));
  const mayTakeTooLong = hasManyCostlyCalls(calls);
  return hasAtomicScript || mayTakeTooLong ? databases.runWithUndo((undo) => runCalls(calls, databases, undo)) : runCalls(calls, databases);
};

/**
 * Executes the calls of a transaction. If `undo` is given and the transaction exceeds a work limit, all its calls are rolled back: Redis
 * would have finished them, and the client relies on atomicity.
 */
const runCalls = (calls: readonly Call[], databases: Databases, undo?: () => void): Reply => {
  const replies: Reply[] = [];
  let remainingBytes = MAX_REPLY_BYTES;
  let maxSteps = 0;
  for (const call of calls) {
    const stepsBefore = databases.commandSteps;
    // Once the transaction's reply has reached the size limit, answer commands that return data with an error instead of running them. The
    // other commands still run.
    const reply = remainingBytes <= 0 && returnsValues(call.command, call.args) ? replyTooLarge(databases) : execute(call, databases);
    if (undo !== undefined && reply instanceof ScriptLimitFailure) {
      undo();
      return new Failure(reply.error.replace('ERR', 'EXECABORT Transaction discarded because'));
    }
    // Exclude the most expensive command from the transaction's work limit, so that a command that is allowed alone is also allowed among
    // cheap ones.
    maxSteps = Math.max(maxSteps, databases.commandSteps - stepsBefore);
    if (undo !== undefined && databases.commandSteps - maxSteps > MAX_TRANSACTION_STEPS) {
      undo();
      return TRANSACTION_TOO_LONG;
    }
    remainingBytes -= replyWeight(reply);
    replies.push(reply);
  }
  return replies;
};

const execute = (call: Call, databases: Databases): Reply => {
  const { command, args, database = 0 } = call instanceof LargeValueWrite ? call.undecoded() : call;
  takeChargedSteps();
  const rules = command.rules === 3 ? databases.logRules : command.rules;
  const reply = withRules(rules, () => perform(command, args, databases.at(database), databases));
  if (command.rules >= 2) databases.commandSteps += chargedSteps();
  return reply === REPLY_TOO_LARGE ? replyTooLarge(databases) : reply;
};
