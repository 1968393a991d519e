import { SynodError } from '../../errors.js';

/**
 * Returns a canonical string that two values share if and only if they are structurally equal. The order of object fields and of Map and
 * Set entries is ignored. A missing value is null, as in JSON. Throws `SynodError` (`NO_CANONICAL_TEXT`) for values that may have hidden state:
 * functions and class instances.
 */
export const canonicalText = (value: unknown): string => {
  if (value === undefined || value === null) return 'null';
  switch (typeof value) {
    case 'string':
      return JSON.stringify(value);
    case 'number':
    case 'boolean':
      return String(value);
    case 'bigint':
      return `${value}n`;
    case 'object':
      return textOfObject(value);
    default:
      throw notPlainError(typeof value);
  }
};

const textOfObject = (value: object): string => {
  if (Array.isArray(value)) return `[${Array.from(value, canonicalText).join()}]`;
  if (value instanceof Map) return `Map{${sorted([...value].map(([key, item]) => `${canonicalText(key)}:${canonicalText(item)}`))}}`;
  if (value instanceof Set) return `Set{${sorted([...value].map(canonicalText))}}`;
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null)
    throw notPlainError(`an instance of ${prototype.constructor?.name ?? 'a class'}`);
  const fields = Object.entries(value).filter(([, item]) => item !== undefined);
  return `{${sorted(fields.map(([name, item]) => `${JSON.stringify(name)}:${canonicalText(item)}`))}}`;
};

const sorted = (texts: string[]): string => texts.sort().join();

const notPlainError = (what: string): SynodError =>
  new SynodError(
    'NO_CANONICAL_TEXT',
    `found ${what} where plain data is compared (strings, numbers, booleans, null, arrays, plain objects, Maps, Sets). Give the model a key(state), or record results as plain data`,
  );
