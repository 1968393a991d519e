import { perform } from './command.js';
import { needsNewFormat, returnsValues } from './commands.js';
import type { Databases } from './databases.js';
import { LargeSet } from './large-set.js';
import { MAX_REPLY_BYTES, MAX_TRANSACTION_STEPS, SHORT_SCRIPT_STEPS } from './limits.js';
import { OverdueKeyError } from './overdue.js';
import { Failure, REPLY_TOO_LARGE, type Reply, replyWeight, ScriptLimitFailure } from './reply.js';
import type { Call, Request, Requests } from './request-types.js';
import { withRules } from './rules.js';
import { CHECK_KEYS } from './watch-commands.js';
import { chargedSteps, takeChargedSteps } from './work.js';

/** The write commands that only free memory. */
const REMOVAL_COMMANDS: ReadonlySet<string> = new Set(['DEL', 'UNLINK', 'GETDEL', 'HDEL', 'FLUSHDB', 'FLUSHALL']);

const TRANSACTION_TOO_LONG = new Failure(
  `EXECABORT Transaction discarded because its commands took more than ${MAX_TRANSACTION_STEPS} steps, which would block all nodes: split it into smaller transactions; nothing happened`,
);

/** Returns all calls in the requests, including the calls within transactions. */
export const callsIn = (requests: Requests): readonly Call[] =>
  requests.flatMap((request) => ('command' in request ? [request] : request.transaction));

/** True if the write requests only remove data. Checked when memory is low. */
export const onlyRemove = (requests: Requests): boolean => callsIn(requests).every(({ command }) => REMOVAL_COMMANDS.has(command.name));

/** Throws if any request may write, and so cannot run as a query. */
export const checkQuery = (requests: Requests): void => {
  for (const request of requests) {
    if ('command' in request) checkRead(request);
    else request.transaction.forEach(checkRead);
  }
};

const checkRead = ({ command }: Call): void => {
  if (command.access === 'write') throw new Error(`${command.name} is no query: submit it`);
};

/**
 * Executes requests in order, and returns their replies. It stops early if the replies are large, the requests have taken long, or a query
 * finds an `OverdueKeyError` key. Requests without a reply were not executed.
 */
export const runRequests = (requests: Requests, databases: Databases): readonly Reply[] => {
  const replies: Reply[] = [];
  let room = MAX_REPLY_BYTES;
  let steps = SHORT_SCRIPT_STEPS;
  for (const request of requests) {
    databases.scriptSteps = databases.commandSteps = 0;
    let reply: Reply;
    try {
      reply = run(request, databases);
    } catch (error) {
      if (error instanceof OverdueKeyError) return replies;
      throw error;
    }
    steps -= databases.scriptSteps + databases.commandSteps;
    replies.push(reply);
    room -= replyWeight(reply);
    if (room <= 0 || steps <= 0) return replies;
  }
  return replies;
};

const run = (request: Request, databases: Databases): Reply => {
  if ('command' in request) return execute(request, databases);
  const { transaction } = request;
  const checks = transaction.findIndex(({ command }) => command !== CHECK_KEYS);
  const calls = checks === 0 ? transaction : transaction.slice(checks < 0 ? transaction.length : checks);
  // Abort the transaction if a watched key has changed.
  for (let i = 0; i < transaction.length - calls.length; i++) if (execute(transaction[i]!, databases) !== 1) return null;
  // A stopped script rolls back the whole transaction, except with scripts of the first two editions, where the other calls keep their
  // effects.
  const isWhole = calls.some(({ command }) => command.group === 'scripting' && needsNewFormat(command));
  const mayTakeTooLong = calls.filter(({ command }) => command.rules === 2).length > 1;
  return isWhole || mayTakeTooLong ? databases.tentatively((undo) => runCalls(calls, databases, undo)) : runCalls(calls, databases);
};

/**
 * Executes the calls of a transaction. With `undo`, exceeding a step limit rolls back all calls: Redis would have finished them, and the
 * client relies on atomicity.
 */
const runCalls = (calls: readonly Call[], databases: Databases, undo?: () => void): Reply => {
  const replies: Reply[] = [];
  let room = MAX_REPLY_BYTES;
  let maxSteps = 0;
  for (const call of calls) {
    const stepsBefore = databases.commandSteps;
    // Once the reply is too large, skip the calls that would add values to it. The other calls still run.
    const reply = room <= 0 && returnsValues(call.command, call.args) ? REPLY_TOO_LARGE : execute(call, databases);
    if (undo !== undefined && reply instanceof ScriptLimitFailure) {
      undo();
      return new Failure(reply.error.replace('ERR', 'EXECABORT Transaction discarded because'));
    }
    // The most expensive command does not count, so that a command that may run by itself may also run among cheap ones.
    maxSteps = Math.max(maxSteps, databases.commandSteps - stepsBefore);
    if (undo !== undefined && databases.commandSteps - maxSteps > MAX_TRANSACTION_STEPS) {
      undo();
      return TRANSACTION_TOO_LONG;
    }
    room -= replyWeight(reply);
    replies.push(reply);
  }
  return replies;
};

const execute = (call: Call, databases: Databases): Reply => {
  const { command, args, database = 0 } = call instanceof LargeSet ? call.undecoded() : call;
  takeChargedSteps();
  const reply = withRules(command.rules, () => perform(command, args, databases.at(database), databases));
  if (command.rules === 2) databases.commandSteps += chargedSteps();
  return reply;
};
