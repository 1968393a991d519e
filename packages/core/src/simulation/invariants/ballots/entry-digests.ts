import { digestBytes } from '../../../encoding/digest.js';
import { type Entry, EntryType } from '../../../replication/log/entry.js';

/** Returns a digest of the fields that identify an entry as a value. */
export const digestOf = (entry: Entry): number => {
  const { type, time, session, seq, floor } = entry;
  let digest = digestBytes(entry.payload);
  digest = Math.imul(digest ^ type, 0x9e3779b1) ^ (digest >>> 15);
  digest = Math.imul(digest ^ (time % 0x7fff_ffff), 0x9e3779b1) ^ (digest >>> 15);
  digest = Math.imul(digest ^ session, 0x9e3779b1) ^ (digest >>> 15);
  digest = Math.imul(digest ^ seq, 0x9e3779b1) ^ (digest >>> 15);
  return Math.imul(digest ^ floor, 0x9e3779b1) ^ (digest >>> 15);
};

let lastEntries: readonly Entry[] = [];
let lastDigests: readonly number[] = [];

/** Returns the digest of each entry. Caches only the last result, because all checkers process the same event in turn. */
export const digestsOf = (entries: readonly Entry[]): readonly number[] => {
  if (entries !== lastEntries) {
    lastEntries = entries;
    lastDigests = entries.map(digestOf);
  }
  return lastDigests;
};

let lastEntry: Entry | undefined;
let lastDigest = 0;

/** Returns the digest of a log entry. Caches the last result, because many checkers process the same trace event in turn. */
export const digestOnce = (entry: Entry): number => {
  if (entry !== lastEntry) {
    lastEntry = entry;
    lastDigest = digestOf(entry);
  }
  return lastDigest;
};

const ENTRY_TYPE_LABELS = {
  [EntryType.Noop]: 'a no-op',
  [EntryType.Tick]: 'a tick',
  [EntryType.Open]: 'the opening of a session',
  [EntryType.Barrier]: 'a barrier',
  [EntryType.Members]: 'other members',
  [EntryType.Settled]: 'the end of an era',
} as const;

/** Returns a human-readable description of an entry, for violation reports. */
export const describeEntry = ({ type, session, seq, time }: Entry): string =>
  `${type === EntryType.Batch ? `batch ${seq} of session ${session}` : ENTRY_TYPE_LABELS[type]} at log time ${time}`;
