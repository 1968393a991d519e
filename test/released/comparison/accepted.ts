import type { AcceptedDifference } from './differences.js';

/** The first eight digits of the last release's commit. */
export const PREVIOUS_RELEASE = '43ee0f5f';

/** The results of that release that have been corrected since. */
export const ACCEPTED: readonly AcceptedDifference[] = [];
