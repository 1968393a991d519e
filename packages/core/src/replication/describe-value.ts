import { oneLine } from '../text/sanitize-line.js';
import { isObject } from './values/owned-object.js';
import { childrenOf, type PathStep } from './values/property-paths.js';
import { isTemporal } from './values/temporal-values.js';

/** Default max length in characters of a value's description. */
const MAX_DESCRIPTION_CHARACTERS = 80;
/** Max number of characters of a string that are shown when a value is described in a message. */
const MAX_STRING_CHARACTERS = 300;
/** Max number of nested values included in a description. */
export const MAX_DESCRIBED_VALUES = 40;

/** Formats data as one human-readable line, truncated to `maxCharacters` characters. */
export const describeValue = (part: unknown, maxCharacters = MAX_DESCRIPTION_CHARACTERS): string =>
  shortened(oneLine(textOf(part, { left: MAX_DESCRIBED_VALUES })), maxCharacters);

export const shortened = (text: string, maxCharacters = MAX_DESCRIPTION_CHARACTERS): string =>
  text.length > maxCharacters ? `${text.slice(0, maxCharacters)}…` : text;

/** Formats a value as text for a diagnostic message. `budget.left` counts how many more nested values may be included. */
const textOf = (part: unknown, budget: { left: number }): string => {
  if (typeof part === 'string') return JSON.stringify(part.slice(0, MAX_STRING_CHARACTERS));
  if (typeof part === 'bigint') return `${part}n`;
  if (!isObject(part)) return Object.is(part, -0) ? '-0' : String(part);
  if (part instanceof Date) return Number.isNaN(part.getTime()) ? 'an invalid date' : part.toISOString();
  if (isTemporal(part)) return String(part);
  if (ArrayBuffer.isView(part) || part instanceof ArrayBuffer) return `${part.byteLength} bytes`;
  const texts: string[] = [];
  for (const [step, inner] of childrenOf(part)) {
    if (budget.left-- <= 0) {
      texts.push('…');
      break;
    }
    const text = textOf(inner, budget);
    texts.push(Array.isArray(part) || part instanceof Set ? text : `${nameIn(step)}: ${text}`);
  }
  return Array.isArray(part) ? `[${texts.join(', ')}]` : texts.length === 0 ? '{}' : `{ ${texts.join(', ')} }`;
};

/** Extracts the key from a path step: `name` from `.name`, and `"key"` from `.get("key")`. */
export const nameIn = (step: PathStep): string => /^\.get\((.*)\)$/s.exec(step)?.[1] ?? step.replace(/^\./, '');
