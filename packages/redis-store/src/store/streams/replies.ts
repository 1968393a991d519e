import { MAX_REPLY_BYTES } from '../limits.js';
import { type Failure, REPLY_TOO_LARGE, type Reply } from '../reply.js';
import { idText } from './ids.js';
import type { StreamEntry } from './stream.js';

export const entryReply = ({ id, fields }: StreamEntry): Reply => [idText(id), fields];

/** Approximate bytes that a stream entry's id adds to a reply, for estimating whether the reply stays within the size limit. */
const ID_BYTES = 24;

/** Estimates the bytes that an entry takes in a reply. */
export const entryBytes = ({ fields }: StreamEntry): number => fields.reduce((sum, { length }) => sum + length + 2, ID_BYTES);

/**
 * Returns up to `maxCount` leading entries that fit in `bytes`, but at least one. This suits readers that continue from the last entry they
 * received.
 */
export const entriesThatFit = (entries: Iterable<StreamEntry>, maxCount: number, bytes: number): readonly StreamEntry[] => {
  const found: StreamEntry[] = [];
  let bytesLeft = bytes;
  for (const entry of entries) {
    bytesLeft -= entryBytes(entry);
    if (found.length >= maxCount || (bytesLeft < 0 && found.length > 0)) break;
    found.push(entry);
  }
  return found;
};

/** Formats up to `maxCount` entries as a reply. Returns an error if it would be too large. */
export const entriesReply = (entries: Iterable<StreamEntry>, maxCount: number): Reply[] | Failure => {
  const replies: Reply[] = [];
  let bytesLeft = MAX_REPLY_BYTES;
  for (const entry of entries) {
    bytesLeft -= entryBytes(entry);
    if (bytesLeft < 0) return REPLY_TOO_LARGE;
    replies.push(entryReply(entry));
    if (replies.length >= maxCount) break;
  }
  return replies;
};

/** Returns the first `max` items. `max` must be at least 1. */
export const firstOf = <T>(items: Iterable<T>, max: number): readonly T[] => {
  const found: T[] = [];
  for (const item of items) if (found.push(item) >= max) break;
  return found;
};
