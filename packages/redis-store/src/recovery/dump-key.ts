import type { CollectionType } from '../store/collections/collection.js';
import { pairsOf, type Words } from '../store/reply.js';
import type { DatabaseQuery } from './database-query.js';
import { dumpStream } from './dump-stream.js';

const SCAN_COUNT = '1000';

/** Size in bytes at which a command is split, if possible. The Redis port accepts 4 MiB at once. */
const COMMAND_SPLIT_BYTES = 256 << 10;

const singlesOf = (page: Words): Words[] => page.map((word) => [word]);
const reversedPairsOf = (page: Words): Words[] => pairsOf(page).map(([member, score]) => [score, member]);

/** For each reply of TYPE, a function that yields the commands that recreate a key of that type. */
export const DUMPERS_BY_TYPE: Readonly<Record<'string' | CollectionType, (key: string, query: DatabaseQuery) => Iterable<Words>>> = {
  string: function* (key, query) {
    yield ['SET', key, query('GET', key) as string];
  },
  hash: (key, query) => batchCommands(['HSET', key], pages(query, 'HSCAN', key).flatMap(pairsOf)),
  list: (key, query) => batchCommands(['RPUSH', key], items(key, query)),
  set: (key, query) => batchCommands(['SADD', key], pages(query, 'SSCAN', key).flatMap(singlesOf)),
  zset: (key, query) => batchCommands(['ZADD', key], pages(query, 'ZSCAN', key).flatMap(reversedPairsOf)),
  stream: dumpStream,
};

/** Runs SCAN, HSCAN, SSCAN or ZSCAN until its cursor is exhausted, and yields the elements of each non-empty reply. */
export function* pages(query: DatabaseQuery, scan: 'SCAN' | 'HSCAN' | 'SSCAN' | 'ZSCAN', ...key: Words): Generator<Words> {
  let cursor = '0';
  do {
    const [next, found] = query(scan, ...key, cursor, 'COUNT', SCAN_COUNT) as [string, Words];
    if (found.length > 0) yield found;
    cursor = next;
  } while (cursor !== '0');
}

function* items(key: string, query: DatabaseQuery): Iterable<Words> {
  const length = query('LLEN', key) as number;
  // Read the elements one at a time, because each may be as large as the reply limit.
  for (let at = 0; at < length; at++) yield [query('LINDEX', key, String(at)) as string];
}

/** Batches `parts` into commands that start with `head`, each of about `COMMAND_SPLIT_BYTES` bytes. */
function* batchCommands(head: Words, parts: Iterable<Words>): Iterable<Words> {
  let words: string[] = [];
  let bytes = 0;
  for (const part of parts) {
    words.push(...part);
    for (const { length } of part) bytes += length + 16;
    if (bytes < COMMAND_SPLIT_BYTES) continue;
    yield [...head, ...words];
    [words, bytes] = [[], 0];
  }
  if (words.length > 0) yield [...head, ...words];
}
