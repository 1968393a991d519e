import { describe, expect, test, vi } from 'vitest';
import type { Address } from '../../../../../../packages/core/src/actor/address.js';
import type { HealthContext } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-context.js';
import { ChecksumLog } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/verification/checksum-log.js';
import { WriteVerifier } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/verification/write-verifier.js';
import type { ChecksumReport } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { ReplicaHealth } from '../../../../../../packages/core/src/replication/health/replica-health.js';

const IDS = ['a', 'b', 'c'];
const END = 6;
const [OWN, OTHER, THIRD] = [1, 2, 3];
const ignore = (): void => {};

interface Setup {
  readonly learners?: readonly string[];
  readonly acceptors?: readonly string[];
  readonly isCopy?: boolean;
}

/**
 * Returns the verifier of node a, which has recorded the checksum `OWN` at every position up to `END`, and has verified none. With
 * `isCopy`, its state was installed at `END`.
 */
const verifying = ({ learners = IDS, acceptors = learners, isCopy = false }: Setup = {}) => {
  const verification = { end: () => END, checksum: () => OWN, slotDigest: () => OWN };
  const replica = { next: 0, time: 0, repair: {}, verification };
  const health = new ReplicaHealth(replica);
  const reported = vi.spyOn(health, 'report');
  const [clock, warn, abandonFetch] = [{ now: 0 }, vi.fn(), vi.fn()];
  const membership = { settled: { era: 0 }, newest: { era: 0 }, before: { members: [{ node: 'removed' }] } };
  const healthContext = {
    self: 'a',
    peers: learners.slice(1),
    replica: Object.assign(replica, { health }),
    membershipView: { learners, acceptors, quorum: { isPhase2: () => false }, membership },
    context: { now: () => clock.now, recovered: {}, logger: { warn } },
    effects: { setAside: ignore, startTimer: ignore },
    sendToLearners: ignore,
    reportDifference: ignore,
  } as unknown as HealthContext;
  const exchange = { request: { kind: 'checksumRequest' } as const, cannotVerify: false };
  const verifier = new WriteVerifier(healthContext, verification, {
    isUnsaved: () => false,
    describe: () => '',
    flushDigests: ignore,
    abandonFetch,
    exchange,
  });
  if (isCopy) {
    replica.next = END;
    health.report({ kind: 'loaded' });
    verifier.executed();
  }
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
  return { verifier, health, exchange, replica, verification, clock, warn, abandonFetch, donorsAfter };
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

test.each([
  ['verifiable', ['removed']],
  ['repairing', []],
] as const)("after a reset to '%s', the earlier report of a removed learner causes a repair from %j", (standing, donors) => {
  const { verifier, donorsAfter } = verifying();
  verifier.onReport(report(OTHER, END), 'removed');
  verifier.reset(standing);
  verifier.start();
  expect(donorsAfter(report(OWN, 0), report(OWN, 0))).toEqual(donors);
});

describe('a replica that is repaired repeatedly', () => {
  const MAJORITY = [report(OTHER, END), report(OTHER, END)] as const;
  const EARLY_TIE = [report(OTHER, 0, 'outnumbered'), report(THIRD, 0, 'outnumbered')] as const;
  const changes = [{ next: END - 1, checksum: OWN }];
  /** The report of a learner that had this replica's state before the last slot. */
  const fork = (checksum: number, verifiedEnd: number): ChecksumReport => ({ ...report(checksum, verifiedEnd, 'ranked'), changes });
  const OUTCOMES = { 'waives verification': ['serving', true], 'is repaired': ['repairing', false], stops: ['failed', false] };
  /** The successive reports of b and c in each kind of dispute. */
  const DISPUTES = {
    majority: [MAJORITY],
    tie: [[report(OTHER, 3, 'ranked'), report(THIRD, 0, 'ranked')]],
    'two-way fork': [[fork(OTHER, END), fork(OTHER, 0)]],
    'three-way fork': [[fork(OTHER, END), fork(THIRD, 0)]],
    'tie that ends in copies': [EARLY_TIE, MAJORITY],
    'majority after a verified tie': [EARLY_TIE, [report(OWN, 0), report(OWN, 0)], MAJORITY],
  } as const;

  test.each<[(keyof typeof DISPUTES | 'pause')[], keyof typeof OUTCOMES]>([
    [['majority', 'tie', 'three-way fork'], 'waives verification'],
    [['tie', 'majority', 'three-way fork'], 'waives verification'],
    [['tie that ends in copies', 'majority', 'three-way fork'], 'waives verification'],
    [['tie', 'three-way fork'], 'is repaired'],
    [['tie', 'tie', 'tie'], 'is repaired'],
    [['tie', 'tie', 'two-way fork'], 'is repaired'],
    [['majority', 'majority', 'three-way fork'], 'is repaired'],
    [['tie', 'tie', 'majority'], 'is repaired'],
    [['tie', 'tie', 'tie that ends in copies'], 'is repaired'],
    [['majority after a verified tie', 'majority', 'majority'], 'stops'],
    [['tie', 'pause', 'majority', 'majority', 'majority'], 'stops'],
  ])('after %j %s', (steps, outcome) => {
    const { verifier, health, clock, donorsAfter } = verifying();
    health.observer = { now: () => clock.now, onHealthChanged: ignore };
    for (const step of steps) {
      health.report({ kind: 'installed' });
      verifier.reset('verifiable');
      verifier.log.set(END - 1, OWN);
      verifier.start();
      if (step === 'pause') clock.now += 3_600_000;
      else for (const [b, c] of DISPUTES[step]) donorsAfter(b, c);
    }
    expect([health.current.status.state, health.isVerified(END)]).toEqual(OUTCOMES[outcome]);
  });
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

describe('a snapshot that three of five learners contradict', () => {
  const learners = [...IDS, 'd', 'e'];
  const recipients = (acceptors: readonly string[], next = 0): readonly string[] => {
    const { verifier } = verifying({ learners, acceptors });
    for (const node of ['b', 'c', 'd']) verifier.onReport(report(OTHER, 0), node);
    for (const node of ['e', 'joiner']) verifier.onReport({ ...report(OWN, 0), recorded: undefined }, node);
    return ['b', 'e', 'joiner'].filter((node) => verifier.maySendSnapshotTo(node, next));
  };

  test('is served only to a member that holds no other writes', () => {
    expect(recipients(learners)).toEqual(['e']);
  });

  test('is not served to a member that has executed more than it has reported', () => {
    expect(recipients(learners, 4)).toEqual([]);
  });

  test('is not served to a member that could verify it while the others are down', () => {
    expect(recipients(['a', 'b', 'e'])).toEqual([]);
  });
});

test.each([0, END])(
  'a replica that has verified up to %i serves no snapshot to a learner that has recorded later writes',
  (verifiedEnd) => {
    const { verifier } = verifying({ learners: [...IDS, 'd', 'e'] });
    verifier.log.verified(verifiedEnd);
    verifier.start();
    verifier.onReport({ ...report(OTHER, 0), recorded: { next: 20, checksum: OTHER } }, 'b');
    verifier.onReport({ ...report(OWN, 0), recorded: undefined }, 'c');
    expect(['b', 'c'].map((node) => verifier.maySendSnapshotTo(node))).toEqual([false, true]);
  },
);

test.each([
  [OTHER, false],
  [OWN, true],
])('an unverified copy is served to a majority behind it only if they have its checksum: %i', (checksum, isServed) => {
  const { verifier } = verifying({ learners: [...IDS, 'd', 'e'], isCopy: true });
  for (const node of ['b', 'c', 'd']) verifier.onReport({ ...report(checksum, 0), recorded: { next: 4, checksum } }, node);
  expect(verifier.maySendSnapshotTo('b', 4)).toBe(isServed);
});

test.each([
  ['waived and cannot be compared', true, { next: END + 1, historyFrom: END + 3 }],
  ['waived but are known to differ', false, { next: END + 1, historyFrom: 0 }],
  ['executed after the waiver', false, { next: END + 2, historyFrom: END + 3 }],
])('a learner whose last writes were %s gets a snapshot: %s', (_, isServed, { next, historyFrom }) => {
  const { verifier, replica, verification, donorsAfter } = verifying();
  verification.end = () => replica.next;
  for (const standing of ['waived', 'verifiable', 'verifiable'] as const) {
    donorsAfter(report(OTHER, 0, standing), { ...report(OWN, 0), recorded: undefined });
    replica.next++;
    verifier.executed();
    verifier.onReportRequest({ node: 'b' } as Address);
    verifier.update();
    verifier.onDurable(replica.next);
  }
  verifier.log.dropBelow(historyFrom);
  for (const node of ['b', 'c']) verifier.onReport({ ...report(OTHER, 0), recorded: { next, checksum: OTHER } }, node);
  expect(verifier.maySendSnapshotTo('b', next)).toBe(isServed);
});

test('a member that seems to run a release without verification waives no position durably', () => {
  const { verifier, exchange, replica, verification } = verifying();
  exchange.cannotVerify = true;
  verification.end = () => replica.next;
  replica.next++;
  verifier.executed();
  verifier.update();
  expect(new ChecksumLog(0, [verifier.log.retained])).toMatchObject({ end: END + 2, waivedEnd: 0 });
});

test('a learner that contradicts this one gets no snapshot while the third is down, whatever that one reported last', () => {
  const { verifier, clock } = verifying();
  verifier.onReport(report(OTHER, 0), 'b');
  verifier.onReport({ ...report(OWN, 0), recorded: { next: 2, checksum: OWN } }, 'c');
  const isServedAt = (now: number): boolean => {
    clock.now = now;
    return verifier.maySendSnapshotTo('b');
  };
  expect([0, 2000].map(isServedAt)).toEqual([true, false]);
});

test.each([
  ['ran application code', END + 1, 1],
  ['ran none', END, 0],
])('a snapshot transfer is abandoned only if the replica records new writes: after a slot that %s', (_, end, calls) => {
  const { verifier, replica, verification, abandonFetch } = verifying();
  abandonFetch.mockClear();
  verification.end = () => end;
  replica.next++;
  verifier.executed();
  verifier.update();
  expect(abandonFetch).toHaveBeenCalledTimes(calls);
});

test.each([
  ['the others have other writes', report(OTHER, 0), true],
  ['this replica has not caught up', { ...report(OWN, 20), recorded: { next: 20, checksum: OWN } }, false],
])('five seconds without verification are a stall only if catching up cannot end them: %s', (_, others, isStalled) => {
  const { verifier, clock, warn, donorsAfter } = verifying();
  donorsAfter(others, others);
  clock.now = 5000;
  verifier.onTimer();
  expect([verifier.stallReason !== undefined, warn.mock.calls.length > 0]).toEqual([isStalled, isStalled]);
});
