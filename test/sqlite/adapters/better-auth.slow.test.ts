import { kyselyDialect, type SqlClient, sqliteDatabase } from '@synod/sqlite';
import { type BetterAuthOptions, betterAuth } from 'better-auth';
import { getMigrations } from 'better-auth/db/migration';
import * as kysely from 'kysely';
import { expect, test } from 'vitest';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { clientsOf, LONG_TRANSACTION, startOnDisk } from '../cluster.js';

const optionsOf = (db: SqlClient) =>
  ({
    database: { dialect: kyselyDialect(kysely, db, LONG_TRANSACTION), type: 'sqlite', transaction: true },
    // The default hash costs more CPU time than the rest of the test.
    emailAndPassword: { enabled: true, password: { hash: async (text) => text, verify: async ({ hash, password }) => hash === password } },
    secret: 'a secret of the test with at least 32 characters',
    baseURL: 'http://127.0.0.1',
    telemetry: { enabled: false },
    logger: { disabled: true },
  }) satisfies BetterAuthOptions;

test('better-auth migrates, registers an address once, and shares sessions between nodes', async () => {
  const database = sqliteDatabase();
  const clients = clientsOf(database, await startOnDisk(database));
  await clients[0].execute('SELECT 1', [], LONG_DEADLINE);
  await (await getMigrations(optionsOf(clients[0]))).runMigrations();
  expect(await getMigrations(optionsOf(clients[1]))).toMatchObject({ toBeCreated: [], toBeAdded: [] });

  const apiOf = (db: SqlClient) => betterAuth(optionsOf(db)).api;
  const [a, b, c] = [apiOf(clients[0]), apiOf(clients[1]), apiOf(clients[2])];
  const body = { email: 'ada@example.org', password: 'correct horse', name: 'ada' };
  const signUps = await Promise.allSettled([a, b, c].map((api) => api.signUpEmail({ body })));
  expect(signUps.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected', 'rejected']);

  const signedIn = await a.signInEmail({ body, returnHeaders: true });
  const headers = new Headers({ cookie: signedIn.headers.get('set-cookie')?.split(';')[0] ?? '' });
  expect(await b.getSession({ headers })).toMatchObject({ user: { email: body.email } });
  await b.signOut({ headers });
  expect(await c.getSession({ headers })).toBeNull();
});
