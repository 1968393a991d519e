import TinyQueue from 'tinyqueue';

export interface ExpiringRecord {
  readonly id: string;
  /** The log time from which the key is unknown again. */
  readonly expiresAt: number;
  readonly outcome?: string | Uint8Array;
}

/** The approximate memory that a record needs besides its outcome. */
export const KEY_RECORD_BYTES = 300;
/** The factor by which the heap may outgrow the table, before it is rebuilt without the records that were replaced. */
const MAX_HEAP_GROWTH = 1.5;
/** The fraction of the records whose removal from the heap costs about as much as a scan of the table. */
const MAX_POPPED_FRACTION = 1 / 32;

export const sizeOfKeyRecord = ({ outcome = '' }: ExpiringRecord): number => KEY_RECORD_BYTES + outcome.length;

const byExpiry = (a: ExpiringRecord, b: ExpiringRecord): number => a.expiresAt - b.expiresAt;

/** The records of idempotency keys. Only its expiry removes a record. */
export class IdempotencyTable<KeyRecord extends ExpiringRecord> {
  bytes = 0;
  /** The log time from which `expire` removes a record, or Infinity if there is none. */
  nextExpiry = Number.POSITIVE_INFINITY;
  readonly #records = new Map<string, KeyRecord>();
  /** Nodes may differ in their retention, so records do not expire in the order of their creation. */
  #heap = new TinyQueue<KeyRecord>([], byExpiry);

  get size(): number {
    return this.#records.size;
  }

  all(): KeyRecord[] {
    return [...this.#records.values()];
  }

  get({ id }: Pick<ExpiringRecord, 'id'>): KeyRecord | undefined {
    return this.#records.get(id);
  }

  set(record: KeyRecord): void {
    const replaced = this.get(record);
    this.bytes += sizeOfKeyRecord(record) - (replaced === undefined ? 0 : sizeOfKeyRecord(replaced));
    this.#records.set(record.id, record);
    this.#heap.push(record);
    if (this.#heap.length > MAX_HEAP_GROWTH * this.size) this.#heap = new TinyQueue(this.all(), byExpiry);
    this.#updateNextExpiry();
  }

  /** Returns the size that the table will have after `expire(time)`. It visits only the expired records. */
  bytesAt(time: number): number {
    const { data } = this.#heap;
    const expiredBytesFrom = (at: number): number => {
      const record = data[at];
      if (record === undefined || record.expiresAt > time) return 0;
      return (this.get(record) === record ? sizeOfKeyRecord(record) : 0) + expiredBytesFrom(2 * at + 1) + expiredBytesFrom(2 * at + 2);
    };
    return this.bytes - expiredBytesFrom(0);
  }

  expire(time: number): void {
    const maxPops = MAX_POPPED_FRACTION * this.size;
    for (let pops = 0; this.nextExpiry <= time; pops++) {
      if (pops > maxPops) return this.#sweep(time);
      const record = this.#heap.pop() as KeyRecord;
      this.#records.delete(record.id);
      this.bytes -= sizeOfKeyRecord(record);
      this.#updateNextExpiry();
    }
  }

  #sweep(time: number): void {
    const [kept, expired]: [KeyRecord[], KeyRecord[]] = [[], []];
    for (const record of this.#records.values()) (record.expiresAt > time ? kept : expired).push(record);
    for (const record of expired) this.bytes -= sizeOfKeyRecord(record);
    if (kept.length > expired.length) for (const { id } of expired) this.#records.delete(id);
    else {
      this.#records.clear();
      for (const record of kept) this.#records.set(record.id, record);
    }
    this.#heap = new TinyQueue(kept, byExpiry);
    this.#updateNextExpiry();
  }

  /** Skips the records that were replaced, which a replica that has restored a snapshot does not have. */
  #updateNextExpiry(): void {
    const heap = this.#heap;
    for (let top = heap.peek(); top !== undefined && this.get(top) !== top; top = heap.peek()) heap.pop();
    this.nextExpiry = heap.peek()?.expiresAt ?? Number.POSITIVE_INFINITY;
  }
}
