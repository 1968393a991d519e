import { digestBytes, digestText, extendDigest } from '@synod/core/consensus';
import type { Statement } from './driver.js';

const PLACE = new DataView(new ArrayBuffer(8));

const digestOf = (value: unknown): number => {
  if (typeof value === 'string') return digestText(value);
  if (typeof value === 'number') {
    PLACE.setFloat64(0, value);
    return extendDigest(PLACE.getInt32(0), PLACE.getInt32(4));
  }
  if (ArrayBuffer.isView(value)) return digestBytes(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  if (typeof value !== 'object' || value === null) return digestText(String(value));
  return Object.values(value).reduce((digest: number, part) => extendDigest(digest, digestOf(part)), 0);
};

/**
 * A statement that writes. It tells a digest of what it was given, and of what came of it: SQLite does the same with the same, so replicas that were told the
 * same have the same rows, without that anybody looks at them.
 */
export class Written implements Statement {
  readonly readonly = false;
  readonly reader: boolean;
  readonly #sql: number;

  constructor(
    private readonly statement: Statement,
    sql: string,
    private readonly tell: (digest: number) => void,
  ) {
    this.reader = statement.reader;
    this.#sql = digestText(sql);
  }

  run(...given: unknown[]): ReturnType<Statement['run']> {
    const done = this.statement.run(...given);
    this.#tell(given, extendDigest(done.changes, Number(done.lastInsertRowid)));
    return done;
  }

  get(...given: unknown[]): unknown {
    const row = this.statement.get(...given);
    this.#tell(given, digestOf(row));
    return row;
  }

  all(...given: unknown[]): unknown[] {
    const rows = this.statement.all(...given);
    this.#tell(given, digestOf(rows));
    return rows;
  }

  iterate(...given: unknown[]): IterableIterator<unknown> {
    // SQLite has written everything before it returns the first row.
    return this.all(...given).values();
  }

  pluck(isOn = true): this {
    this.statement.pluck(isOn);
    return this;
  }

  raw(isOn = true): this {
    this.statement.raw(isOn);
    return this;
  }

  #tell(given: readonly unknown[], result: number): void {
    this.tell(extendDigest(extendDigest(this.#sql, digestOf(given)), result));
  }
}
