import type { AcceptedDifference } from './differences.js';

/** The first eight digits of the last release's commit. */
export const PREVIOUS_RELEASE = 'eec9f61d';

/** The results of that release that have been corrected since. */
export const ACCEPTED: readonly AcceptedDifference[] = [];
