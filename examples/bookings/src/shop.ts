import { type SqlClient, sqliteDatabase } from 'synod/sqlite';

interface Seat {
  readonly seat: string;
  readonly who: string;
  readonly at: string;
}

export const shop = sqliteDatabase({ name: 'bookings' });

export const MIGRATIONS = [
  ['CREATE TABLE seats (seat TEXT PRIMARY KEY, who TEXT NOT NULL, at TEXT NOT NULL DEFAULT CURRENT_TIMESTAMP)'],
  // The limit is in the database, so it also binds nodes that still run the first version.
  [
    'CREATE INDEX seats_by_who ON seats (who)',
    `CREATE TRIGGER four_seats BEFORE INSERT ON seats WHEN (SELECT count(*) FROM seats WHERE who = new.who) >= 4
     BEGIN SELECT RAISE(ABORT, 'nobody may have more than four seats'); END`,
  ],
];

/** Checks and sets the version in one transaction, so nodes that start together migrate once. */
export const migrate = (db: SqlClient, migrations: readonly (readonly string[])[]): Promise<void> =>
  db.transaction(async (tx) => {
    const { rows } = await tx.execute<{ user_version: number }>('PRAGMA user_version');
    const pending = migrations.slice(rows[0]?.user_version);
    for (const sql of pending.flat()) await tx.execute(sql);
    if (pending.length > 0) await tx.execute(`PRAGMA user_version = ${migrations.length}`);
  });

/** Returns the booking that holds the seat afterwards. */
export const book = (db: SqlClient, seat: string, who: string): Promise<Seat> =>
  db.transaction(async (tx) => {
    const [taken] = (await tx.execute<Seat>('SELECT * FROM seats WHERE seat = ?', [seat])).rows;
    return taken ?? ((await tx.execute<Seat>('INSERT INTO seats (seat, who) VALUES (?, ?) RETURNING *', [seat, who])).rows[0] as Seat);
  });

export const cancel = async (db: SqlClient, seat: string, who: string): Promise<boolean> =>
  (await db.execute('DELETE FROM seats WHERE seat = ? AND who = ?', [seat, who])).rowsAffected === 1;

export const allSeats = async (db: SqlClient): Promise<readonly Seat[]> =>
  (await db.execute<Seat>('SELECT * FROM seats ORDER BY seat')).rows;
