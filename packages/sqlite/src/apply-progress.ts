import { msgpack } from '@synod/core';
import type { Connection, Statement } from './driver-types.js';

/**
 * Max result rows that a commit deletes, while it adds one. Deleting old rows may need disk reads, so deleting all at once would stall the
 * node.
 */
const MAX_PRUNED_ROWS_PER_COMMIT = 4;

/** The results returned to the callers of one slot. */
type SlotResults = [slot: number, results: Uint8Array[]];
const toldCodec = msgpack<SlotResults[]>();

const statementsOf = (db: Connection) => {
  const own = (sql: string): Statement => db.prepare(sql);
  return {
    found: own('SELECT next, come, knows FROM _synod'),
    next: own('UPDATE _synod SET next = ?, digest = ?, come = ?'),
    tell: own('INSERT INTO _synod_results VALUES (?, ?)'),
    told: own('SELECT results FROM _synod_results WHERE first <= ? ORDER BY first DESC LIMIT 1').pluck(),
    // One row holds the results of all slots in a transaction, and a checkpoint may fall in the middle of that range.
    forget: own(`
      DELETE FROM _synod_results WHERE first IN (
        SELECT first FROM _synod_results WHERE first < (SELECT max(first) FROM _synod_results WHERE first <= ?) ORDER BY first LIMIT ${MAX_PRUNED_ROWS_PER_COMMIT})`),
    knows: own('UPDATE _synod SET knows = ?'),
    come: own('UPDATE _synod SET come = ? WHERE come <> ?'),
  };
};

/**
 * Tracks how much of the log a database has applied. Commits are not synced, because the log can restore anything lost in a power failure.
 * After a restart, the log therefore replays calls that the database already contains. They get their original results, which the database
 * stores until the next checkpoint.
 */
export class ApplyProgress {
  /** The first slot that was not in the database when it was opened. Replayed calls of lower slots have already been executed. */
  readonly found: number;
  /**
   * The replay position: all calls of lower slots have been seen since the database was opened, or will not be replayed. Later calls that
   * the database contains are still to be replayed.
   */
  come: number;
  readonly #own: ReturnType<typeof statementsOf>;
  #next: number;
  /** Stored results, by slot, of the transaction whose calls are being replayed. */
  #known = new Map<number, Uint8Array[]>();
  /** Results, by slot, of the open transaction. */
  #slotResults: SlotResults[] = [];
  /** Upcoming commits delete the stored results below this slot. */
  #forgets: number | undefined;

  constructor(db: Connection) {
    this.#own = statementsOf(db);
    const { next, come } = this.#stored;
    this.found = next;
    this.come = come;
    this.#next = next;
  }

  get #stored(): Readonly<Record<'next' | 'come' | 'knows', number>> {
    return this.#own.found.get() as never;
  }

  /** The next slot to apply. All lower slots are in the database. */
  get next(): number {
    return this.#next;
  }

  /** The first slot whose results are retained. Results of lower slots have been discarded. */
  get knows(): number {
    return this.#stored.knows;
  }

  /** True while the database contains calls that the log has yet to replay. */
  get isAhead(): boolean {
    return this.come < this.found;
  }

  /** The slot at which the log continues. */
  get reached(): number {
    return this.isAhead ? this.come : this.#next;
  }

  /** Returns the result that the next call of this slot had before the restart, or undefined if the database does not have it. */
  toldBefore(slot: number): Uint8Array | undefined {
    this.come = slot + 1;
    if (slot >= this.found) return undefined;
    if (!this.#known.has(slot)) {
      const kept = this.#own.told.get(slot) as Uint8Array | undefined;
      this.#known = new Map(kept && toldCodec.decode(kept));
    }
    return this.#known.get(slot)?.shift();
  }

  /** Returns the number of calls executed in this slot. */
  countIn(slot: number): number {
    const last = this.#slotResults.at(-1);
    return last?.[0] === slot ? last[1].length : 0;
  }

  /** Records the result of a call executed in this slot. */
  tell(slot: number, result: Uint8Array): void {
    const last = this.#slotResults.at(-1);
    if (last?.[0] === slot) last[1].push(result);
    else this.#slotResults.push([slot, [result]]);
    this.pass(slot);
  }

  /** Marks this slot as applied. */
  pass(slot: number): void {
    this.#next = slot + 1;
    this.come = slot + 1;
  }

  /** Schedules deletion of the results below this slot, which will never be replayed. */
  forget(slot: number): void {
    this.#forgets = slot;
  }

  /** Stores `next`, the digest and the pending results. Call it as the last step of a transaction. */
  write(next: number, digest: number): void {
    const told = this.#slotResults;
    this.#slotResults = [];
    this.#own.next.run(next, digest, next);
    if (told[0] === undefined) return;
    this.#own.tell.run(told[0][0], toldCodec.encode(told));
    if (this.#forgets === undefined) return;
    this.#own.knows.run(this.#forgets);
    if (this.#own.forget.run(this.#forgets).changes < MAX_PRUNED_ROWS_PER_COMMIT) this.#forgets = undefined;
  }

  /** Stores the replay position in the database, which identifies the calls that are still to be replayed. */
  writeReached(): void {
    this.#own.come.run(this.reached, this.reached);
  }
}
