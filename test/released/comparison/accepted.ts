import type { AcceptedDifference } from './differences.js';

/** The first eight digits of the last release's commit. */
export const PREVIOUS_RELEASE = '43ee0f5f';

/** The results of that release that have been corrected since. */
export const ACCEPTED: readonly AcceptedDifference[] = [
  {
    file: 'test/core/node/group-clients.test.ts',
    name: 'two groups on one node > are independent if peers lack one of them: it is unavailable, and the peers report its frames',
    now: 'expected [ Array(1) ] to deeply equal [ Array(1) ]',
    reason: 'The warning about a refused frame omitted its likeliest cause, a different list of initial nodes.',
  },
  {
    file: 'test/operator/metrics/catalogue.test.ts',
    name: 'metric names are unique and follow the Prometheus conventions',
    now: 'expected true to be false // Object.is equality',
    reason: 'The test lists the gauges that count seconds, and synod_disk_stalled_seconds is new. No released metric has changed.',
  },
  {
    file: 'test/operator/monitoring/alerts.e2e.test.ts',
    name: 'Prometheus reads the alert rules, and each has a case',
    now: 'expected [ +0, …(1) ] to deeply equal [ +0, StringContaining{…} ]',
    reason: 'The test counts the alert rules, and SynodDiskStalled and SynodOverloaded are new.',
  },
];
