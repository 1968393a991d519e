import type { Connection } from '../driver-types.js';
import { connect } from '../load-driver.js';
import { RecursionLimit } from '../recursion-limit.js';
import { errorCodeOf, isLocalCorruption, sqliteError } from '../result-codes.js';
import { StatementCache } from '../statement-cache.js';
import type { StatementRunner } from '../statement-runner.js';
import { CompiledStatement, type Request } from './compiled-statement.js';
import type { CheckedStatement, Executor } from './executor.js';
import { COUNTERS_ADVICE } from './statement-checks.js';
import type { RawResult } from './values.js';

/** Time in ms after which a recursive read leaves the event loop, and starts again in a reader process. */
const MAX_RECURSION_MS = 500;

/** A copy of an in-memory database takes about as long as one statement per this many bytes, and at least as long as `minStatements`. */
const COPY_COST = { bytesPerStatement: 16 * 1024, minStatements: 64 };

/** The members of `Database` that its reader needs. They are documented there. */
interface Host {
  readonly path: string | undefined;
  readonly runner: StatementRunner;
  readonly executor: Executor;
  readonly base: number;
  readonly bytes: number;
  readonly committedEpoch: number;
  readonly failure: unknown;
  commitWrites(): void;
  serialize(): Uint8Array;
  fail(error: unknown): void;
}

type Reads = Pick<Executor, 'read'> & { check(request: Request, kind: 'read'): CheckedStatement };

/** A connection that only reads. It has SQLite's own functions, because no other node repeats its statements. */
class ReadConnection implements Reads {
  readonly #compiled = new StatementCache<CompiledStatement>();
  readonly #recursion: RecursionLimit;

  /** `version` identifies the schema or the contents for which the connection is valid. */
  constructor(
    readonly db: Connection,
    readonly version: number,
  ) {
    this.#recursion = new RecursionLimit(db);
  }

  readonly #prepare = (sql: string): CompiledStatement => new CompiledStatement(this.db, sql);

  check(request: Request): CheckedStatement {
    const compiled = this.#compiled.get(request.sql, this.#prepare);
    const bound = compiled.bind(request);
    return { request, compiled, bound, traits: compiled.check('read', bound) };
  }

  read({ request, compiled, bound }: CheckedStatement, maxMs: number): RawResult {
    return this.#recursion.within(maxMs, () => compiled.run(bound, request.bigints, 'read'));
  }
}

/**
 * Runs reads on the writes that the log has accepted, without disturbing this node's open transaction. A file has a second connection for
 * that. An in-memory database cannot have one, so a read rolls the transaction back, until repeating it has cost as much as a copy.
 */
export class CommittedReader {
  #connection: ReadConnection | undefined;
  /** The number of statements that reads of an in-memory database have rolled back since the last write. */
  #rolledBack = { base: 0, statements: 0 };

  constructor(private readonly db: Host) {}

  /**
   * Runs the reads on one state. If one of them may run long, returns undefined: such reads belong in a process that can be
   * killed.
   */
  read(requests: readonly Request[]): RawResult[] | undefined {
    const { db } = this;
    try {
      const reads = db.path === undefined ? this.#inMemory() : this.#onDisk(db.path);
      const statements = requests.map((request) => reads.check(request, 'read'));
      for (const { traits, request } of statements)
        if (traits.needsEarlierWrite) throw sqliteError('MISUSE', `${COUNTERS_ADVICE}: ${request.sql}`);
      if (statements.some(({ traits }) => traits.loops?.mayRunLong(db.path === undefined))) return undefined;
      return statements.map((statement) => reads.read(statement, MAX_RECURSION_MS));
    } catch (error) {
      if (errorCodeOf(error) === 'SQLITE_INTERRUPT') return undefined;
      if (isLocalCorruption(error)) db.fail(error);
      throw error;
    }
  }

  #onDisk(path: string): Reads {
    this.db.commitWrites();
    // Open a new connection after a schema change, because SQLite would keep the statistics from before an ANALYZE.
    if (this.#connection?.version !== this.db.committedEpoch) this.close();
    this.#connection ??= new ReadConnection(connect(path, { readonly: true }), this.db.committedEpoch);
    return this.#connection;
  }

  #inMemory(): Reads {
    const { db } = this;
    const { drafts } = db.runner;
    if (db.failure !== undefined) throw db.failure;
    if (!drafts.isOpen) return db.executor;
    if (this.#connection?.version === db.base) return this.#connection;
    if (this.#rolledBack.base !== db.base) this.#rolledBack = { base: db.base, statements: 0 };
    this.#rolledBack.statements += drafts.checksums.length + 1;
    drafts.close();
    if (this.#rolledBack.statements < COPY_COST.minStatements + db.bytes / COPY_COST.bytesPerStatement) return db.executor;
    this.close();
    this.#connection = new ReadConnection(connect(db.serialize()), db.base);
    this.#connection.db.pragma('temp_store = MEMORY');
    return this.#connection;
  }

  /** Frees the copy of an in-memory database once it is outdated. */
  onCommit(): void {
    if (this.db.path === undefined && this.#connection?.version !== this.db.base) this.close();
  }

  close(): void {
    this.#connection?.db.close();
    this.#connection = undefined;
  }
}
