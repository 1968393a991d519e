import { acceptsArgumentCount } from '../store/command-definition.js';
import { parseDatabase } from '../store/key-commands.js';
import { isGrowing, OUT_OF_MEMORY } from '../store/memory/noeviction.js';
import { Failure, wrongArity } from '../store/reply.js';
import type { Call } from '../store/request-types.js';
import { requestSize } from '../store/requests-codec.js';
import { unsupportedReason } from '../store/unsupported-commands.js';
import { blockingTask } from './blocking.js';
import { returnsTimestamp, timestampArgumentIndex } from './clock-skew-compensator.js';
import { findCommand } from './commands.js';
import { unavailable } from './error-replies.js';
import type { LocalCommand } from './local-command.js';
import { hasShape, shapeReply } from './reply-shape.js';
import type { Words } from './request-reader.js';
import { NO_REPLY } from './resp-encoder.js';
import type { ServerState } from './server-state.js';
import type { Session } from './session.js';
import type { StoreTask } from './store-task.js';
import { ALLOWED_WHILE_SUBSCRIBED } from './subscription-commands.js';
import { FollowUpTask, type LocalTask, type Task } from './task-queue.js';
import type { QueuedCall } from './transaction-state.js';

const NO_PASSWORD = new Failure('NOAUTH Authentication required.');
const LEADER_REQUIRED = new Failure(
  'ERR a store without a leader ("protocol": "epaxos") supports only strings and hashes; nothing happened',
);

const LOG_TIME_UNAVAILABLE = unavailable('this command needs the log time of the cluster, which is unavailable; nothing happened');

/** DEBUG TALLY is refused within MULTI: its counters differ between nodes and restarts, while a transaction's reply is replicated. */
const TALLY_IN_TRANSACTION = new Failure('ERR DEBUG TALLY is not allowed inside a transaction');

/** Commands that run immediately, even within MULTI. */
const NEVER_QUEUED = /^(MULTI|DISCARD|WATCH|QUIT|RESET)$/;

/** Matches the commands that change a client's subscriptions. Several of them in a pipeline are recorded in one log entry. */
const CHANGES_SUBSCRIPTIONS = /^P?(UN)?SUBSCRIBE$/;

/**
 * Validates a client's next command, and turns it into a task for the store or for this server. Called when the command reaches the head of
 * the connection's queue; it changes server state only when its task runs.
 */
export const interpret = (words: Words, session: Session, serverState: ServerState): Task => {
  const name = words[0]!.toUpperCase();
  // Cross-protocol scripting: a web page can make a browser send an HTTP request to a local port. The rest of that request must not be
  // executed.
  if (name === 'POST' || name === 'HOST:') return disconnect(session);
  const { pending } = session.subscriptions;
  if (pending !== undefined && !(words.length > 1 && CHANGES_SUBSCRIPTIONS.test(name)))
    return afterSubscribing(pending, words, session, serverState);
  session.command = name;
  session.activeAt = Date.now();
  serverState.stats.countCommand(session.activeAt);
  const { transaction } = session;
  const args = words.slice(1);
  const command = findCommand(name, transaction.open);
  if (command === undefined) return fail(session, unknownCommand(words[0]!, args));
  if (!acceptsArgumentCount(command, args.length)) return fail(session, wrongArity(name));
  if (session.user === undefined && !command.flags.includes('no_auth')) return fail(session, NO_PASSWORD);
  if (session.subscriptions.size > 0 && session.protocol === 2 && !ALLOWED_WHILE_SUBSCRIBED.test(name))
    return fail(session, notWhileSubscribed(name));
  if (name === 'EXEC' && transaction.open) return transaction.exec();
  if (name === 'DEBUG' && transaction.open && args[0]?.toUpperCase() === 'TALLY') return fail(session, TALLY_IN_TRANSACTION);
  if ('op' in command) {
    const supported = serverState.storeCommands.get(command.name);
    if (supported === undefined) return fail(session, LEADER_REQUIRED);
    const call: Call = { command: supported, args, database: transaction.database ?? session.database };
    // Other commands are refused when they are submitted. These would first be queued or wait.
    if (
      (transaction.open || name === 'BLMOVE' || name === 'BRPOPLPUSH') &&
      isGrowing(supported, args) &&
      serverState.backend.memory?.isFull
    )
      return fail(session, OUT_OF_MEMORY);
    if (timestampArgumentIndex(call) > 0 || returnsTimestamp(call)) return timestampTask(call, session, serverState);
    if (name === 'PUBLISH') return publishTask(call, session, serverState);
    if (transaction.open) return queue(session, call);
    return blockingTask(call, session, serverState) ?? taskOf(words.chunked === undefined ? call : { ...call, chunked: words.chunked });
  }
  if (name === 'WATCH' && !transaction.open) return transaction.watch(args, session.database);
  return localTask(command, args, session, serverState);
};

