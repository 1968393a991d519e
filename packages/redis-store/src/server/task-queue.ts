import type { Reply } from '../store/reply.js';
import { CommandBatch } from './command-batch.js';
import type { Words } from './request-reader.js';
import type { ServerReply } from './resp-encoder.js';
import type { StoreTask } from './store-task.js';

/** An interpreted command, ready to run in the store or in the server. */
export type Task = StoreTask | LocalTask;

/** A queued unit of work that this node's Redis server runs by itself, instead of sending it to the replicated store. */
export interface LocalTask {
  readonly access: 'door';
  readonly run: () => ServerReply | Promise<ServerReply | FollowUpTask>;
  /**
   * True if this task only prepares a request to the replicated store. When the queued store commands are failed
   * (`TaskQueue.failStoreTasks`), this task fails with them.
   */
  readonly forStore?: boolean;
}

/**
 * Returned by a task in place of a reply, to continue its command with another task. That `task` runs next, ahead of the connection's
 * queued commands.
 */
export class FollowUpTask {
  constructor(readonly task: Task) {}
}

const isForStore = (task: Task): boolean => task.access !== 'door' || task.forStore === true;

export const replyTask = (reply: ServerReply): LocalTask => ({ access: 'door', run: () => reply });

/** An item in a connection's queue: the words of a command that has not been validated yet, or a ready-made task in its place. */
type QueueEntry = Words | LocalTask;

const byteSizeOf = (queueEntry: QueueEntry): number => {
  if (!Array.isArray(queueEntry)) return 0;
  let bytes = 0;
  for (const word of queueEntry as Words) bytes += word.length;
  return bytes;
};

/**
 * The ordered command queue of a connection. A command is interpreted only after every earlier command that could change its meaning has
 * run. So SELECT, AUTH and MULTI apply to the commands after them, even in a pipeline.
 */
export class TaskQueue {
  #entries: QueueEntry[] = [];
  /** Commands that have already been validated and turned into tasks, but have not run yet. */
  #ready: Task[] = [];
  #bytes = 0;
  /**
   * Number of commands at the head of the queue that `failStoreTasks` has marked to fail. Those that need the replicated store get its
   * error reply instead of running.
   */
  #refused = 0;
  #refusal: LocalTask | undefined;

  constructor(private readonly interpret: (words: Words) => Task) {}

  get length(): number {
    return this.#entries.length + this.#ready.length;
  }

  /** Total bytes of the commands that are not interpreted yet. */
  get bytes(): number {
    return this.#bytes;
  }

  push(queueEntry: QueueEntry): void {
    this.#entries.push(queueEntry);
    this.#bytes += byteSizeOf(queueEntry);
  }

  /** Dequeues one local task, or the longest run of store tasks that can be batched. The queue must not be empty. */
  takeBatch(): readonly [LocalTask] | readonly StoreTask[] {
    // Fast path for a single queued command, which needs no batch. Most clients send a command only after the reply to the previous one.
    if (this.#entries.length === 1 && this.#ready.length === 0) return [this.#next(this.#entries.pop()!)] as [LocalTask] | [StoreTask];
    const batch = new CommandBatch();
    let used = 0;
    while (!batch.isFull) {
      const task = this.#ready.pop() ?? (used < this.#entries.length ? this.#next(this.#entries[used++]!) : undefined);
      if (task === undefined) break;
      if (task.access === 'door' && batch.tasks.length === 0) {
        this.#entries.splice(0, used);
        return [task];
      }
      if (task.access === 'door' || !batch.add(task)) {
        this.#ready.push(task);
        break;
      }
    }
    this.#entries.splice(0, used);
    return batch.tasks;
  }

  /** Puts tasks at the head of the queue, because they were dequeued but not run, or must run next. */
  requeue(tasks: readonly Task[]): void {
    for (const task of tasks.toReversed()) this.#ready.push(task);
  }

  /**
   * Fails every queued command that needs the replicated store with `reply`, instead of running it. Commands that this server answers
   * itself still run.
   */
  failStoreTasks(reply: Reply): void {
    this.#refusal = replyTask(reply);
    this.#refused = this.#entries.length;
    this.#ready = this.#ready.map((task) => (isForStore(task) ? this.#refusal! : task));
  }

  clear(): void {
    this.#entries = [];
    this.#ready = [];
    this.#bytes = 0;
  }

  #next(queueEntry: QueueEntry): Task {
    this.#bytes -= byteSizeOf(queueEntry);
    const refused = this.#refused > 0;
    if (refused) this.#refused--;
    const task = 'run' in queueEntry ? queueEntry : this.interpret(queueEntry);
    return refused && isForStore(task) ? this.#refusal! : task;
  }
}
