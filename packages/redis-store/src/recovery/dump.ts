import { type Reply, type Request, type Requests, STORE_COMMANDS, type Status } from '../index.js';
import { DATABASE_COUNT } from '../store/limits.js';
import type { DatabaseQuery } from './database-query.js';
import { DUMPERS_BY_TYPE, pages } from './dump-key.js';

/** A function that executes read-only Redis commands against the data that is being dumped, and returns their replies. */
export type QueryRunner = (requests: Requests) => readonly Reply[];

/**
 * Dumps all keys of a store as commands that recreate them, for `redis-cli --pipe`. The output is in the Redis protocol, so it is
 * binary-safe.
 */
export function* dump(queryRunner: QueryRunner): Iterable<Buffer> {
  for (let database = 0; database < DATABASE_COUNT; database++) {
    const databaseQuery: DatabaseQuery = (name, ...args) => queryRunner([request(database, name, args)])[0] ?? null;
    if (databaseQuery('DBSIZE') === 0) continue;
    yield command('SELECT', String(database));
    for (const keys of pages(databaseQuery, 'SCAN'))
      for (const key of keys) {
        const { status: type } = databaseQuery('TYPE', key) as Status;
        for (const words of DUMPERS_BY_TYPE[type as keyof typeof DUMPERS_BY_TYPE](key, databaseQuery)) yield command(...words);
        const expires = databaseQuery('PEXPIRETIME', key) as number;
        if (expires >= 0) yield command('PEXPIREAT', key, String(expires));
      }
  }
}

const request = (database: number, name: string, args: readonly string[]): Request => {
  const command = STORE_COMMANDS.get(name);
  if (command === undefined) throw new Error(`the store has no command ${name}`);
  // Run the command as a query. Some read-only commands normally go through the log to read the replicated clock, which a dump does not
  // need.
  return { command: { ...command, access: 'read' }, args, database };
};

/** Encodes a command in the Redis protocol. Keys and values are strings with one character per byte. */
const command = (...words: readonly string[]): Buffer =>
  Buffer.from(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`, 'latin1');
