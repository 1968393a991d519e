import { colocated, RefusedError } from '@synod/core';
import { allFaults, type Model, multiPaxosInvariants, rough, simulate, type Workload } from '@synod/core/simulation';
import { fastPaxosInvariants } from '@synod/fast-paxos/simulation';
import { sqliteDatabase, TransactionError } from '@synod/sqlite';
import { logStorage } from '@synod/storage-file/log';
import { catchError, Observable, switchMap, throwError } from 'rxjs';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { Database } from '../../packages/sqlite/dist/database.js';
import { DatabaseCopier } from '../../packages/sqlite/dist/database-copier.js';
import { connect } from '../../packages/sqlite/dist/load-driver.js';
import { BARRIER } from '../../packages/sqlite/dist/statements/entry.js';
import { LocalReplica } from '../../packages/sqlite/dist/statements/local-replica.js';
import type { StatementLog } from '../../packages/sqlite/dist/statements/statement-client.js';
import type { Session } from '../../packages/sqlite/dist/statements/transaction-job.js';
import { TransactionScheduler } from '../../packages/sqlite/dist/statements/transaction-scheduler.js';
import { encodeArguments, type RawResult } from '../../packages/sqlite/dist/statements/values.js';
import { LEASE_MS } from '../../packages/sqlite/dist/statements/write-turn-state.js';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { seeds } from '../support/tier.js';

// The simulator compares the bytes of snapshots, and those of a database also depend on when each node committed.
beforeAll(() => {
  const { serialize } = DatabaseCopier.prototype;
  const canonical = vi.spyOn(DatabaseCopier.prototype, 'serialize').mockImplementation(function (this: DatabaseCopier) {
    const copy = connect(serialize.call(this));
    copy.exec('DELETE FROM _synod_results; VACUUM');
    const bytes = copy.serialize();
    copy.close();
    // The change counters of the header.
    return bytes.fill(0, 24, 28).fill(1, 40, 44).fill(0, 92, 96);
  });
  return () => canonical.mockRestore();
});

const KEYS = ['x', 'y'];
/** How long a transaction awaits between its reads and its write. The longest outlasts a lease. */
const PAUSES_MS = [0, 0, 0, 1, 20, 1500];

const run = (session: Session, sql: string, ...args: readonly string[]) =>
  (session.execute({ sql, values: encodeArguments(args), bigints: false }) as RawResult).values;

const readAll = (session: Session): string => {
  const hasTable = run(session, 'PRAGMA table_info(cells)').length > 0;
  if (!hasTable) run(session, 'CREATE TABLE cells (key TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID');
  return KEYS.map((key) => run(session, 'SELECT value FROM cells WHERE key = ?', key)[0]?.[0] ?? '').join();
};

const writers = new WeakMap<LocalReplica, TransactionScheduler>();

/** Every transaction reads both cells and writes one, so lost updates and write skew both show. */
const workload: Workload<StatementLog> = {
  next: (random, id) => ({ op: `${PAUSES_MS[random.below(PAUSES_MS.length)]}`, key: KEYS[random.below(2)] as string, arg: id }),
  probe: (id) => ({ op: '0', key: 'x', arg: id }),
  ask: (log, { op, key = '', arg }, deadline) =>
    log.query$(BARRIER, { consistency: 'local', deadline }).pipe(
      switchMap((id) => {
        const replica = LocalReplica.find(id) as LocalReplica;
        const writer = writers.get(replica) ?? new TransactionScheduler(log, replica, { maxBytes: 100_000, hasNamedWrites: false });
        writers.set(replica, writer);
        return new Observable((subscriber) => {
          const start = (session: Session): void => {
            const seen = readAll(session);
            const finish = (): void => {
              try {
                run(session, 'REPLACE INTO cells VALUES (?, ?)', key, String(arg));
                session.commit(seen);
              } catch (error) {
                session.rollback(error);
              }
            };
            if (op === '0') finish();
            else replica.services.scheduler.schedule(finish, Number(op));
          };
          const limits = { isolation: null, deadlineMs: deadline, timeoutMs: 5000, uncontendedTimeoutMs: 5000, leaseMs: LEASE_MS };
          writer.enqueue({
            ...limits,
            isRepeatable: op === '0',
            start,
            resolve: (seen) => subscriber.next(seen),
            reject: (error) => subscriber.error(error),
          });
        });
      }),
      // The checker then holds the transaction to having had no effect.
      catchError((error) => throwError(() => (error instanceof TransactionError ? new RefusedError(error.code, error.message) : error))),
    ),
};

/** The whole database as one object: a linearizable history of it is strictly serializable. */
const model: Model<string> = {
  initial: ',',
  step: (state, { key, arg }) => ({
    state: state
      .split(',')
      .with(KEYS.indexOf(key as string), String(arg))
      .join(),
    result: state,
  }),
};

const topology = colocated(['a', 'b', 'c']);
const shop = sqliteDatabase();

const history = (seed: number, database = shop, invariants = multiPaxosInvariants({ topology })) =>
  simulate({
    seed,
    topology,
    group: () => database.group as never,
    storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
    workload,
    model,
    invariants,
    faults: allFaults,
    network: rough,
  });

/** Seeds with a transaction that is retried twice, a lost vote for a barrier, and a clock that steps between two promises. */
const RARE_SEEDS = [41, 123, 145];

test.each([...new Set([...seeds(6, 150), ...RARE_SEEDS])])('transactions are strictly serializable under all faults: seed %i', (seed) => {
  const { verdict, operations } = history(seed);
  expect(verdict).toEqual({ verdict: 'passed' });
  expect(operations.filter(({ outcome }) => outcome === 'done').length).toBeGreaterThan(2);
});

test.each(seeds(2, 50))('transactions are strictly serializable on Fast Paxos too: seed %i', (seed) => {
  const { verdict, operations } = history(seed, sqliteDatabase({ protocol: fastPaxos() }), fastPaxosInvariants({ topology }));
  expect(verdict).toEqual({ verdict: 'passed' });
  expect(operations.filter(({ outcome }) => outcome === 'done').length).toBeGreaterThan(2);
});

test('the simulation detects a planted bug that accepts transactions with an outdated base', () => {
  const base = vi.spyOn(Database.prototype, 'base', 'get').mockReturnValue(0);
  onTestFinished(() => base.mockRestore());
  // With seed 4, a node fails early. Other seeds may run until the recovery timeout.
  expect([4, ...seeds(30)].some((seed) => history(seed).verdict.verdict === 'violated')).toBe(true);
});
