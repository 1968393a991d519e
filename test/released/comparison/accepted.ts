import type { AcceptedDifference } from './differences.js';

/** The first eight digits of the last release's commit. */
export const PREVIOUS_RELEASE = 'ad6dedc4';

/** The results of that release that have been corrected since. */
export const ACCEPTED: readonly AcceptedDifference[] = [];
