import { perform } from './command.js';
import { answersValues, needsNewFormat } from './commands.js';
import type { Databases } from './databases.js';
import { MAX_REPLY_BYTES, MAX_TRANSACTION_STEPS, SHORT_SCRIPT_STEPS } from './limits.js';
import { Overdue } from './overdue.js';
import { Failure, REPLY_TOO_LARGE, type Reply, replyWeight, Stopped } from './reply.js';
import type { Call, Request, Requests } from './request.js';
import { withRules } from './rules.js';
import { CHECK_KEYS } from './watch-commands.js';
import { chargedSteps, takeChargedSteps } from './work.js';

/** What frees memory, and nothing else. */
const REMOVING: ReadonlySet<string> = new Set(['DEL', 'UNLINK', 'GETDEL', 'HDEL', 'FLUSHDB', 'FLUSHALL']);

const TRANSACTION_TOO_LONG = new Failure(
  `EXECABORT Transaction discarded because its commands took more than ${MAX_TRANSACTION_STEPS} steps, which would block all nodes: split it into smaller transactions; nothing happened`,
);

/** Each call, those of transactions too. */
export const callsIn = (requests: Requests): readonly Call[] =>
  requests.flatMap((request) => ('command' in request ? [request] : request.transaction));

/** Of commands that write. Asked when memory runs short. */
export const onlyRemove = (requests: Requests): boolean => callsIn(requests).every(({ command }) => REMOVING.has(command.name));

/** Throws on what may change something. */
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
 * There may be fewer replies than requests: those without a reply were not executed, since the replies before them are large, the requests before
 * them have taken long, or a query came to an `Overdue` key.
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
      if (error instanceof Overdue) return replies;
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
  // Nothing is done if a key has changed since the client has watched it.
  for (let i = 0; i < transaction.length - calls.length; i++) if (execute(transaction[i]!, databases) !== 1) return null;
  // With scripts of released editions, the others stay.
  const isWhole = calls.some(({ command }) => command.group === 'scripting' && needsNewFormat(command));
  const mayTakeTooLong = calls.filter(({ command }) => command.rules === 2).length > 1;
  return isWhole || mayTakeTooLong ? databases.tentatively((undo) => runCalls(calls, databases, undo)) : runCalls(calls, databases);
};

/** With `undo`, exceeding a limit on steps rolls back all calls: Redis would have finished them, and the client counts on all or nothing. */
const runCalls = (calls: readonly Call[], databases: Databases, undo?: () => void): Reply => {
  const replies: Reply[] = [];
  let room = MAX_REPLY_BYTES;
  let maxSteps = 0;
  for (const call of calls) {
    const stepsBefore = databases.commandSteps;
    // What would add to a reply that is too large already is left undone, and the other calls go on.
    const reply = room <= 0 && answersValues(call.command, call.args) ? REPLY_TOO_LARGE : execute(call, databases);
    if (undo !== undefined && reply instanceof Stopped) {
      undo();
      return new Failure(reply.error.replace('ERR', 'EXECABORT Transaction discarded because'));
    }
    // A command that may run by itself may also run among cheap ones.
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

const execute = ({ command, args, database = 0 }: Call, databases: Databases): Reply => {
  takeChargedSteps();
  const reply = withRules(command.rules, () => perform(command, args, databases.at(database), databases));
  if (command.rules === 2) databases.commandSteps += chargedSteps();
  return reply;
};
