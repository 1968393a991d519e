// The oldest supported and the newest version of each ORM. They are installed apart from the workspace, because each has the name of the usual one.
import { mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { drizzleClient, kyselyDialect, type SqlClient, sqliteDatabase } from '@synod/sqlite';
import type * as Kysely from 'kysely';
import type { Migrator } from 'kysely/migration';
import { beforeAll, expect, test } from 'vitest';
import { lockedPackages } from '../../bench/src/cache.js';
import { directory } from '../../support/machine.js';
import { withRegistryAccess } from '../../support/registry-access.js';
import { virtualClients } from '../cluster.js';

const shop = sqliteDatabase();
let load: NodeJS.Require;

beforeAll(() => {
  const installed = withRegistryAccess(() => lockedPackages('orms'));
  load = createRequire(join(installed, 'package.json'));
});

const MIGRATIONS = {
  '20260101000000_prices': 'CREATE TABLE prices (amount INTEGER);--> statement-breakpoint\nINSERT INTO prices VALUES (5);',
  '20260102000000_cents': 'UPDATE prices SET amount = amount * 100;',
  '20260103000000_tax': 'UPDATE prices SET amount = amount + 1;',
};

/** Writes the first `count` migrations in the layout of a version, and returns their folder. */
const migrationsFor = async (version: 'oldest' | 'newest', count: number): Promise<string> => {
  const folder = await directory();
  const entries = Object.entries(MIGRATIONS)
    .slice(0, count)
    .map(([tag, sql], i) => {
      mkdirSync(join(folder, version === 'oldest' ? 'meta' : tag), { recursive: true });
      writeFileSync(join(folder, version === 'oldest' ? `${tag}.sql` : `${tag}/migration.sql`), sql);
      return { tag, when: Date.UTC(2026, 0, i + 1), breakpoints: true };
    });
  if (version === 'oldest') writeFileSync(join(folder, 'meta/_journal.json'), JSON.stringify({ entries }));
  return folder;
};

const drizzleOf = (version: 'oldest' | 'newest', db: SqlClient) =>
  load(`drizzle-${version}/libsql`).drizzle(version === 'oldest' ? drizzleClient(db) : { client: drizzleClient(db) });

test.each([
  ['oldest', 'oldest'],
  ['newest', 'newest'],
  ['oldest', 'newest'],
] as const)('three nodes apply each migration once with the %s and then the %s Drizzle', async (first, second) => {
  const steps = [[first, await migrationsFor(first, 2)] as const, [second, await migrationsFor(second, 3)] as const];
  const { clients } = await virtualClients(shop);
  for (const [version, migrationsFolder] of steps)
    await Promise.all(
      clients.map((db) => load(`drizzle-${version}/libsql/migrator`).migrate(drizzleOf(version, db), { migrationsFolder })),
    );
  expect((await clients[0].execute('SELECT amount FROM prices')).values).toEqual([[501]]);

  const orm = drizzleOf(second, clients[1]);
  const clear = load(`drizzle-${second}`).sql`DELETE FROM prices`;
  const stray: Error = await orm.transaction(async () => void (await orm.run(clear))).catch((error: unknown) => error);
  expect(stray.cause ?? stray).toMatchObject({ code: 'SQLITE_MISUSE' });
  expect(await orm.transaction(async (tx: typeof orm) => (await tx.run(clear)).rowsAffected)).toBe(1);
});

test('three nodes apply a migration once with the oldest Kysely', async () => {
  const kysely = load('kysely-oldest') as typeof Kysely & { readonly Migrator: typeof Migrator };
  const { clients } = await virtualClients(shop);
  await clients[0].batch(['CREATE TABLE prices (amount)', 'INSERT INTO prices VALUES (5)']);
  const up = async (db: Kysely.Kysely<unknown>) => void (await kysely.sql`UPDATE prices SET amount = amount * 100`.execute(db));
  const migrate = (client: SqlClient) => {
    const db = new kysely.Kysely({ dialect: kyselyDialect(kysely, client, { foreignKeys: false }) });
    return new kysely.Migrator({ db, provider: { getMigrations: async () => ({ cents: { up } }) } }).migrateToLatest();
  };
  expect((await Promise.all(clients.map(migrate))).map(({ error }) => error)).toEqual([undefined, undefined, undefined]);
  expect((await clients[0].execute('SELECT amount FROM prices')).values).toEqual([[500]]);
});
