import { randomBytes } from 'node:crypto';
import pg from 'pg';
import type { StoragePlace, StorageUnderTest } from 'synod/core/testing';
import { postgresStorage, TABLES } from './postgres-storage.ts';

const forEachTable = (statement: (table: string) => string) => ['owner', 'records', 'checkpoints', 'chunks'].map(statement).join(';');

/** The setup for the suite. Each place is a temporary schema in the database of `url`. End `admin` after the tests. */
export const postgresStorages = (url: string): StorageUnderTest & { readonly admin: pg.Pool } => {
  const admin = new pg.Pool({ connectionString: url });
  const run = async (statements: string) => void (await admin.query(statements));

  const place = async (original?: string): Promise<StoragePlace> => {
    const schema = `synod_test_${randomBytes(8).toString('hex')}`;
    const copy = original ? forEachTable((table) => `INSERT INTO ${table} SELECT * FROM ${original}.${table}`) : '';
    await run(
      `BEGIN ISOLATION LEVEL REPEATABLE READ; CREATE SCHEMA ${schema}; SET LOCAL search_path = ${schema}; ${TABLES}; ${copy}; COMMIT`,
    );
    return {
      storage: postgresStorage({ url, schema }).storage,
      // A crash leaves the committed transactions, so a crash image is a copy that is made in one snapshot.
      crashes: async () => [await place(schema)],
      async size() {
        const all = `SELECT bytes FROM ${schema}.records UNION ALL SELECT bytes FROM ${schema}.chunks`;
        return Number((await admin.query(`SELECT sum(length(bytes)) FROM (${all}) AS data`)).rows[0].sum);
      },
      fail: () => run(forEachTable((table) => `ALTER TABLE ${schema}.${table} ADD CONSTRAINT broken CHECK (false) NOT VALID`)),
      repair: () => run(forEachTable((table) => `ALTER TABLE ${schema}.${table} DROP CONSTRAINT broken`)),
      close: () => run(`DROP SCHEMA ${schema} CASCADE`),
    };
  };

  return { name: 'PostgreSQL', capabilities: { durable: true }, failing: true, create: () => place(), admin };
};
