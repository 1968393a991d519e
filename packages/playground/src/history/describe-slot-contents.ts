import { phrase } from '@synod/core/internal';
import type { Reading } from '@synod/core/internal/simulation';
import type { Fields, Phrasebook, TracedEvent } from '@synod/core/tracing';
import { ENDS_WITH_SLOTS } from './text-patterns.js';

/** Max number of slots whose contents are included in a message's description. */
const MAX_LISTED_SLOTS = 3;

/**
 * Extends a protocol's phrasebook (its templates for describing messages), so that a description that ends with slot numbers also shows the
 * values in those slots.
 */
export const withContents = ({ phrasebook, cellsIn }: Reading): Phrasebook => {
  const { messages = {} } = phrasebook;
  const describeWithContents =
    (kind: string) =>
    (fields: Fields): string => {
      const description = phrase(messages, kind, fields);
      if (!ENDS_WITH_SLOTS.test(description)) return description;
      const cells = cellsIn(fields as unknown as TracedEvent);
      return cells.length === 0 || cells.length > MAX_LISTED_SLOTS
        ? description
        : `${description} = ${cells.map(({ text }) => text).join(', ')}`;
    };
  return { ...phrasebook, messages: Object.fromEntries(Object.keys(messages).map((kind) => [kind, describeWithContents(kind)])) };
};
