import type { AcceptedDifference } from './differences.js';

/** The first eight digits of the last release's commit. */
export const PREVIOUS_RELEASE = 'eec9f61d';

/** The results of that release that have been corrected since. */
export const ACCEPTED: readonly AcceptedDifference[] = [
  {
    file: 'test/core/node/memory/remote-writes.slow.test.ts',
    name: 'one full voting replica refuses the writes of clients until its report expires, but not those of other members',
    now: 'expected 3 to match object { message: StringContaining{…} }',
    reason: 'One replica whose memory was full stopped all clients, although a majority had room.',
  },
  {
    file: 'test/fast-paxos/log/default-fast-mode.slow.test.ts',
    name: 'the latency of the fast quorum > leaves the path open on a local network with jitter',
    now: "expected { formed: true, admitted: true, …(59) } to match object { fast: true, ballot: '1.a' }\n(68 matching properties omitted from actual)",
    reason: 'Most round trips of this test exceed the limit of the fast path, so its result depends on the seed and the number of frames.',
  },
];
