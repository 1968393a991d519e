import { clockText } from './clock-text.js';
import type { Lines } from './prepared-recording.js';

/** Replaces the ms at the start of each line with the wall-clock time, if the lines come from real nodes. */
export const withTimes = (lines: Lines, begun: number | undefined, now: number): Lines =>
  begun === undefined
    ? lines
    : lines.map(({ at, occurredAt = at, text }) => ({ at, text: text.replace(/^-?[\d.]+/, () => clockText(begun + occurredAt, now)) }));

/** Returns the lines that contain all the search words. A single letter is taken as a node name, and must match a whole word. */
export const withWords = (lines: Lines, words: string): Lines => {
  const wanted = words.toLowerCase().split(/\s+/).filter(Boolean);
  if (wanted.length === 0) return lines;
  return lines.filter(({ text }) => {
    const haystack = ` ${text.toLowerCase()} `;
    return wanted.every((word) => (word.length === 1 ? haystack.split(/[^\p{L}\p{N}]+/u).includes(word) : haystack.includes(word)));
  });
};
