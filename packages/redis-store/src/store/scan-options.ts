import { hasLegacyRules } from './behaviour-version.js';
import type { Collection, CollectionClass } from './collections/collection.js';
import { filterByGlob } from './glob-matcher.js';
import { parseInteger } from './integers.js';
import type { Keyspace } from './keyspace.js';
import { MAX_SCAN_COUNT } from './limits.js';
import { Failure, NOT_AN_INTEGER, type Reply, SYNTAX_ERROR } from './reply.js';
import type { Page } from './trie.js';

export interface ScanOptions {
  /** The scan's cursor: the 32-bit key hash at which to continue. A larger number is past the end. */
  readonly from: number;
  readonly count: number;
  readonly pattern: string;
  /** SCAN's TYPE option: return only keys of this Redis type, such as `list`. Undefined for all types. */
  readonly type: string | undefined;
}

/** Parses a scan cursor and the option-value pairs after it. `allowed` matches the options that the command accepts. */
export const parseScan = (cursor: string, words: readonly string[], allowed: RegExp): ScanOptions | Failure => {
  const from = parseInteger(cursor);
  if (from === undefined || from < 0) return new Failure('ERR invalid cursor');
  let count = 10;
  let pattern = '*';
  let type: string | undefined;
  for (let i = 0; i < words.length; i += 2) {
    const [option, value] = [words[i]!.toUpperCase(), words[i + 1]];
    if (value === undefined || !allowed.test(option)) return SYNTAX_ERROR;
    if (option === 'MATCH') pattern = value;
    else if (option === 'TYPE') type = value.toLowerCase();
    else {
      const requested = parseInteger(value);
      if (requested === undefined) return NOT_AN_INTEGER;
      if (requested < 1) return SYNTAX_ERROR;
      count = Math.min(Number(requested), MAX_SCAN_COUNT);
    }
  }
  return { from: Number(from), count, pattern, type };
};

/** Builds SSCAN or ZSCAN for a type of collection. Like Redis, they ignore invalid options if the key does not exist. */
export const memberScanCommand =
  <T extends { readonly key: string }>(
    type: CollectionClass<Collection & { page(from: number, count: number): Page<T> }>,
    wordsOf?: (entry: T) => Reply,
  ) =>
  (keys: Keyspace, [key, cursor, ...words]: readonly string[]): Reply => {
    let options = parseScan(cursor!, words, /^(MATCH|COUNT)$/);
    if (options instanceof Failure && !hasLegacyRules() && keys.get(key!) === undefined) options = parseScan(cursor!, [], /^/);
    if (options instanceof Failure) return options;
    const set = keys.collection(type, key!);
    const { from, count, pattern } = options;
    return set === undefined || from >= 2 ** 32 ? ['0', []] : scanReply(set.page(from, count), pattern, wordsOf);
  };

/** Builds the reply of a scan: the next cursor, and the words of the entries that match the pattern. */
export const scanReply = <T extends { readonly key: string }>(
  { entries, next }: Page<T>,
  pattern: string,
  wordsOf: (entry: T) => Reply = ({ key }) => key,
): Reply => {
  const found = filterByGlob(entries, pattern, ({ key }) => key);
  return found instanceof Failure ? found : [String(next), found.flatMap((entry) => wordsOf(entry))];
};
