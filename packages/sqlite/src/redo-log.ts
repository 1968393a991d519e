import type { SqlEnvironment } from './deterministic-functions.js';
import type { CachedStatement } from './statement.js';

/** Max size of the log. A statement, a changed row, a time or random value, and a KiB of bound bytes each count as one. */
const MAX_SIZE = 4096;

interface RecordedWrite {
  readonly statement: CachedStatement;
  readonly values: readonly unknown[];
  /** The time and random values that the statement read, in order. */
  readonly inputs: readonly number[];
}

const NO_INPUTS: readonly number[] = [];

/**
 * The writing statements of the named calls in the open transaction. While the log is complete, calls need no savepoints: to undo one, the
 * database rolls the whole transaction back and runs the statements of the earlier calls again. User functions never run twice.
 */
export class RedoLog {
  #writes: RecordedWrite[] = [];
  /** Number of writes that belong to calls before the current one. */
  #earlierWrites = 0;
  #size = 0;
  #inputs: number[] | undefined;
  #isComplete = false;

  constructor(source: () => SqlEnvironment) {
    const record = (value: number): number => {
      if (this.#isComplete && this.#grow(1)) (this.#inputs ??= []).push(value);
      return value;
    };
    this.environment = {
      get time() {
        return record(source().time);
      },
      random: () => record(source().random()),
    };
  }

  /** Forwards to `source`, and records the values that the current statement reads. */
  readonly environment: SqlEnvironment;

  /** True if the log can reproduce every change of the open transaction. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** True if the current call has certainly changed nothing. */
  get isCallEmpty(): boolean {
    return this.#isComplete && this.#writes.length === this.#earlierWrites;
  }

  startTransaction(): void {
    this.endTransaction();
    this.#isComplete = true;
  }

  endTransaction(): void {
    this.#writes = [];
    this.#earlierWrites = this.#size = 0;
    this.#isComplete = false;
  }

  startCall(): void {
    this.#earlierWrites = this.#writes.length;
  }

  startStatement(): void {
    this.#inputs = undefined;
  }

  /** Notes a change that the log cannot reproduce. The current call can still be undone, but later calls need savepoints. */
  invalidate(): void {
    this.#isComplete = false;
  }

  add(statement: CachedStatement, values: readonly unknown[], changedRows: number): void {
    if (statement.changesSchema || statement.usesCounters) this.invalidate();
    if (!this.#isComplete || !this.#grow(1 + changedRows)) return;
    this.#writes.push({ statement, values: values.map(this.#copy), inputs: this.#inputs ?? NO_INPUTS });
  }

  /** Passes the writes of the calls before the current one to `run`, and empties the log, so that no statement is repeated twice. */
  redoEarlierCalls(run: (statement: CachedStatement, values: readonly unknown[], environment: SqlEnvironment) => void): void {
    const writes = this.#writes.slice(0, this.#earlierWrites);
    this.endTransaction();
    for (const { statement, values, inputs } of writes) {
      let used = 0;
      const next = (): number => inputs[used++] as number;
      run(statement, values, {
        get time() {
          return next();
        },
        random: next,
      });
    }
  }

  #grow(size: number): boolean {
    this.#size += size;
    if (this.#size > MAX_SIZE) this.invalidate();
    return this.#isComplete;
  }

  /** Copies bound bytes, because the user's function may reuse its buffers. An object holds the values of named parameters. */
  readonly #copy = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    if (!ArrayBuffer.isView(value)) return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, this.#copy(each)]));
    return this.#grow(value.byteLength >> 10) ? Buffer.from(new Uint8Array(value.buffer, value.byteOffset, value.byteLength)) : null;
  };
}
