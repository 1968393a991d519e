import type { AcceptedDifference } from './differences.js';

/** The first eight digits of the last release's commit. */
export const PREVIOUS_RELEASE = '935859d5';

/** The results of that release that have been corrected since. */
export const ACCEPTED: readonly AcceptedDifference[] = [
  {
    file: 'test/released/programs/transports.mjs',
    name: 'ZeroMQ client with host-and-port',
    now: '1000005',
    reason: 'The manual lets every endpoint omit tcp://, but join refused such an address.',
  },
];
