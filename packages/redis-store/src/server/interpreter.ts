import { acceptsArgumentCount } from '../store/command.js';
import { isOldRequest } from '../store/format.js';
import { parseDatabase } from '../store/keys.js';
import { Failure, wrongArity } from '../store/reply.js';
import { requestSize } from '../store/request.js';
import type { Call } from '../store/request-types.js';
import { unsupportedReason } from '../store/unsupported-commands.js';
import { blockingTask } from './blocking.js';
import { findCommand } from './commands.js';
import type { LocalCommand } from './local-command.js';
import { returnsTimestamp, timestampArgumentIndex } from './log-time.js';
import { unavailable } from './outcome.js';
import { hasShape, shapeReply } from './reply-shape.js';
import { NO_REPLY } from './resp.js';
import type { ServerState } from './server-state.js';
import type { Session } from './session.js';
import type { StoreTask } from './store-task.js';
import { ALLOWED_WHILE_SUBSCRIBED } from './subscription-commands.js';
import { FollowUp, type LocalTask, type Task } from './tasks.js';
import type { QueuedCall } from './transaction.js';

const NO_PASSWORD = new Failure('NOAUTH Authentication required.');
const UPGRADE_REQUIRED = new Failure(
  'ERR the cluster was created by an older version that does not support this command: upgrade all nodes, then send SYNOD UPGRADE; nothing happened',
);
const LEADER_REQUIRED = new Failure(
  'ERR a store without a leader ("protocol": "epaxos") supports only strings and hashes; nothing happened',
);

const LOG_TIME_UNAVAILABLE = unavailable('this command needs the log time of the cluster, which is unavailable; nothing happened');

/** DEBUG TALLY is refused within MULTI: its counters differ between nodes and restarts, while a transaction's reply is replicated. */
const TALLY_IN_TRANSACTION = new Failure('ERR DEBUG TALLY is not allowed inside a transaction');

/** Commands that run immediately, even within MULTI. */
const NEVER_QUEUED = /^(MULTI|DISCARD|WATCH|QUIT|RESET)$/;

/** Commands that change subscriptions. A pipeline of them shares one log entry. */
const CHANGES_SUBSCRIPTIONS = /^P?(UN)?SUBSCRIBE$/;

/**
 * Validates and dispatches a command when it reaches the head of the queue, and returns its task. The command changes server state only
 * when that task runs.
 */
export const interpret = (words: readonly string[], session: Session, serverState: ServerState): Task => {
  const name = words[0]!.toUpperCase();
  // Cross-protocol scripting: a web page can make a browser send an HTTP request to a local port. The rest of that request must not be
  // executed.
  if (name === 'POST' || name === 'HOST:') return cut(session);
  const { pending } = session.subscriptions;
  if (pending !== undefined && !(words.length > 1 && CHANGES_SUBSCRIPTIONS.test(name)))
    return afterSubscribing(pending, words, session, serverState);
  session.command = name;
  session.activeAt = Date.now();
  serverState.traffic.command(session.activeAt);
  const { transaction } = session;
  const args = words.slice(1);
  const command = findCommand(name, transaction.open);
  if (command === undefined) return fail(session, unknownCommand(words[0]!, args));
  if (!acceptsArgumentCount(command, args.length)) return fail(session, wrongArity(name));
  if (session.user === undefined && !command.flags.includes('no_auth')) return fail(session, NO_PASSWORD);
  if (session.subscriptions.size > 0 && session.protocol === 2 && !ALLOWED_WHILE_SUBSCRIBED.test(name))
    return fail(session, notWhileListening(name));
  if (name === 'EXEC' && transaction.open) return transaction.take();
  if (name === 'DEBUG' && transaction.open && args[0]?.toUpperCase() === 'TALLY') return fail(session, TALLY_IN_TRANSACTION);
  if ('op' in command) {
    const known = serverState.asKnown(command);
    if (known !== command && serverState.logFormat.isInDoubt) return withFormat(words, session, serverState);
    if (known === undefined) return fail(session, serverState.backend.protocol === 'epaxos' ? LEADER_REQUIRED : UPGRADE_REQUIRED);
    const call: Call = { command: known, args, database: transaction.database ?? session.database };
    if (!isOldRequest(call) && !serverState.takesNewCommands) return notYet(words, session, serverState);
    if (timestampArgumentIndex(call) > 0 || returnsTimestamp(call)) return dated(call, session, serverState);
    if (name === 'PUBLISH') return publishing(call, session, serverState);
    if (transaction.open) return queue(session, call);
    return blockingTask(call, session, serverState) ?? taskOf(call);
  }
  if (name === 'WATCH' && !transaction.open) {
    return serverState.takesNewCommands ? transaction.watch(args, session.database) : notYet(words, session, serverState);
  }
  return atDoor(command, args, session, serverState);
};

