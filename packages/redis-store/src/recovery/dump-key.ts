import type { CollectionType } from '../store/collections/collection.js';
import type { DatabaseQuery } from './database-query.js';
import { dumpStream } from './dump-stream.js';

type Words = readonly string[];

const SCAN_COUNT = '1000';

/** Size in bytes at which a command is split, if possible. The Redis port accepts 4 MiB at once. */
const COMMAND_SPLIT_BYTES = 256 << 10;

/** For each reply of TYPE, a function that yields the commands that recreate a key of that type. */
export const DUMPERS_BY_TYPE: Readonly<Record<'string' | CollectionType, (key: string, answer: DatabaseQuery) => Iterable<Words>>> = {
  string: function* (key, answer) {
    yield ['SET', key, answer('GET', key) as string];
  },
  hash: (key, answer) => filled(['HSET', key], pairs(pages(answer, 'HSCAN', key))),
  list: (key, answer) => filled(['RPUSH', key], items(key, answer)),
  set: (key, answer) => filled(['SADD', key], singles(pages(answer, 'SSCAN', key))),
  zset: (key, answer) => filled(['ZADD', key], pairs(pages(answer, 'ZSCAN', key), 'reversed')),
  stream: dumpStream,
};

/** Yields all pages of a scan. */
export function* pages(answer: DatabaseQuery, scan: 'SCAN' | 'HSCAN' | 'SSCAN' | 'ZSCAN', ...key: Words): Iterable<Words> {
  let cursor = '0';
  do {
    const [next, found] = answer(scan, ...key, cursor, 'COUNT', SCAN_COUNT) as [string, Words];
    if (found.length > 0) yield found;
    cursor = next;
  } while (cursor !== '0');
}

function* items(key: string, answer: DatabaseQuery): Iterable<Words> {
  const length = answer('LLEN', key) as number;
  // Read the elements one at a time, because each may be as large as the reply limit.
  for (let at = 0; at < length; at++) yield [answer('LINDEX', key, String(at)) as string];
}

function* singles(found: Iterable<Words>): Iterable<Words> {
  for (const page of found) for (const word of page) yield [word];
}

function* pairs(found: Iterable<Words>, order: 'as they are' | 'reversed' = 'as they are'): Iterable<Words> {
  for (const page of found)
    for (let i = 0; i < page.length; i += 2) yield order === 'reversed' ? [page[i + 1]!, page[i]!] : page.slice(i, i + 2);
}

/** Batches `parts` into commands that start with `head`, each of about `COMMAND_SPLIT_BYTES` bytes. */
function* filled(head: Words, parts: Iterable<Words>): Iterable<Words> {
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
