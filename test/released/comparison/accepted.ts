import type { Difference } from './run-programs.js';

/** `now` is the whole current result, so that the entry cannot hide a second change. */
interface AcceptedDifference extends Pick<Difference, 'file' | 'name' | 'now'> {
  /** Why the release's result was wrong. */
  readonly reason: string;
}

/** The results of the last release that have been corrected since, in the order in which the programs print them. */
export const ACCEPTED: readonly AcceptedDifference[] = [];
