import { expect, test, vi } from 'vitest';
import { WriteVerifier } from '../../../../../../packages/core/src/consensus/multi-paxos/features/verification/write-verifier.js';
import type { HealthContext } from '../../../../../../packages/core/src/consensus/multi-paxos/health/health-context.js';
import type { ChecksumReport } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { ReplicaHealth } from '../../../../../../packages/core/src/replication/health/replica-health.js';

const IDS = ['a', 'b', 'c'];
const END = 6;
const [OWN, OTHER, THIRD] = [1, 2, 3];
const ignore = (): void => {};

/** Returns the verifier of node a, which has recorded the checksum `OWN` at every position up to `END`, and has verified none. */
const verifying = () => {
  const verification = { end: () => END, checksum: () => OWN, slotDigest: () => OWN };
  const replica = { next: 0, repair: {}, verification };
  const health = new ReplicaHealth(replica);
  const reported = vi.spyOn(health, 'report');
  const shared = {
    self: 'a',
    peers: IDS.slice(1),
    replica: Object.assign(replica, { health }),
    roster: { learners: IDS, acceptors: IDS, membership: { settled: { era: 0 }, newest: { era: 0 } } },
    context: { now: () => 0, recovered: {} },
    effects: { setAside: ignore, startTimer: ignore },
    sendToLearners: ignore,
  } as unknown as HealthContext;
  const exchange = { request: { kind: 'checksumRequest' } as const, cannotVerify: false };
  const verifier = new WriteVerifier(shared, verification, { isUnsaved: () => false, describe: () => '', flushDigests: ignore, exchange });
  while (replica.next < END) {
    replica.next++;
    verifier.executed();
  }
  verifier.update();
  verifier.onDurable(END);
  /** Passes the reports of b and c to the verifier, and returns the donors of the repair that it starts, if any. */
  const donorsAfter = (b: ChecksumReport, c: ChecksumReport): readonly string[] => {
    verifier.onReport(b, 'b');
    verifier.onReport(c, 'c');
    verifier.update();
    return reported.mock.calls.flatMap(([evidence]) => (evidence.kind === 'confirmed' ? (evidence.donors ?? []) : []));
  };
  return { verifier, health, exchange, donorsAfter };
};

const report = (checksum: number, verifiedEnd: number, standing: ChecksumReport['standing'] = 'verifiable'): ChecksumReport => ({
  kind: 'checksumReport',
  recorded: { next: END, checksum },
  verifiedEnd,
  verifiedChecksum: verifiedEnd > 0 ? checksum : undefined,
  standing,
  changes: [],
});

test.each([
  [4, ['c']],
  [5, []],
  [6, []],
])('if b has verified this checksum up to %i, and c another up to 5, the replica is overruled by %j', (end, donors) => {
  expect(verifying().donorsAfter(report(OWN, end), report(OTHER, 5))).toEqual(donors);
});

test.each([
  [0, 3, ['c']],
  [3, 0, ['b']],
  [0, 0, []],
])('if all differ, and b and c have verified up to %i and %i, the replica is repaired from %j', (atB, atC, donors) => {
  expect(verifying().donorsAfter(report(OTHER, atB, 'ranked'), report(THIRD, atC, 'ranked'))).toEqual(donors);
});

test('results are withheld again once no member runs a release without verification', () => {
  const { verifier, health, exchange } = verifying();
  const isVerifiedIf = (cannotVerify: boolean): boolean => {
    exchange.cannotVerify = cannotVerify;
    verifier.update();
    return health.isVerified(END);
  };
  expect([false, true, false].map(isVerifiedIf)).toEqual([false, true, false]);
});
