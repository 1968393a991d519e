import { oneLine } from './sanitize-line.js';

/**
 * Returns the lines to print after a log message whose details are `{ stack }`, or undefined for other details. Each line is sanitized and
 * indented, so that an error's message cannot pass for a line of the log.
 */
export const stackLinesOf = (details: { readonly stack?: unknown } | undefined): string | undefined =>
  typeof details?.stack === 'string' && Object.keys(details).length === 1
    ? details.stack
        .split('\n')
        .map((line) => `\n  ${oneLine(line)}`)
        .join('')
    : undefined;
