/** Matches a comment, a string or a template. */
const TEXT = /\/\/.*|\/\*[\s\S]*?\*\/|(['"`])(?:\\[\s\S]|(?!\1)[^\\])*\1/g;

/** Returns the source of a function or class without its comments and strings, or '' for any other value. */
export const codeOf = (value: unknown): string =>
  typeof value === 'function' ? Function.prototype.toString.call(value).replace(TEXT, '""') : '';
