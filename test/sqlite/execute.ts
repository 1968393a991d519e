import type { Db } from '../../packages/sqlite/dist/call-types.js';
import type { Database } from '../../packages/sqlite/dist/database.js';

/** A constant time and RNG, for SQL that uses neither. */
export const fixedEnvironment = () => ({ time: 0, random: () => 0 });

/** Executes `run` as the call of a slot, and commits it. Rethrows its errors. */
export const execute = (db: Database, slot: number, run: (tables: Db) => unknown): void => {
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
