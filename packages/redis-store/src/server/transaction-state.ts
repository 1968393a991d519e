import { Failure, OK, type Reply, Status } from '../store/reply.js';
import type { Call, Transaction } from '../store/request-types.js';
import { requestSize } from '../store/requests-codec.js';
import { CHECK_KEYS, WATCH_KEYS } from '../store/watch-commands.js';
import { LIMITS } from './limits.js';
import { shapeReply } from './reply-shape.js';
import { NULL_ARRAY, type ServerReply } from './resp-encoder.js';
import type { Task } from './task-queue.js';

const QUEUED = new Status('QUEUED');
const ABORTED = new Failure('EXECABORT Transaction discarded because of previous errors.');

/** A queued store command. If `answer` is set, the server uses its result instead of the store's reply. */
export interface QueuedCall extends Call {
  readonly answer?: () => ServerReply;
}

/** A command queued by MULTI: a store command, or a function that the server calls after the store has executed the others. */
export type QueuedCommand = QueuedCall | (() => ServerReply | Promise<ServerReply>);

/**
 * The state of one WATCH command. `check` is the call with which EXEC verifies that the watched keys are unchanged. It is absent until the
 * store has returned their versions.
 */
interface Watch {
  check?: Call;
}

/**
 * The MULTI … EXEC state of one connection. Commands are queued here, and EXEC sends them as one command, so that they execute atomically.
 */
export class TransactionState {
  #queued: QueuedCommand[] | undefined;
  #bytes = 0;
  #broken = false;
  /** The connection's active WATCH commands. EXEC aborts if any of their keys has changed. */
  #watched: Watch[] = [];
  /** The database chosen by a SELECT within the transaction, which applies to the commands queued after it. */
  database: number | undefined;

  /** True while EXEC is running a queued command that the server handles itself, such as SUBSCRIBE. */
  isExecuting = false;
  /** True if a command queued since MULTI changes the client's pub/sub subscriptions, as SUBSCRIBE does. */
  subscribes = false;

  get open(): boolean {
    return this.#queued !== undefined;
  }

  /** Number of queued commands; -1 if no transaction is open. */
  get length(): number {
    return this.#queued?.length ?? -1;
  }

  /**
   * Returns the task for WATCH, which fetches the versions of the keys for EXEC to check. If the fetch fails, an EXEC that was pipelined
   * behind it aborts, as if a key had changed.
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
   * Forgets the WATCH commands that failed, so that they do not abort a later transaction on this connection. Called when the client has no
   * more commands in flight, and so has received their errors.
   */
  dropFailedWatches(): void {
    if (this.#watched.length > 0) this.#watched = this.#watched.filter(({ check }) => check !== undefined);
  }

  begin(): void {
    this.#queued = [];
  }

  queue(queued: QueuedCommand): Reply {
    if (typeof queued === 'object') this.#bytes += requestSize(queued);
    if (this.#bytes > LIMITS.commandBytes || this.#queued!.length >= LIMITS.words)
      return this.fail(new Failure(`ERR transaction too large: at most ${LIMITS.commandBytes} bytes and ${LIMITS.words} commands`));
    this.#queued!.push(queued);
    return QUEUED;
  }

  queueLocal(run: () => ServerReply | Promise<ServerReply>): Reply {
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
      this.#queued = [];
      this.#bytes = 0;
    }
    return failure;
  }

  /** Closes the transaction, and returns the task for EXEC. */
  exec(): Task {
    const [queued, broken, watched, subscribes] = [this.#queued!, this.#broken, this.#watched, this.subscribes];
    this.close();
    if (broken) return { access: 'door', run: () => ABORTED };
    const checks = watched.flatMap(({ check }) => check ?? []);
    return checks.length < watched.length ? { access: 'door', run: () => NULL_ARRAY } : execTask(queued, checks, subscribes);
  }

  close(): void {
    this.unwatch();
    this.#queued = undefined;
    this.#bytes = 0;
    this.#broken = false;
    this.subscribes = false;
    this.database = undefined;
  }
}

const execTask = (queued: readonly QueuedCommand[], watched: readonly Call[], subscribes: boolean): Task => {
  const calls = queued.filter((each) => typeof each === 'object');
  // A transaction with only local commands skips the store, unless it subscribes. The connection holds back pub/sub messages only during a
  // store request, and they must not precede the subscription's confirmation.
  if (calls.length + watched.length === 0 && !subscribes) return { access: 'door', run: () => execReply(queued, []) };
  const request: Transaction = { transaction: [...watched, ...calls] };
  return {
    access: request.transaction.some(({ command }) => command.access === 'write') ? 'write' : 'read',
    request,
    bytes: requestSize(request),
    commands: calls.length,
    // If the transaction has a command that the server runs itself, such as SELECT, do not batch later commands with it: their meaning may
    // depend on that command.
    alone: calls.length < queued.length,
    finish: (reply) => {
      if (reply === null) return NULL_ARRAY;
      return Array.isArray(reply) ? execReply(queued, reply) : reply;
    },
  };
};

/**
 * Builds the reply to EXEC in queue order, from the replicated store's replies and the results of the commands that this server runs
 * itself.
 */
const execReply = (queued: readonly QueuedCommand[], replies: readonly Reply[]): ServerReply | Promise<ServerReply> => {
  let next = 0;
  const answers = queued.map((each) => {
    if (typeof each === 'function') return each();
    const reply = replies[next++]!;
    return each.answer?.() ?? shapeReply(each, reply);
  });
  return answers.some((each) => each instanceof Promise) ? Promise.all(answers) : (answers as ServerReply[]);
};
