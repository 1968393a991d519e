import type { AcceptedDifference } from './differences.js';

/** The results of the last release that have been corrected since. */
export const ACCEPTED: readonly AcceptedDifference[] = [];