// The following task builders are kept outside `interpret`, because a closure within it would slow down every command, even one that does
// not need the closure.

const disconnect = ({ connection }: Session): LocalTask => ({
  access: 'door',
  run: () => {
    connection.destroy();
    return null;
  },
});

const fail = ({ transaction }: Session, failure: Failure): LocalTask => ({ access: 'door', run: () => transaction.fail(failure) });

const queue = ({ transaction }: Session, call: QueuedCall): LocalTask => ({ access: 'door', run: () => transaction.queue(call) });

/** Delays a command until earlier subscription changes are confirmed, so that replies stay in order. */
const afterSubscribing = (pending: Promise<void>, words: Words, session: Session, serverState: ServerState): LocalTask => ({
  access: 'door',
  forStore: true,
  // Run the command once the client's earlier (UN)SUBSCRIBE commands are confirmed. If they fail, the client is disconnected, and the
  // command must not run.
  run: () => pending.then(() => (session.subscriptions.hasFailed ? NO_REPLY : new FollowUpTask(interpret(words, session, serverState)))),
});

/**
 * Returns the task that runs PUBLISH. Its reply, the number of receivers, is computed by this server, because subscribed clients are not
 * part of the replicated state.
 */
const publishTask = (call: Call, session: Session, { pubsub }: ServerState): Task => {
  const answer = (): number => pubsub.countReceivers(call.args[0]!);
  return session.transaction.open ? queue(session, { ...call, answer }) : { ...taskOf(call), finish: answer };
};

/**
 * Returns the task for a command that takes or returns a Unix time, converting between this machine's clock and log time (the replicated
 * clock). Measures their offset first, if it is not known.
 */
const timestampTask = (call: Call, session: Session, serverState: ServerState): Task => {
  const { logTime } = serverState;
  if (!logTime.isKnown) {
    const resume = (isMeasured: boolean) =>
      isMeasured ? new FollowUpTask(timestampTask(call, session, serverState)) : session.transaction.fail(LOG_TIME_UNAVAILABLE);
    return { access: 'door', run: () => logTime.measure().then(resume), forStore: !session.transaction.open };
  }
  if (session.transaction.open) return queue(session, logTime.toLogTime(call));
  if (returnsTimestamp(call)) return { ...taskOf(call), finish: (reply) => logTime.toWallClock(call, reply) };
  return taskOf(logTime.toLogTime(call));
};

const taskOf = (call: Call): StoreTask => {
  const task: StoreTask = { access: call.command.access, request: call, bytes: requestSize(call) };
  return hasShape(call) ? { ...task, finish: (reply) => shapeReply(call, reply) } : task;
};

const localTask = (command: LocalCommand, args: readonly string[], session: Session, serverState: ServerState): LocalTask => {
  const { transaction } = session;
  const run = (): ReturnType<typeof command.run> => command.run(args, session, serverState);
  if (!transaction.open || NEVER_QUEUED.test(command.name)) return { access: 'door', run };
  const refusal = command.refusal?.(args);
  if (refusal !== undefined) return fail(session, refusal);
  return {
    access: 'door',
    run: () => {
      const chosen = command.name === 'SELECT' ? parseDatabase(args[0]!) : undefined;
      if (typeof chosen === 'number') transaction.database = chosen;
      transaction.subscribes ||= CHANGES_SUBSCRIPTIONS.test(command.name);
      return transaction.queueLocal(run);
    },
  };
};

export const protocolError = (reason: string, session: Session): LocalTask => ({
  access: 'door',
  run: () => {
    session.connection.end();
    return new Failure(`ERR Protocol error: ${reason}`);
  },
});

const notWhileSubscribed = (name: string): Failure =>
  new Failure(
    `ERR Can't execute '${name.toLowerCase()}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
  );

/** Returns Redis's "unknown command" error, with as many arguments as fit in 128 bytes. */
const unknownCommand = (word: string, args: readonly string[]): Failure => {
  let quotedArgs = '';
  for (const arg of args) {
    if (quotedArgs.length >= 128) break;
    quotedArgs += `'${arg.slice(0, 128 - quotedArgs.length)}' `;
  }
  return new Failure(`ERR unknown command '${word.slice(0, 128)}', with args beginning with: ${quotedArgs}${unsupportedReason(word)}`);
};
