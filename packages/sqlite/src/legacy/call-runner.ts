import { extendDigest } from '@synod/core/internal';
import type { Database } from '../database.js';
import type { Statement } from '../driver-types.js';
import { MAX_RECURSION_STEPS } from '../recursion-limit.js';
import { isLocalFailure } from '../result-codes.js';
import { StatementCache } from '../statement-cache.js';
import { CachedStatement, type DatabaseAccess } from './cached-statement.js';
import { CallChecksum, statementDigest, unwatchedWriteTest } from './call-checksum.js';
import { prepareForCall } from './forbidden-sql.js';

/** Runs the statements of named writes, and checksums them by the rules of the log's format. */
export class CallRunner implements DatabaseAccess {
  /** Cleared on schema changes, because a node that starts later could not prepare a statement for a dropped table. */
  readonly #statements = new StatementCache<CachedStatement>();
  #schemaEpoch = -1;
  #isFormat9 = false;
  #mayWriteUnwatched: ((sql: string) => boolean) | undefined;

  constructor(private readonly db: Pick<Database, 'runner' | 'failure' | 'fail'>) {}

  /** True if the rules of log format 9 apply: named writes and migrations have a complete checksum. Named writes also need `useFormat8`. */
  get isFormat9(): boolean {
    return this.#isFormat9;
  }

  set isFormat9(isOn: boolean) {
    if (isOn !== this.#isFormat9) this.#statements.clear();
    this.#isFormat9 = isOn;
  }

  readonly #prepare = (sql: string): CachedStatement => {
    const { connection, isFormat8 } = this.db.runner;
    const statement = prepareForCall(connection, sql, isFormat8);
    if (!this.#isFormat9) return new CachedStatement(statement, sql);
    this.#mayWriteUnwatched ??= unwatchedWriteTest(connection);
    return new CachedStatement(statement, sql, new CallChecksum(sql, this.#mayWriteUnwatched(sql)));
  };

  prepared(sql: string): CachedStatement {
    const { runner, failure } = this.db;
    if (failure !== undefined) throw failure;
    if (this.#schemaEpoch !== runner.schemaEpoch) {
      this.#schemaEpoch = runner.schemaEpoch;
      this.#mayWriteUnwatched = undefined;
      this.#statements.clear();
    }
    runner.recursion.remaining = MAX_RECURSION_STEPS;
    const prepared = this.#statements.get(sql, this.#prepare);
    runner.rowChecksum.startStatement(prepared.checksum === undefined ? 'untyped' : 'typed');
    return prepared;
  }

  onWrite(prepared: CachedStatement, values: readonly unknown[], how: 'run' | 'rows', result: unknown): void {
    const { runner } = this.db;
    const changes = how === 'run' ? (result as ReturnType<Statement['run']>).changes : 0;
    if (prepared.checksum !== undefined) runner.addToDigest(prepared.checksum.ofSuccess(values, runner.rowChecksum));
    else if (runner.isFormat8) runner.checksumWrite(values, changes > 0);
    else runner.digest = extendDigest(runner.digest, statementDigest(prepared.digest, values, how, result));
  }

  changing(sql: string, run: () => unknown): unknown {
    return this.db.runner.changeSchema(sql, run);
  }

  threw(error: unknown, failed?: { readonly prepared: CachedStatement; readonly values: readonly unknown[] }): void {
    const { runner } = this.db;
    // A failed `OR FAIL` statement keeps the rows that it has already changed.
    if (failed?.prepared.readonly === false) runner.addToDigest(failed.prepared.checksum?.ofInput(failed.values) ?? 0);
    if (!runner.connection.inTransaction || isLocalFailure(error)) this.db.fail(error);
  }
}
