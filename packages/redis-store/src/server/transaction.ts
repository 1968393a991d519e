import { Failure, OK, type Reply, Status } from '../store/reply.js';
import { requestSize } from '../store/request.js';
import type { Call, Transaction } from '../store/request-types.js';
import { CHECK_KEYS, WATCH_KEYS } from '../store/watch-commands.js';
import { LIMITS } from './limits.js';
import { shapeReply } from './reply-shape.js';
import { NULL_ARRAY, type ServerReply } from './resp.js';
import type { Task } from './tasks.js';

const QUEUED = new Status('QUEUED');
const ABORTED = new Failure('EXECABORT Transaction discarded because of previous errors.');

/** A queued store command. If `answer` is set, the server uses its result instead of the store's reply. */
export interface QueuedCall extends Call {
  readonly answer?: () => ServerReply;
}

/** A command queued by MULTI: a store command, or a function that the server calls after the store has executed the others. */
export type QueuedCommand = QueuedCall | (() => ServerReply | Promise<ServerReply>);

/** A WATCH. `check` is the call with which EXEC verifies its keys, and is absent until the store has answered. */
interface Watch {
  check?: Call;
}

/**
 * The MULTI … EXEC state of one connection. Commands are queued here, and EXEC sends them as one command, so that they execute atomically.
 */
export class TransactionState {
  #queuedCommand: QueuedCommand[] | undefined;
  #bytes = 0;
  #broken = false;
  /** The watches that must still hold at EXEC. */
  #watched: Watch[] = [];
  /** The database chosen by a SELECT within the transaction, which applies to the commands queued after it. */
  database: number | undefined;

  /** True while a queued local command is running. */
  isExecuting = false;
  /** True if a queued command changes subscriptions. */
  subscribes = false;

  get open(): boolean {
    return this.#queuedCommand !== undefined;
  }

  /** Number of queued commands; -1 if no transaction is open. */
  get length(): number {
    return this.#queuedCommand?.length ?? -1;
  }

  /**
   * Returns a task that fetches the versions of the keys for EXEC to check. If that fails, an EXEC that was sent before the client could
   * see the error aborts, as if a key had changed.
   */
  watch(keys: readonly string[], database: number): Task {
    const request: Call = { command: WATCH_KEYS, args: keys, database };
    const watch: Watch = {};
    this.#watched.push(watch);
    const finish = (reply: Reply): Reply => {
      if (!Array.isArray(reply)) return reply;
      watch.check = { command: CHECK_KEYS, args: keys.flatMap((key, i) => [key, String(reply[i])]), database };
      return OK;
    };
    return { access: 'write', request, bytes: requestSize(request), finish };
  }

  unwatch(): void {
    this.#watched = [];
  }

  /**
   * Drops failed watches. Called when the client has no more commands in flight: it knows of the failure by then, and the next user of the
   * connection should not be affected.
   */
  allTold(): void {
    if (this.#watched.length > 0) this.#watched = this.#watched.filter(({ check }) => check !== undefined);
  }

  begin(): void {
    this.#queuedCommand = [];
  }

  queue(queued: QueuedCommand): Reply {
    if (typeof queued === 'object') this.#bytes += requestSize(queued);
    if (this.#bytes > LIMITS.commandBytes || this.#queuedCommand!.length >= LIMITS.words)
      return this.fail(new Failure(`ERR transaction too large: at most ${LIMITS.commandBytes} bytes and ${LIMITS.words} commands`));
    this.#queuedCommand!.push(queued);
    return QUEUED;
  }

  /** Queues a command that the server runs locally. */
  queueAtDoor(run: () => ServerReply | Promise<ServerReply>): Reply {
    return this.queue(() => {
      this.isExecuting = true;
      try {
        return run();
      } finally {
        this.isExecuting = false;
      }
    });
  }

  /** Records that a command could not be queued, so that EXEC aborts. Outside a transaction, only returns the error. */
  fail(failure: Failure): Failure {
    if (this.open) {
      this.#broken = true;
      this.#queuedCommand = [];
      this.#bytes = 0;
    }
    return failure;
  }

  /** Closes the transaction, and returns the task for EXEC. */
  take(): Task {
    const [queued, broken, watched, subscribes] = [this.#queuedCommand!, this.#broken, this.#watched, this.subscribes];
    this.close();
    if (broken) return { access: 'door', run: () => ABORTED };
    const checks = watched.flatMap(({ check }) => check ?? []);
    return checks.length < watched.length ? { access: 'door', run: () => NULL_ARRAY } : execution(queued, checks, subscribes);
  }

  /** Closes the transaction and clears all watches. */
  close(): void {
    this.unwatch();
    this.#queuedCommand = undefined;
    this.#bytes = 0;
    this.#broken = false;
    this.subscribes = false;
    this.database = undefined;
  }
}

const execution = (queued: readonly QueuedCommand[], watched: readonly Call[], subscribes: boolean): Task => {
  const calls = queued.filter((each) => typeof each === 'object');
  // A transaction that subscribes always goes to the store: only then does the connection hold back messages, which must not precede the
  // confirmation.
  if (calls.length + watched.length === 0 && !subscribes) return { access: 'door', run: () => answersTo(queued, []) };
  const request: Transaction = { transaction: [...watched, ...calls] };
  return {
    access: request.transaction.some(({ command }) => command.access === 'write') ? 'write' : 'read',
    request,
    bytes: requestSize(request),
    // A local command such as SELECT may change the meaning of the next command, so the batch ends here.
    alone: calls.length < queued.length,
    finish: (reply) => {
      if (reply === null) return NULL_ARRAY;
      return Array.isArray(reply) ? answersTo(queued, reply) : reply;
    },
  };
};

/** Builds the reply to EXEC: merges the store's replies with the replies of local commands, in queue order. */
const answersTo = (queued: readonly QueuedCommand[], replies: readonly Reply[]): ServerReply | Promise<ServerReply> => {
  let next = 0;
  const answers = queued.map((each) => {
    if (typeof each === 'function') return each();
    const reply = replies[next++]!;
    return each.answer?.() ?? shapeReply(each, reply);
  });
  return answers.some((each) => each instanceof Promise) ? Promise.all(answers) : (answers as ServerReply[]);
};
