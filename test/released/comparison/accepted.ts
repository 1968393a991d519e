import type { AcceptedDifference } from './differences.js';

/** The first eight digits of the last release's commit. */
export const PREVIOUS_RELEASE = 'ad6dedc4';

/** The results of that release that have been corrected since. */
export const ACCEPTED: readonly AcceptedDifference[] = [
  {
    file: 'test/core/replicated/ordinary-code.test.ts',
    name: 'a query that modifies the value has no effect, and is reported by name',
    now: 'expected [ …(3) ] to have a length of 1 but got 3',
    reason: 'A read that threw a TypeError left no trace in the log. Each replica on which it throws now logs its location once.',
  },
  {
    file: 'test/durable-actors/idempotency-keys.test.ts',
    name: 'invalid keys are refused, and an unknown option gets one warning',
    now: 'expected [ Array(1) ] to deeply equal [ StringContaining{…} ]',
    reason: 'Only the text of the warning differs: the checker that all calls share quotes the name of the option.',
  },
  {
    file: 'test/storage-file/native-versions.test.ts',
    name: 'storage-level pins the versions of its native addons',
    now: 'expected [] to not have a length of +0',
    reason: 'The installation needed a compiler on Windows on Arm. classic-level is now pinned among the optional dependencies.',
  },
];
