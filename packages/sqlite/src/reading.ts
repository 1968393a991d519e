import type { Statement } from './driver.js';

/** A statement that only reads. It adds its iterators to `open`: one that a call leaves unfinished would keep the database busy for all after it. */
export class Reading implements Statement {
  readonly readonly = true;
  readonly reader: boolean;

  constructor(
    private readonly statement: Statement,
    private readonly open: IterableIterator<unknown>[],
  ) {
    this.reader = statement.reader;
  }

  run(...given: unknown[]): ReturnType<Statement['run']> {
    return this.statement.run(...given);
  }

  get(...given: unknown[]): unknown {
    return this.statement.get(...given);
  }

  all(...given: unknown[]): unknown[] {
    return this.statement.all(...given);
  }

  iterate(...given: unknown[]): IterableIterator<unknown> {
    const rows = this.statement.iterate(...given);
    this.open.push(rows);
    return rows;
  }

  pluck(isOn = true): this {
    this.statement.pluck(isOn);
    return this;
  }

  raw(isOn = true): this {
    this.statement.raw(isOn);
    return this;
  }
}
