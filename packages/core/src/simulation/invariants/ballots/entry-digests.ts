import { digestBytes } from '../../../encoding/digest.js';
import { type Entry, EntryType } from '../../../replication/log/entry.js';

/** Returns a digest of the fields that identify an entry as a value. */
export const digestOf = (entry: Entry): number => {
  const { type, time, session, seq, floor } = entry;
  let digest = digestBytes(entry.payload) ^ (entry.draft === undefined ? 0 : digestBytes(entry.draft));
  digest = Math.imul(digest ^ type, 0x9e3779b1) ^ (digest >>> 15);
  digest = Math.imul(digest ^ (time % 0x7fff_ffff), 0x9e3779b1) ^ (digest >>> 15);
  digest = Math.imul(digest ^ session, 0x9e3779b1) ^ (digest >>> 15);
  digest = Math.imul(digest ^ seq, 0x9e3779b1) ^ (digest >>> 15);
  return Math.imul(digest ^ floor, 0x9e3779b1) ^ (digest >>> 15);
};

/** Wraps `compute` so that it caches its last result, because all checkers process the same event in turn. */
export const cachingLast = <Input extends object, Result>(compute: (input: Input) => Result): ((input: Input) => Result) => {
  let last: { readonly input: Input; readonly result: Result } | undefined;
  return (input) => {
    if (last?.input !== input) last = { input, result: compute(input) };
    return last.result;
  };
};

export const digestsOf = cachingLast((entries: readonly Entry[]): readonly number[] => entries.map(digestOf));

export const digestOnce = cachingLast(digestOf);

const ENTRY_TYPE_LABELS = {
  [EntryType.Noop]: 'a no-op',
  [EntryType.Tick]: 'a tick',
  [EntryType.Open]: 'the opening of a session',
  [EntryType.Barrier]: 'a barrier',
  [EntryType.Members]: 'other members',
  [EntryType.Settled]: 'the end of an era',
  [EntryType.Part]: 'a part of a draft',
} as const;

/** Returns a human-readable description of an entry, for violation reports. */
export const describeEntry = ({ type, session, seq, time }: Entry): string =>
  `${type === EntryType.Batch ? `batch ${seq} of session ${session}` : ENTRY_TYPE_LABELS[type]} at log time ${time}`;
