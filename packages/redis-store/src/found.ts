/**
 * Describes a configuration value for an error message, without revealing a password or key that was put in the wrong place. Objects and
 * server URLs may contain one, so they are redacted.
 */
export const describeValue = (found: unknown): string => {
  if (found === undefined) return 'nothing';
  if (Array.isArray(found)) return found.length === 0 ? '[]' : `a list of ${found.length}`;
  if (typeof found === 'object' && found !== null) return `an object with ${Object.keys(found).join(', ') || 'nothing'}`;
  if (typeof found !== 'string') return JSON.stringify(found);
  if (found.includes('-----BEGIN')) return 'the text of a PEM file';
  return JSON.stringify(found.replace(/(^|\/\/)[^/]*@/, '$1…@'));
};

/** Like `describeValue`, for keys that hold passwords or may hold one by mistake. A string is shown only if it looks like an address. */
export const describeSensitiveValue = (found: unknown, place: string): string => {
  if (found === '') return 'an empty string';
  if (/^redis\.(requirepass|users)/.test(place)) return `something else (${typeof found})`;
  if (typeof found !== 'string' || /^[\d.:[\]*]+$|^[\w.-]+:\d+$|-----BEGIN/.test(found)) return describeValue(found);
  return 'a string that is not shown, since it may be a password';
};
