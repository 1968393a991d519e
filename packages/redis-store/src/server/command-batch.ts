import { LIMITS } from './limits.js';
import type { StoreTask } from './store-task.js';

/**
 * Max number of pipelined reads that may precede the first write in one batch, and so go through the log with it. More reads are cheaper as
 * a separate query.
 */
const MAX_READS_BEFORE_WRITE = 50;

/**
 * Reads that may go through the log together with writes, so that a pipeline of alternating reads and writes does not wait at every switch.
 * Their replies must be small, and identical at every replica.
 */
const BATCHABLE_READS =
  /^(GET|MGET|STRLEN|GETRANGE|SUBSTR|EXISTS|TYPE|H(GET|MGET|GETALL|LEN|EXISTS|STRLEN)|L(LEN|INDEX)|S(CARD|ISMEMBER|MISMEMBER)|Z(SCORE|MSCORE|CARD|COUNT|RANK|REVRANK)|XLEN)$/;

const isBatchableRead = ({ request }: StoreTask): boolean => 'command' in request && BATCHABLE_READS.test(request.command.name);

/** Returns the kind of access that a batch needs. A batch without writes runs as a query. */
export const accessOf = (batch: readonly StoreTask[]): StoreTask['access'] =>
  batch.some(({ access }) => access === 'write') ? 'write' : batch[0]!.access;

/** A batch of pipelined commands that can be sent to the store together, in arrival order. */
export class CommandBatch {
  readonly tasks: StoreTask[] = [];
  #access: StoreTask['access'] | undefined;
  #bytes = 0;
  /**
   * True if every read in this batch is of a kind that may share a log entry with writes (`BATCHABLE_READS`), so that a write can still be
   * added.
   */
  #areReadsBatchable = true;

  get isFull(): boolean {
    return this.tasks.length >= LIMITS.batchCommands || this.tasks.at(-1)?.alone === true;
  }

  /** Returns false if it would make the batch too large, or cannot be sent together with the earlier commands. */
  add(task: StoreTask): boolean {
    const { access } = task;
    if (this.#access !== undefined && (this.#bytes + task.bytes > LIMITS.batchBytes || !this.#canFollow(task))) return false;
    if (access === 'read') this.#areReadsBatchable &&= isBatchableRead(task);
    if (this.#access !== 'write') this.#access = access;
    this.tasks.push(task);
    this.#bytes += task.bytes;
    return true;
  }

  #canFollow(task: StoreTask): boolean {
    if (task.access === this.#access) return true;
    if (this.#access === 'write') return task.access === 'read' && isBatchableRead(task);
    return this.#access === 'read' && task.access === 'write' && this.#areReadsBatchable && this.tasks.length <= MAX_READS_BEFORE_WRITE;
  }
}
