import { Failure, OK, type Reply, Status } from '../store/reply.js';
import { type Call, requestSize, type Transaction } from '../store/request.js';
import { CHECK_KEYS, WATCH_KEYS } from '../store/watch-commands.js';
import { LIMITS } from './limits.js';
import { shaped } from './reply-shape.js';
import { type DoorReply, NO_ARRAY } from './resp.js';
import type { Task } from './tasks.js';

const QUEUED = new Status('QUEUED');
const ABORTED = new Failure('EXECABORT Transaction discarded because of previous errors.');

/** A command that the store does, and what the door answers in place of the store if it knows better. */
export interface QueuedCall extends Call {
  readonly answer?: () => DoorReply;
}

/** A queued command: the store's, or what the door answers to it once the store has done the others. */
export type Queued = QueuedCall | (() => DoorReply | Promise<DoorReply>);

/** A WATCH, and what it has EXEC check: absent until the store has answered. */
interface Watch {
  check?: Call;
}

/** MULTI … EXEC of one connection. Commands queue here; EXEC sends them as one command, so nothing comes between them. */
export class TransactionState {
  #queued: Queued[] | undefined;
  #bytes = 0;
  #broken = false;
  /** What EXEC must find true. */
  #watched: Watch[] = [];
  /** The database that a SELECT within it has chosen for what comes behind. */
  database: number | undefined;

  /** Whether a queued command of the door is running. */
  isExecuting = false;
  /** Whether a queued command changes subscriptions. */
  subscribes = false;

  get open(): boolean {
    return this.#queued !== undefined;
  }

  /** Commands in it; -1 if there is none. */
  get length(): number {
    return this.#queued?.length ?? -1;
  }

  /**
   * Asks the store for the versions of the keys, for EXEC to bring along. If they are not told, an EXEC that was sent before its client could read so
   * does nothing, as if a key had changed.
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

  /** The client has nothing more under way: it knows which WATCH has failed, and whoever uses the connection next need not. */
  allTold(): void {
    if (this.#watched.length > 0) this.#watched = this.#watched.filter(({ check }) => check !== undefined);
  }

  begin(): void {
    this.#queued = [];
  }

  queue(queued: Queued): Reply {
    if (typeof queued === 'object') this.#bytes += requestSize(queued);
    if (this.#bytes > LIMITS.commandBytes || this.#queued!.length >= LIMITS.words)
      return this.fail(new Failure(`ERR transaction too large: at most ${LIMITS.commandBytes} bytes and ${LIMITS.words} commands`));
    this.#queued!.push(queued);
    return QUEUED;
  }

  /** Queues a command that the door answers. */
  queueAtDoor(run: () => DoorReply | Promise<DoorReply>): Reply {
    return this.queue(() => {
      this.isExecuting = true;
      try {
        return run();
      } finally {
        this.isExecuting = false;
      }
    });
  }

  /** A command that cannot be queued: EXEC will do nothing. Outside of a transaction it is an error like any other. */
  fail(failure: Failure): Failure {
    if (this.open) {
      this.#broken = true;
      this.#queued = [];
      this.#bytes = 0;
    }
    return failure;
  }

  /** What EXEC does; the transaction is closed. */
  take(): Task {
    const [queued, broken, watched, subscribes] = [this.#queued!, this.#broken, this.#watched, this.subscribes];
    this.close();
    if (broken) return { access: 'door', run: () => ABORTED };
    const checks = watched.flatMap(({ check }) => check ?? []);
    return checks.length < watched.length ? { access: 'door', run: () => NO_ARRAY } : execution(queued, checks, subscribes);
  }

  /** Nothing is watched behind it either. */
  close(): void {
    this.unwatch();
    this.#queued = undefined;
    this.#bytes = 0;
    this.#broken = false;
    this.subscribes = false;
    this.database = undefined;
  }
}

const execution = (queued: readonly Queued[], watched: readonly Call[], subscribes: boolean): Task => {
  const calls = queued.filter((each) => typeof each === 'object');
  // A connection holds back messages only during a task of the store, and none may come before its confirmation.
  if (calls.length + watched.length === 0 && !subscribes) return { access: 'door', run: () => answersTo(queued, []) };
  const request: Transaction = { transaction: [...watched, ...calls] };
  return {
    access: request.transaction.some(({ command }) => command.access === 'write') ? 'write' : 'read',
    request,
    bytes: requestSize(request),
    // What the door does here, such as SELECT, may change what the next command means.
    alone: calls.length < queued.length,
    finish: (reply) => {
      if (reply === null) return NO_ARRAY;
      return Array.isArray(reply) ? answersTo(queued, reply) : reply;
    },
  };
};

/** The store's replies, with the door's in their places. */
const answersTo = (queued: readonly Queued[], replies: readonly Reply[]): DoorReply | Promise<DoorReply> => {
  let next = 0;
  const answers = queued.map((each) => {
    if (typeof each === 'function') return each();
    const reply = replies[next++]!;
    return each.answer?.() ?? shaped(each, reply);
  });
  return answers.some((each) => each instanceof Promise) ? Promise.all(answers) : (answers as DoorReply[]);
};
