const MAX_QUOTED_CHARS = 300;

/**
 * Describes a configuration value for an error message, without revealing a password or key that was put in the wrong place. Objects and
 * server URLs may contain one, so they are redacted. Long text is shortened.
 */
export const describeValue = (value: unknown): string => {
  if (value === undefined) return 'nothing';
  if (Array.isArray(value)) return value.length === 0 ? '[]' : `a list of ${value.length}`;
  if (typeof value === 'object' && value !== null) return `an object with ${Object.keys(value).join(', ') || 'nothing'}`;
  if (typeof value !== 'string') return JSON.stringify(value);
  if (value.includes('-----BEGIN')) return 'the text of a PEM file';
  const text = value.replace(/(^|\/\/)[^/]*@/, '$1…@');
  if (text.length <= MAX_QUOTED_CHARS) return JSON.stringify(text);
  return `${JSON.stringify(`${text.slice(0, MAX_QUOTED_CHARS)}…`)} (${value.length} characters)`;
};
