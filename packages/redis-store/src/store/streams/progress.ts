import type { Integer } from '../integers.js';
import { hasLegacyRules } from '../rules.js';
import { plus } from './counters.js';
import type { Group } from './group.js';
import { FIRST_ID, isBefore, type StreamId } from './ids.js';
import type { Stream } from './stream.js';

const isSame = (one: StreamId, other: StreamId): boolean => !isBefore(one, other) && !isBefore(other, one);

/** Whether an entry at or behind this id was deleted from between others, so that ids no longer tell how many there were. */
const hasGapsFrom = ({ size, deleted, first }: Stream, id: StreamId): boolean =>
  size > 0 && isBefore(FIRST_ID, deleted) && !isBefore(deleted, first) && !isBefore(deleted, id);

/** How many entries the stream has had up to this id; undefined if nobody knows. */
const countUpTo = ({ added, size, last, first, deleted }: Stream, id: StreamId): Integer | undefined => {
  if (added === 0) return 0;
  if (isSame(id, last) || (size === 0 && isBefore(id, last))) return added;
  if (isBefore(last, id) || (isBefore(FIRST_ID, deleted) && !isBefore(deleted, first))) return undefined;
  if (isBefore(id, first)) return plus(added, -size);
  return isSame(id, first) ? plus(plus(added, -size), 1) : undefined;
};

/** The group has come to this entry, if it was not further already. */
export const advance = (group: Group, stream: Stream, id: StreamId): void => {
  if (!isBefore(group.last, id)) return;
  const read = group.read === undefined || hasGapsFrom(stream, id) ? countUpTo(stream, id) : plus(group.read, 1);
  // A snapshot stores a negative count as unknown.
  group.read = read !== undefined && read < 0 && !hasLegacyRules() ? undefined : read;
  group.last = id;
};

/** How many entries are still to be given to the group; null if nobody knows. */
export const lagOf = ({ last, read }: Group, stream: Stream): Integer | null => {
  if (stream.size === 0) return 0;
  const isKnown = !hasGapsFrom(stream, last);
  if (isKnown && isBefore(last, stream.first)) return stream.size;
  const count = read !== undefined && isKnown ? read : countUpTo(stream, last);
  return count === undefined ? null : plus(stream.added, -count);
};
