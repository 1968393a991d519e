import type { Db } from '../../packages/sqlite/dist/legacy/call-types.js';
import { NamedWriteDatabase } from '../../packages/sqlite/dist/legacy/named-write-database.js';

/** Returns a function that opens a database with this schema, and with a constant time and RNG. */
export const openerOf = (schema: string) => (at: string | Uint8Array) =>
  new NamedWriteDatabase(at, schema, () => ({ time: 0, random: () => 0 }));

/** Executes `run` as the call of a slot, and commits it. Rethrows its errors. */
export const execute = (db: NamedWriteDatabase, slot: number, run: (tables: Db) => unknown): void => {
  db.call(
    slot,
    (tables) => {
      run(tables);
      return Uint8Array.of(1);
    },
    (error) => {
      throw error;
    },
  );
  db.commit();
};
