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
  ...[
    'replicas that withhold their results report an outage until it ends',
    'if all three replicas then differ, those that have the acknowledged write prevail',
    'a replica that ran the changed program gains no precedence by being restarted again',
  ].map((title) => ({
    file: 'test/core/node/divergence/write-verification.slow.test.ts',
    name: `a program that skips writes is deployed without a new version > ${title}`,
    now: 'expected [ [], [] ] to deeply equal []',
    reason:
      'The setup needs an outage. A restarted replica now copies the state before it can differ, so the group serves with all writes.',
  })),
  {
    file: 'test/core/node/divergence/write-verification.slow.test.ts',
    name: 'a rolling deployment of a changed program, with outages, loses no acknowledged write: seed 580',
    now: 'expected 3 to be greater than or equal to 5',
    reason: 'No write is lost. The seed yields another history, without the second tie that the test also requires.',
  },
  {
    file: 'test/core/threads/watchdog.slow.test.ts',
    name: 'a blocked worker > loses the leadership of an idle group, and its node is not ready until it continues',
    now: "expected undefined to be 'group counter: the worker thread of g…' // Object.is equality",
    reason: 'The call waited for the watchdog. It now succeeds under a new leader before the watchdog reports the worker.',
  },
  {
    file: 'test/fast-paxos/log/slow-votes.slow.test.ts',
    name: 'a cut between a caller and one acceptor is retried ever more rarely, and not reported as collisions',
    now: "expected Set{ 'open' } to deeply equal Set{ 'open', …(2) }",
    reason: 'One cut link closed the fast path for all members. The member behind it now writes through the leader.',
  },
];
