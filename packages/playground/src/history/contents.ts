import type { Reading } from '@synod/core/simulation';
import { type Fields, type Phrasebook, phrase, type TracedEvent } from '@synod/core/tracing';
import { ENDS_WITH_SLOTS } from './text-patterns.js';

/** Max number of slots whose contents are included in a message's description. */
const MAX_LISTED_SLOTS = 3;

/** Extends a phrasebook so that message descriptions that only name slots also show the slots' contents. */
export const withContents = ({ phrasebook, cellsIn }: Reading): Phrasebook => {
  const { messages = {} } = phrasebook;
  const whole =
    (kind: string) =>
    (fields: Fields): string => {
      const words = phrase(messages, kind, fields);
      if (!ENDS_WITH_SLOTS.test(words)) return words;
      const cells = cellsIn(fields as unknown as TracedEvent);
      return cells.length === 0 || cells.length > MAX_LISTED_SLOTS ? words : `${words} = ${cells.map(({ text }) => text).join(', ')}`;
    };
  return { ...phrasebook, messages: Object.fromEntries(Object.keys(messages).map((kind) => [kind, whole(kind)])) };
};
