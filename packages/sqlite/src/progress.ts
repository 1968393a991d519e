import { msgpack } from '@synod/core';
import type { Connection, Statement } from './driver.js';

/** Rows of results that a commit removes, while it adds one. Old ones may have to be read from the disk for that, and all at once would hold up the node. */
const FORGOTTEN = 4;

/** What callers were told, by slot. */
type Told = [slot: number, results: Uint8Array[]];
const toldCodec = msgpack<Told[]>();

const statementsOf = (db: Connection) => {
  const own = (sql: string): Statement => db.prepare(sql);
  return {
    found: own('SELECT next, come, knows FROM _synod'),
    next: own('UPDATE _synod SET next = ?, digest = ?, come = ?'),
    tell: own('INSERT INTO _synod_results VALUES (?, ?)'),
    told: own('SELECT results FROM _synod_results WHERE first <= ? ORDER BY first DESC LIMIT 1').pluck(),
    // A row tells of all slots of one transaction, and a checkpoint may be among them.
    forget: own(`
      DELETE FROM _synod_results WHERE first IN (
        SELECT first FROM _synod_results WHERE first < (SELECT max(first) FROM _synod_results WHERE first <= ?) ORDER BY first LIMIT ${FORGOTTEN})`),
    knows: own('UPDATE _synod SET knows = ?'),
    come: own('UPDATE _synod SET come = ? WHERE come <> ?'),
  };
};

/**
 * How far of the log a database has come. Its commits are not synced, for the log has what a power cut takes; so after a start, calls come again that the
 * database knows, and get the results that are kept in it until the next checkpoint.
 */
export class Progress {
  /** Calls of slots below it were there when the database was opened: they come again, and were executed. */
  readonly found: number;
  /** All calls of slots below it have come since it was opened, or need not: others come again, if the database has them. */
  come: number;
  readonly #own: ReturnType<typeof statementsOf>;
  #next: number;
  /** What callers were told in the transaction whose calls come again now. */
  #known = new Map<number, Uint8Array[]>();
  /** The same of the open transaction. */
  #told: Told[] = [];
  /** The next commits remove what callers were told below this slot. */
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

  /** All slots below it are in the database. */
  get next(): number {
    return this.#next;
  }

  /** Of slots below it, nobody knows any more what callers were told. */
  get knows(): number {
    return this.#stored.knows;
  }

  /** Calls are still to come again. */
  get isAhead(): boolean {
    return this.come < this.found;
  }

  /** Where the log goes on. */
  get reached(): number {
    return this.isAhead ? this.come : this.#next;
  }

  /** What the next call of this slot was told before the start; undefined if the database does not have it. */
  toldBefore(slot: number): Uint8Array | undefined {
    this.come = slot + 1;
    if (slot >= this.found) return undefined;
    if (!this.#known.has(slot)) {
      const kept = this.#own.told.get(slot) as Uint8Array | undefined;
      this.#known = new Map(kept && toldCodec.decode(kept));
    }
    return this.#known.get(slot)?.shift();
  }

  /** How many calls of this slot were executed. */
  countIn(slot: number): number {
    const last = this.#told.at(-1);
    return last?.[0] === slot ? last[1].length : 0;
  }

  /** A call of this slot was executed. */
  tell(slot: number, result: Uint8Array): void {
    const last = this.#told.at(-1);
    if (last?.[0] === slot) last[1].push(result);
    else this.#told.push([slot, [result]]);
    this.pass(slot);
  }

  /** The database has this slot. */
  pass(slot: number): void {
    this.#next = slot + 1;
    this.come = slot + 1;
  }

  /** No slot below it comes again. */
  forget(slot: number): void {
    this.#forgets = slot;
  }

  /** The last step of a transaction: it leads up to `next`, and to this digest. */
  write(next: number, digest: number): void {
    const told = this.#told;
    this.#told = [];
    this.#own.next.run(next, digest, next);
    if (told[0] === undefined) return;
    this.#own.tell.run(told[0][0], toldCodec.encode(told));
    if (this.#forgets === undefined) return;
    this.#own.knows.run(this.#forgets);
    if (this.#own.forget.run(this.#forgets).changes < FORGOTTEN) this.#forgets = undefined;
  }

  /** Says in the database which calls are still to come again. */
  writeReached(): void {
    this.#own.come.run(this.reached, this.reached);
  }
}
