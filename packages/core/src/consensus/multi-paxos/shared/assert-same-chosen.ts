import { assertionFailed } from '../../../assertion.js';
import { digestText } from '../../../encoding/digest.js';
import type { Entry } from '../../../replication/log/entry.js';

const summaryOf = ({ type, time, session, seq, payload }: Entry) => ({ type, time, session, seq, bytes: payload.length });

/** Returns a digest of the fields that `assertSameChosen` compares. */
export const identifyingDigestOf = (entry: Entry): number => digestText(Object.values(summaryOf(entry)).join()) >>> 0;

/**
 * Asserts that a chosen slot never changes its value. `chosen` is the entry known to be chosen in `slot`, if any. Only the identifying
 * fields are compared, so the cost does not depend on the payload.
 */
export const assertSameChosen = (slot: number, chosen: Entry | undefined, received: Entry): void => {
  if (chosen === undefined || chosen === received) return;
  const isSame =
    chosen.type === received.type &&
    chosen.time === received.time &&
    chosen.session === received.session &&
    chosen.seq === received.seq &&
    chosen.payload.length === received.payload.length;
  if (!isSame) assertionFailed('a chosen slot never changes its value', { slot, chosen: summaryOf(chosen), received: summaryOf(received) });
};
