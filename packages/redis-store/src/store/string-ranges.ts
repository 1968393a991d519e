import { hasLegacyRules } from './behaviour-version.js';
import type { StringEntry } from './entry.js';
import { parseInteger } from './integers.js';
import type { Keyspace } from './keyspace.js';
import { MAX_VALUE_BYTES } from './limits.js';
import { PagedString } from './paged-string.js';
import { Failure, NOT_AN_INTEGER, type Reply, VALUE_TOO_LARGE } from './reply.js';

/** `GETRANGE key start end`. Both indexes are inclusive, and count from the end if negative. */
export const getrange = (keys: Keyspace, [key, first, last]: readonly string[]): Reply => {
  const [from, to] = [parseInteger(first!), parseInteger(last!)];
  if (from === undefined || to === undefined) return NOT_AN_INTEGER;
  const value = keys.string(key!)?.value ?? '';
  if (from < 0 && to < 0 && from > to) return '';
  const resolveIndex = (index: number | bigint): number => Math.max(0, Number(index) + (index < 0 ? value.length : 0));
  return value.slice(resolveIndex(from), resolveIndex(to) + 1);
};

/** `SETRANGE key offset value`. A gap between the old end and the offset is filled with zero bytes. */
export const setrange = (keys: Keyspace, [key, offset, patch]: readonly string[]): Reply => {
  const from = parseInteger(offset!);
  if (from === undefined) return NOT_AN_INTEGER;
  if (from < 0) return new Failure('ERR offset is out of range');
  const entry = keys.string(key!);
  const length = entry?.value.length ?? 0;
  if (patch === '') return length;
  const start = Number(from);
  if (start + patch!.length > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
  overwrite(keys, key!, entry, start, patch!);
  return Math.max(length, start + patch!.length);
};

/**
 * Max length of a value that remains one JavaScript string when SETRANGE or SETBIT modifies it. A longer one is split into pages
 * (`PagedString`).
 */
const MAX_FLAT_BYTES = 4 << 10;

/** Writes `patch` into a key's string value at `offset`, keeping the key's expiry time. Creates the key if `entry` is undefined. */
export const overwrite = (keys: Keyspace, key: string, entry: StringEntry | undefined, offset: number, patch: string): void => {
  const value = entry?.value ?? '';
  if (typeof value !== 'string') {
    keys.change(PagedString, key, (text) => text.write(offset, patch), 'quietly');
    return;
  }
  const flat = value.slice(0, offset).padEnd(offset, '\0') + patch + value.slice(offset + patch.length);
  const patched = flat.length <= MAX_FLAT_BYTES || hasLegacyRules() ? flat : PagedString.of(flat);
  if (entry === undefined) keys.set(key, patched);
  else keys.update(entry, patched);
};
