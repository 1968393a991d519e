import { decode, encode } from '@jridgewell/sourcemap-codec';

/** The positions that V8 reports for the frames of a stack trace. */
const CALL_SITE = /^(?:new |await |[\w$#]+(?:\?\.)?\()/;

const hasSameLineAndName = ([, source, line, , name], [, otherSource, otherLine, , otherName] = []) =>
  source === otherSource && line === otherLine && name === otherName;

/**
 * Returns the source map of `code` as JSON, with an entry for each line and each call. Entries for all other tokens would add a megabyte to
 * every installation.
 */
export const thinSourceMap = (code, map) => {
  const lines = code.split('\n');
  const mappings = decode(map.mappings).map((segments, line) =>
    segments.filter((segment, i) => !hasSameLineAndName(segment, segments[i - 1]) || CALL_SITE.test(lines[line].slice(segment[0]))),
  );
  return JSON.stringify({ ...JSON.parse(map.toString()), mappings: encode(mappings) });
};
