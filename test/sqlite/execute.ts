import type { Db } from '../../packages/sqlite/dist/call-types.js';
import type { Database } from '../../packages/sqlite/dist/database.js';

/** For a database whose SQL asks for neither. */
export const moment = () => ({ time: 0, random: () => 0 });

/** Executes one call of a slot, and commits it. Throws what that throws. */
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
