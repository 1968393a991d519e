import { msgpack } from '@synod/core';
import type { Connection } from './driver-types.js';

/**
 * Max number of obsolete rows of stored call results that one commit deletes; each commit adds only one such row. Deleting them may need
 * disk reads, so deleting all at once would stall the node.
 */
const MAX_PRUNED_ROWS_PER_COMMIT = 4;

/** A log slot and the encoded results of its calls, in execution order. */
type SlotResults = [slot: number, results: Uint8Array[]];
const slotResultsCodec = msgpack<SlotResults[]>();

/** The stored columns `come` and `knows` hold `replayPosition` and `firstStoredSlot`. */
const statementsOf = (db: Connection) => ({
  readPosition: db.prepare('SELECT next, come, knows FROM _synod'),
  writePosition: db.prepare('UPDATE _synod SET next = ?, digest = ?, come = ?'),
  insertResults: db.prepare('INSERT INTO _synod_results VALUES (?, ?)'),
  readResults: db.prepare('SELECT results FROM _synod_results WHERE first <= ? ORDER BY first DESC LIMIT 1').pluck(),
  // Deletes stored call results below a slot. A row holds the results of all slots of one transaction, so the row that may contain the
  // given slot is kept.
  pruneResults: db.prepare(`
      DELETE FROM _synod_results WHERE first IN (
        SELECT first FROM _synod_results WHERE first < (SELECT max(first) FROM _synod_results WHERE first <= ?) ORDER BY first LIMIT ${MAX_PRUNED_ROWS_PER_COMMIT})`),
  writeFirstStoredSlot: db.prepare('UPDATE _synod SET knows = ?'),
  writeReplayPosition: db.prepare('UPDATE _synod SET come = ?'),
});

/**
 * Tracks how much of the log a database has applied. Commits are not synced, because the log can restore anything lost in a power failure.
 * After a restart, the log therefore replays calls that the database already contains. They get their original results, which the database
 * stores until the next checkpoint.
 */
export class ApplyProgress {
  /** The first slot that was not in the database when it was opened. Replayed calls of lower slots have already been executed. */
  readonly nextAtOpen: number;
  /**
   * How far the log replay after a restart has got: calls of lower slots have been replayed since the database was opened, or never will
   * be. Any later calls that the database already contains are still to be replayed.
   */
  replayPosition: number;
  readonly #statements: ReturnType<typeof statementsOf>;
  #next: number;
  /** Call results by log slot, loaded from one stored SQLite transaction. They answer the calls that the log replays after a restart. */
  #replayResults = new Map<number, Uint8Array[]>();
  /** Results of the calls in the open SQLite transaction, by log slot. They are stored in the database when it commits. */
  #slotResults: SlotResults[] = [];
  /** A log slot below which stored call results are obsolete. Upcoming commits delete them. */
  #pruneBelow: number | undefined;

  constructor(db: Connection) {
    this.#statements = statementsOf(db);
    const { next, come } = this.#storedProgress;
    this.nextAtOpen = next;
    this.replayPosition = come;
    this.#next = next;
  }

  get #storedProgress(): Readonly<Record<'next' | 'come' | 'knows', number>> {
    return this.#statements.readPosition.get() as never;
  }

  /** The next slot to apply. All lower slots are in the database. */
  get next(): number {
    return this.#next;
  }

  /** The value of `next` at the last commit. */
  get committedNext(): number {
    return this.#storedProgress.next;
  }

  /** The first log slot whose call results the database still stores. Results of lower slots have been discarded. */
  get firstStoredSlot(): number {
    return this.#storedProgress.knows;
  }

  /** True while the log replay after a restart has not caught up with the calls that the database file already contains. */
  get isAhead(): boolean {
    return this.replayPosition < this.nextAtOpen;
  }

  /**
   * The slot that the log will deliver next: the replay position while the log is replayed after a restart, and afterwards the first
   * unapplied slot.
   */
  get position(): number {
    return this.isAhead ? this.replayPosition : this.#next;
  }

  /**
   * Advances the log replay by one call in `slot`. Returns the result that this call had before the restart, or undefined if the database
   * does not store it.
   */
  replayedResult(slot: number): Uint8Array | undefined {
    this.replayPosition = slot + 1;
    if (slot >= this.nextAtOpen) return undefined;
    if (!this.#replayResults.has(slot)) {
      const stored = this.#statements.readResults.get(slot) as Uint8Array | undefined;
      this.#replayResults = new Map(stored && slotResultsCodec.decode(stored));
    }
    return this.#replayResults.get(slot)?.shift();
  }

  /** Returns how many calls of the log slot being applied have been executed so far. */
  executedCallsIn(slot: number): number {
    const last = this.#slotResults.at(-1);
    return last?.[0] === slot ? last[1].length : 0;
  }

  /** Records the result of a call executed in this log slot, so that a replay after a restart can return it again. */
  recordResult(slot: number, result: Uint8Array): void {
    const last = this.#slotResults.at(-1);
    if (last?.[0] === slot) last[1].push(result);
    else this.#slotResults.push([slot, [result]]);
    this.markApplied(slot);
  }

  /** True if calls were executed since the last commit. */
  get hasUncommitted(): boolean {
    return this.#slotResults.length > 0;
  }

  /** Forgets the calls of the slot being applied, which will be executed again. The second argument has the values before that slot. */
  rewind(slot: number, { next, replayPosition }: Pick<ApplyProgress, 'next' | 'replayPosition'>): void {
    if (this.executedCallsIn(slot) > 0) this.#slotResults.pop();
    this.#next = next;
    this.replayPosition = replayPosition;
  }

  markApplied(slot: number): void {
    this.#next = slot + 1;
    this.replayPosition = slot + 1;
  }

  /** Schedules deletion of the stored call results below this log slot. The log will never replay those calls. */
  schedulePrune(slot: number): void {
    this.#pruneBelow = slot;
  }

  /**
   * Writes the next slot to apply, the digest of all writes, and the results of this transaction's calls to the internal tables. Call it as
   * the last step of a transaction.
   */
  write(next: number, digest: number): void {
    const pending = this.#slotResults;
    this.#statements.writePosition.run(next, digest, next);
    if (pending[0] === undefined) return;
    this.#statements.insertResults.run(pending[0][0], slotResultsCodec.encode(pending));
    if (this.#pruneBelow === undefined) return;
    this.#statements.writeFirstStoredSlot.run(this.#pruneBelow);
    if (this.#statements.pruneResults.run(this.#pruneBelow).changes < MAX_PRUNED_ROWS_PER_COMMIT) this.#pruneBelow = undefined;
  }

  /** Call it after the transaction that `write` ended has committed. */
  onCommit(): void {
    this.#slotResults = [];
  }

  /** True if the database records how far the log replay after a restart has got. */
  get isPositionStored(): boolean {
    return this.#storedProgress.come === this.position;
  }

  /** Stores in the database how far the log replay after a restart has got, which shows which calls are still to be replayed. */
  writePosition(): void {
    this.#statements.writeReplayPosition.run(this.position);
  }
}
