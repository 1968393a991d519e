import { randomUUID } from 'node:crypto';
import pg from 'pg';
import { StorageError } from 'synod';
import { defineStorage } from 'synod/core/storage';
import { postgresSession } from './postgres-session.ts';

export const TABLES = `
  CREATE TABLE IF NOT EXISTS owner (cluster text, node text, generation text);
  CREATE TABLE IF NOT EXISTS records (position bigint PRIMARY KEY, role text, bytes bytea);
  CREATE TABLE IF NOT EXISTS checkpoints (role text PRIMARY KEY, covers bigint, id uuid);
  CREATE TABLE IF NOT EXISTS chunks (role text, id uuid, index int, bytes bytea, PRIMARY KEY (role, id, index))`;

export const postgresStorage = ({ url, schema }: { url: string; schema: string }) =>
  defineStorage((host) => {
    const { open, query, close } = postgresSession(url, host);
    return {
      async lock() {
        await open();
        const [{ locked }] = await query('SELECT pg_try_advisory_lock(hashtextextended($1, 0)) AS locked', schema);
        if (!locked) throw new StorageError('STORAGE_LOCKED', `another process uses schema ${schema}; stop it first`);
        await query(`SET search_path = ${pg.escapeIdentifier(schema)}; SET synchronous_commit = on`);
        const [{ found }] = await query("SELECT to_regclass('owner') AS found");
        return found ? (await query('SELECT * FROM owner'))[0] : undefined;
      },
      async create({ cluster, node, generation }) {
        // CREATE SCHEMA IF NOT EXISTS needs a privilege on the database, even if the schema exists.
        const [exists] = await query('SELECT FROM pg_namespace WHERE nspname = $1::name', schema);
        if (!exists) await query(`CREATE SCHEMA ${pg.escapeIdentifier(schema)}`);
        await query(TABLES);
        await query('INSERT INTO owner VALUES ($1, $2, $3)', cluster, node, generation);
      },
      async load() {
        const checkpoints = await query('SELECT role, covers::float8, id FROM checkpoints');
        for (const checkpoint of checkpoints) {
          const rows = await query('SELECT bytes FROM chunks WHERE role = $1 AND id = $2 ORDER BY index', checkpoint.role, checkpoint.id);
          checkpoint.chunks = rows.map((row) => row.bytes);
        }
        return { checkpoints, records: await query('SELECT position::float8, role, bytes FROM records') };
      },
      append: (records) =>
        query(
          'INSERT INTO records SELECT * FROM unnest($1::bigint[], $2::text[], $3::bytea[])',
          ...(['position', 'role', 'bytes'] as const).map((column) => records.map((record) => record[column])),
        ),
      async checkpoint(role, covers, chunks) {
        const id = randomUUID();
        let index = 0;
        for (const bytes of chunks) await query('INSERT INTO chunks VALUES ($1, $2, $3, $4)', role, id, index++, bytes);
        // One statement switches to the new chunks atomically.
        const commit = `
          WITH old_chunks AS (DELETE FROM chunks WHERE role = $1 AND id <> $3),
            old_records AS (DELETE FROM records WHERE role = $1 AND position < $2)
          INSERT INTO checkpoints VALUES ($1, $2, $3) ON CONFLICT (role) DO UPDATE SET covers = $2, id = $3`;
        await query(commit, role, covers, id);
      },
      close,
    };
  });
