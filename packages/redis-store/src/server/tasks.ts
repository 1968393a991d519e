import type { Reply } from '../store/reply.js';
import { Batch } from './batch.js';
import type { ServerReply } from './resp.js';
import type { StoreTask } from './store-task.js';

/** An interpreted command, ready to run in the store or in the server. */
export type Task = StoreTask | LocalTask;

/** A task that the server runs locally. */
export interface LocalTask {
  readonly access: 'door';
  readonly run: () => ServerReply | Promise<ServerReply | FollowUp>;
  /** True if the task only prepares a request to the store. */
  readonly forStore?: boolean;
}

/** Returned by a task in place of a reply: `task` runs next, ahead of all queued commands. */
export class FollowUp {
  constructor(readonly task: Task) {}
}

const isForStore = (task: Task): boolean => task.access !== 'door' || task.forStore === true;

/** Returns a task that only sends the given reply. */
export const replyTask = (reply: ServerReply): LocalTask => ({ access: 'door', run: () => reply });

/** A queue entry: an uninterpreted command, or a task that takes the place of one. */
type QueueEntry = readonly string[] | LocalTask;

const weigh = (queueEntry: QueueEntry): number => {
  if (!Array.isArray(queueEntry)) return 0;
  let bytes = 0;
  for (const word of queueEntry as readonly string[]) bytes += word.length;
  return bytes;
};

/**
 * The ordered command queue of a connection. A command is interpreted only after every earlier command that could change its meaning has
 * run. So SELECT, AUTH and MULTI apply to the commands after them, even in a pipeline.
 */
export class TaskQueue {
  #queueEntry: QueueEntry[] = [];
  /** Tasks that are interpreted but have not run. */
  #ready: Task[] = [];
  #bytes = 0;
  /** Number of queued commands that must not reach the store, and get `#refusal` instead. */
  #refused = 0;
  #refusal: LocalTask | undefined;

  constructor(private readonly interpret: (words: readonly string[]) => Task) {}

  get length(): number {
    return this.#queueEntry.length + this.#ready.length;
  }

  /** Total bytes of the commands that are not interpreted yet. */
  get bytes(): number {
    return this.#bytes;
  }

  push(queueEntry: QueueEntry): void {
    this.#queueEntry.push(queueEntry);
    this.#bytes += weigh(queueEntry);
  }

  /** Dequeues one local task, or the longest run of store tasks that can be batched. The queue must not be empty. */
  take(): readonly [LocalTask] | readonly StoreTask[] {
    // Fast path: most clients send a command only after the reply to the previous one.
    if (this.#queueEntry.length === 1 && this.#ready.length === 0)
      return [this.#next(this.#queueEntry.pop()!)] as [LocalTask] | [StoreTask];
    const batch = new Batch();
    let used = 0;
    while (!batch.isFull) {
      const task = this.#ready.pop() ?? (used < this.#queueEntry.length ? this.#next(this.#queueEntry[used++]!) : undefined);
      if (task === undefined) break;
      if (task.access === 'door' && batch.tasks.length === 0) {
        this.#queueEntry.splice(0, used);
        return [task];
      }
      if (task.access === 'door' || !batch.add(task)) {
        this.#ready.push(task);
        break;
      }
    }
    this.#queueEntry.splice(0, used);
    return batch.tasks;
  }

  /** Puts tasks at the head of the queue, because they were dequeued but not run, or must run next. */
  putBack(tasks: readonly Task[]): void {
    for (const task of tasks.toReversed()) this.#ready.push(task);
  }

  /** Answers every queued command that is bound for the store with `reply`, instead of running it. */
  refuse(reply: Reply): void {
    this.#refusal = replyTask(reply);
    this.#refused = this.#queueEntry.length;
    this.#ready = this.#ready.map((task) => (isForStore(task) ? this.#refusal! : task));
  }

  clear(): void {
    this.#queueEntry = [];
    this.#ready = [];
    this.#bytes = 0;
  }

  #next(queueEntry: QueueEntry): Task {
    this.#bytes -= weigh(queueEntry);
    const refused = this.#refused > 0;
    if (refused) this.#refused--;
    const task = 'run' in queueEntry ? queueEntry : this.interpret(queueEntry);
    return refused && isForStore(task) ? this.#refusal! : task;
  }
}
