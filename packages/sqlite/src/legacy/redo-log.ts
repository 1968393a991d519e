import type { SqlEnvironment } from '../deterministic-functions.js';
import type { CachedStatement } from './cached-statement.js';

/**
 * Max cost of the recorded writes; beyond it, write function calls use savepoints instead of the redo log. Each statement, changed row,
 * time or random value, and KiB of bound bytes costs 1.
 */
const MAX_SIZE = 4096;

interface RecordedWrite {
  readonly statement: CachedStatement;
  readonly values: readonly unknown[];
  /** The time and random values that the statement read, in order. */
  readonly inputs: readonly number[];
}

const NO_INPUTS: readonly number[] = [];

/**
 * Lets a failed write function call be undone without a savepoint: the shared SQLite transaction is rolled back, and the statements
 * recorded here for the earlier calls are repeated. That works only while the record is complete. User functions never run twice.
 */
export class RedoLog {
  #writes: RecordedWrite[] = [];
  /** Number of recorded statements that belong to earlier calls. They are repeated if the current call is rolled back. */
  #earlierWrites = 0;
  #size = 0;
  #inputs: number[] | undefined;
  #isComplete = false;
  /** Forwards to `source`, and records the values so that a repeated statement gets the same ones. */
  readonly #recorder: SqlEnvironment;
  /** Returns the recorded values while a statement is repeated. */
  #repeated: SqlEnvironment | undefined;

  constructor(source: () => SqlEnvironment) {
    const record = (value: number): number => {
      if (this.#isComplete && this.#grow(1)) (this.#inputs ??= []).push(value);
      return value;
    };
    this.#recorder = {
      get time() {
        return record(source().time);
      },
      random: () => record(source().random()),
    };
  }

  /** The source of time and randomness for SQL functions. */
  get environment(): SqlEnvironment {
    return this.#repeated ?? this.#recorder;
  }

  /** True if the recorded statements can reproduce every change of the open SQLite transaction. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** True if the current write function call has certainly changed nothing in the database. */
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

  /**
   * Marks the redo log as incomplete, after a change that it cannot reproduce. The current write function call can still be undone, but
   * later calls need savepoints.
   */
  invalidate(): void {
    this.#isComplete = false;
  }

  add(statement: CachedStatement, values: readonly unknown[], changedRows: number): void {
    if (statement.changesSchema || statement.usesCounters) this.invalidate();
    if (!this.#isComplete || !this.#grow(1 + changedRows)) return;
    this.#writes.push({ statement, values: values.map(this.#copy), inputs: this.#inputs ?? NO_INPUTS });
  }

  /** Repeats, through `run`, the statements of the calls before the current one. Empties the redo log, so that none is repeated twice. */
  redoEarlierCalls(run: (statement: CachedStatement, values: readonly unknown[]) => void): void {
    const writes = this.#writes.slice(0, this.#earlierWrites);
    this.endTransaction();
    for (const { statement, values, inputs } of writes) {
      let used = 0;
      const next = (): number => inputs[used++] as number;
      this.#repeated = {
        get time() {
          return next();
        },
        random: next,
      };
      try {
        run(statement, values);
      } finally {
        this.#repeated = undefined;
      }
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
