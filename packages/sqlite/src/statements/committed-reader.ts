import type { DatabaseCopier } from '../database-copier.js';
import type { Connection } from '../driver-types.js';
import { connect } from '../load-driver.js';
import { MAX_RECURSION_STEPS, RecursionLimit } from '../recursion-limit.js';
import { isLocalCorruption, refuse, sqliteError } from '../result-codes.js';
import { StatementCache } from '../statement-cache.js';
import type { StatementRunner } from '../statement-runner.js';
import { CompiledStatement, type MayRunHere, type StatementRequest } from './compiled-statement.js';
import { GUARD_MESSAGE } from './import-target.js';
import { COUNTERS_ADVICE } from './statement-checks.js';
import type { CheckedStatement, StatementExecutor } from './statement-executor.js';
import type { RawResult } from './values.js';

/** A copy of an in-memory database takes about as long as one statement per this many bytes, and at least as long as `minStatements`. */
const COPY_COST = { bytesPerStatement: 16 * 1024, minStatements: 64 };

/** The members of `Database` that its reader needs. They are documented there. */
interface Host {
  readonly path: string | undefined;
  readonly runner: StatementRunner;
  readonly executor: StatementExecutor;
  readonly copier: DatabaseCopier;
  readonly base: number;
  readonly bytes: number;
  readonly committedEpoch: number;
  commitWrites(): void;
  fail(error: unknown): void;
}

/** An open snapshot of a database file. */
export interface Snapshot {
  read(request: StatementRequest): Promise<RawResult>;
  /** Ends the pending reads with `error`. Absent if reads are synchronous. */
  interrupt?(error: Error): void;
  close(): void;
}

type Reads = Pick<StatementExecutor, 'read'> & { check(request: StatementRequest, kind: 'read'): CheckedStatement };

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

  check(request: StatementRequest): CheckedStatement {
    const compiled = this.#compiled.get(request.sql, this.#prepare);
    const bound = compiled.bind(request);
    return { request, compiled, bound, traits: compiled.check('read', bound) };
  }

  read({ request, compiled, bound }: CheckedStatement): RawResult {
    this.#recursion.remaining = MAX_RECURSION_STEPS;
    return compiled.run(bound, request.bigints, 'read');
  }
}

const runReads = (reads: Reads, requests: readonly StatementRequest[], mayRunHere: MayRunHere): RawResult[] | undefined => {
  const statements = requests.map((request) => reads.check(request, 'read'));
  for (const { traits, request } of statements) {
    if (traits.needsEarlierWrite) refuse(COUNTERS_ADVICE, request.sql);
    if (traits.usesImportedTable) throw sqliteError('MISUSE', GUARD_MESSAGE);
  }
  if (!mayRunHere(statements.some(({ traits }) => traits.isRecursive))) return undefined;
  return statements.map((statement) => reads.read(statement));
};

/**
 * Runs reads on the writes that the log has accepted, without disturbing this node's open transaction. A file has a second connection for
 * that. An in-memory database cannot have one, so a read rolls the transaction back, until repeating it has cost as much as a copy.
 */
export class CommittedReader {
  #connection: ReadConnection | undefined;
  readonly #snapshots = new Set<ReadConnection>();
  /** The number of statements that reads of an in-memory database have rolled back since the last write. */
  #rolledBack = { base: 0, statements: 0 };

  constructor(private readonly db: Host) {}

  /** Runs the reads on one state. Returns undefined instead if one may not run here. */
  read(requests: readonly StatementRequest[], mayRunHere: MayRunHere): RawResult[] | undefined {
    const { path } = this.db;
    return this.#failIfCorrupt(() => runReads(path === undefined ? this.#inMemory() : this.#onDisk(path), requests, mayRunHere));
  }

  /** Opens a snapshot of a file on the event loop, for use where no process or thread can start. */
  openSnapshot(): Snapshot {
    this.db.commitWrites();
    const reads = new ReadConnection(connect(this.db.path as string, { readonly: true }), this.db.committedEpoch);
    this.#snapshots.add(reads);
    reads.db.exec('BEGIN; SELECT next FROM _synod');
    return {
      read: async (request) => {
        if (!this.#snapshots.has(reads)) throw sqliteError('ABORT', 'the database was closed or replaced during this transaction');
        return this.#failIfCorrupt(() => runReads(reads, [request], () => true))?.[0] as RawResult;
      },
      close: () => void (this.#snapshots.delete(reads) && reads.db.close()),
    };
  }

  #failIfCorrupt<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      if (isLocalCorruption(error)) this.db.fail(error);
      throw error;
    }
  }

  #onDisk(path: string): Reads {
    this.db.commitWrites();
    // Open a new connection after a schema change, because SQLite would keep the statistics from before an ANALYZE.
    if (this.#connection?.version !== this.db.committedEpoch) this.#closeConnection();
    this.#connection ??= new ReadConnection(connect(path, { readonly: true }), this.db.committedEpoch);
    return this.#connection;
  }

  #inMemory(): Reads {
    const { db } = this;
    const { drafts } = db.runner;
    // If a read runs out of memory, SQLite rolls back the connection's transaction, which must not hold writes from the log.
    db.commitWrites();
    if (!drafts.isOpen) return db.executor;
    if (this.#connection?.version === db.base) return this.#connection;
    if (this.#rolledBack.base !== db.base) this.#rolledBack = { base: db.base, statements: 0 };
    this.#rolledBack.statements += drafts.checksums.length + 1;
    drafts.close();
    if (this.#rolledBack.statements < COPY_COST.minStatements + db.bytes / COPY_COST.bytesPerStatement) return db.executor;
    this.#closeConnection();
    this.#connection = new ReadConnection(connect(db.copier.serialize()), db.base);
    this.#connection.db.pragma('temp_store = MEMORY');
    return this.#connection;
  }

  /** Frees the copy of an in-memory database once it is outdated. */
  onCommit(): void {
    if (this.db.path === undefined && this.#connection?.version !== this.db.base) this.#closeConnection();
  }

  close(): void {
    for (const { db } of this.#snapshots) db.close();
    this.#snapshots.clear();
    this.#closeConnection();
  }

  #closeConnection(): void {
    this.#connection?.db.close();
    this.#connection = undefined;
  }
}