// These helpers are separate functions because a closure within `interpret` would slow down every command, even one that does not need it.

const cut = ({ line }: Session): LocalTask => ({
  access: 'door',
  run: () => {
    line.cut();
    return null;
  },
});

const fail = ({ transaction }: Session, failure: Failure): LocalTask => ({ access: 'door', run: () => transaction.fail(failure) });

/** Interprets the command again once the format of the log is confirmed. */
const withFormat = (words: readonly string[], session: Session, serverState: ServerState): LocalTask => ({
  access: 'door',
  run: async () => {
    const failure = await serverState.logFormat.confirm();
    return failure === undefined ? new FollowUp(interpret(words, session, serverState)) : session.transaction.fail(failure);
  },
  forStore: !session.transaction.open,
});

const notYet = (words: readonly string[], session: Session, serverState: ServerState): LocalTask =>
  serverState.logFormat.isInDoubt ? withFormat(words, session, serverState) : fail(session, UPGRADE_REQUIRED);

const queue = ({ transaction }: Session, call: QueuedCall): LocalTask => ({ access: 'door', run: () => transaction.queue(call) });

/** Delays a command until earlier subscription changes are confirmed, so that replies stay in order. */
const afterSubscribing = (pending: Promise<void>, words: readonly string[], session: Session, serverState: ServerState): LocalTask => ({
  access: 'door',
  forStore: true,
  // If the subscription changes fail, the client is disconnected, and the command must not run.
  run: () => pending.then(() => (session.subscriptions.hasFailed ? NO_REPLY : new FollowUp(interpret(words, session, serverState)))),
});

/** Returns the task for PUBLISH. The server counts the receivers, because subscribed clients are not part of the replicated state. */
const publishing = (call: Call, session: Session, { pubsub }: ServerState): Task => {
  const answer = (): number => pubsub.receivers(call.args[0]!);
  return session.transaction.open ? queue(session, { ...call, answer }) : { ...taskOf(call), finish: answer };
};

/**
 * Returns the task for a command that takes or returns a wall-clock time. Measures the offset of log time from the wall clock first, if it
 * is not known.
 */
const dated = (call: Call, session: Session, serverState: ServerState): Task => {
  const { logTime } = serverState;
  if (!logTime.isKnown) {
    const again = (isTold: boolean) =>
      isTold ? new FollowUp(dated(call, session, serverState)) : session.transaction.fail(LOG_TIME_UNAVAILABLE);
    return { access: 'door', run: () => logTime.look().then(again), forStore: !session.transaction.open };
  }
  if (session.transaction.open) return queue(session, logTime.dated(call));
  if (returnsTimestamp(call)) return { ...taskOf(call), finish: (reply) => logTime.answered(call, reply) };
  return taskOf(logTime.dated(call));
};

const taskOf = (call: Call): StoreTask => {
  const task: StoreTask = { access: call.command.access, request: call, bytes: requestSize(call) };
  return hasShape(call) ? { ...task, finish: (reply) => shapeReply(call, reply) } : task;
};

const atDoor = (command: LocalCommand, args: readonly string[], session: Session, serverState: ServerState): LocalTask => {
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
      return transaction.queueAtDoor(run);
    },
  };
};

/** Returns a task that replies with a protocol error and closes the connection. */
export const protocolError = (reason: string, session: Session): LocalTask => ({
  access: 'door',
  run: () => {
    session.line.end();
    return new Failure(`ERR Protocol error: ${reason}`);
  },
});

const notWhileListening = (name: string): Failure =>
  new Failure(
    `ERR Can't execute '${name.toLowerCase()}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
  );

/** Returns Redis's "unknown command" error, with as many arguments as fit in 128 bytes. */
const unknownCommand = (word: string, args: readonly string[]): Failure => {
  let told = '';
  for (const arg of args) {
    if (told.length >= 128) break;
    told += `'${arg.slice(0, 128 - told.length)}' `;
  }
  return new Failure(`ERR unknown command '${word.slice(0, 128)}', with args beginning with: ${told}${unsupportedReason(word)}`);
};
