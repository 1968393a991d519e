import { MAX_REPLY_BYTES } from '../limits.js';
import { type Failure, REPLY_TOO_LARGE, type Reply } from '../reply.js';
import { idText } from './ids.js';
import type { StreamEntry } from './stream.js';

export const toldEntry = ({ id, fields }: StreamEntry): Reply => [idText(id), fields];

/** About what its id takes in a reply. */
const ID_BYTES = 24;

export const entryBytes = ({ fields }: StreamEntry): number => fields.reduce((sum, { length }) => sum + length + 2, ID_BYTES);

/** The first entries, up to so many, that fit a reply, and one at least: for readers who ask again from the last that they got. */
export const fitting = (entries: Iterable<StreamEntry>, most: number, bytes: number): readonly StreamEntry[] => {
  const found: StreamEntry[] = [];
  let room = bytes;
  for (const entry of entries) {
    room -= entryBytes(entry);
    if (found.length >= most || (room < 0 && found.length > 0)) break;
    found.push(entry);
  }
  return found;
};

/** Entries as they are answered, up to so many. */
export const toldEntries = (entries: Iterable<StreamEntry>, most: number): Reply[] | Failure => {
  const replies: Reply[] = [];
  let room = MAX_REPLY_BYTES;
  for (const entry of entries) {
    room -= entryBytes(entry);
    if (room < 0) return REPLY_TOO_LARGE;
    replies.push(toldEntry(entry));
    if (replies.length >= most) break;
  }
  return replies;
};
