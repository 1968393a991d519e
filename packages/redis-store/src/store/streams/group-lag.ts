import { hasLegacyRules } from '../behaviour-version.js';
import type { Integer } from '../integers.js';
import type { ConsumerGroup } from './consumer-group.js';
import { plus } from './counter-arithmetic.js';
import { FIRST_ID, isBefore, type StreamId } from './ids.js';
import type { Stream } from './stream.js';

const isSame = (one: StreamId, other: StreamId): boolean => !isBefore(one, other) && !isBefore(other, one);

/** True if an entry at or after this id was deleted from the middle of the stream, so that entry counts cannot be derived from ids. */
const hasGapsFrom = ({ size, deleted, first }: Stream, id: StreamId): boolean =>
  size > 0 && isBefore(FIRST_ID, deleted) && !isBefore(deleted, first) && !isBefore(deleted, id);

/** Returns the number of entries that were added to the stream up to this id, or undefined if it cannot be determined. */
const countUpTo = ({ added, size, last, first, deleted }: Stream, id: StreamId): Integer | undefined => {
  if (added === 0) return 0;
  if (isSame(id, last) || (size === 0 && isBefore(id, last))) return added;
  if (isBefore(last, id) || (isBefore(FIRST_ID, deleted) && !isBefore(deleted, first))) return undefined;
  if (isBefore(id, first)) return plus(added, -size);
  return isSame(id, first) ? plus(plus(added, -size), 1) : undefined;
};

/** Advances the group's last delivered id to `id`, unless it is already further. */
export const advance = (consumerGroup: ConsumerGroup, stream: Stream, id: StreamId): void => {
  if (!isBefore(consumerGroup.last, id)) return;
  const read = consumerGroup.read === undefined || hasGapsFrom(stream, id) ? countUpTo(stream, id) : plus(consumerGroup.read, 1);
  // Store a negative count of the entries that the group has read as unknown. Restoring a snapshot does the same, and all replicas must
  // agree.
  consumerGroup.read = read !== undefined && read < 0 && !hasLegacyRules() ? undefined : read;
  consumerGroup.last = id;
};

/** Returns the number of entries not yet delivered to the group, or null if it cannot be determined. */
export const lagOf = ({ last, read }: ConsumerGroup, stream: Stream): Integer | null => {
  if (stream.size === 0) return 0;
  const isKnown = !hasGapsFrom(stream, last);
  if (isKnown && isBefore(last, stream.first)) return stream.size;
  const count = read !== undefined && isKnown ? read : countUpTo(stream, last);
  return count === undefined ? null : plus(stream.added, -count);
};
