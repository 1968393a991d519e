import { describe, expect, test } from 'vitest';
import { beginOf } from '../../../../../../packages/core/src/consensus/ballot.js';
import { HighestVotes } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-1/highest-votes.js';
import {
  entriesToRepropose,
  Phase1,
  type Phase1Result,
  Scout,
} from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-1/phase-1.js';
import type { Promise1b, Vote } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { MembershipView } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/membership-view.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { majority } from '../../../../../../packages/core/src/consensus/quorums/majority.js';
import { EntryType } from '../../../../../../packages/core/src/replication/log/entry.js';
import { ballotOf, changingTo, entryOf, membershipViewOf, payloadOf, settledAt } from '../../../fixtures.js';
import { RoleBench, type Sent } from '../../../role-bench.js';
import { LeaderBench } from '../leader-bench.js';
import { ABC_PLACEMENT, Phase2Bench } from '../phase-2-bench.js';

const ABC = majority(['a', 'b', 'c']);

describe('a scout', () => {
  const promise = (over: Partial<Promise1b>): Promise1b => ({
    ...{ kind: 'promise', ballot: ballotOf('5.a'), nonce: 7, incarnation: 1, chunk: 0, chunks: 1, chosen: 0, truncated: 0, votes: [] },
    ...over,
  });
  const vote = (slot: number, ballot: string, value: string) => ({ slot, ballot: ballotOf(ballot), entry: entryOf(value) });
  const scout = (from = 0) => new Scout(ballotOf('5.a'), 7, from, ABC);

  test('keeps the estimate of log time that came with a promise, if a reply to an earlier ballot arrives after it', () => {
    const phase1 = scout();
    phase1.recordTimeEstimate('b', 900);
    phase1.onPromise('b', promise({}));
    phase1.recordTimeEstimate('b', 500);
    phase1.onPromise('b', promise({ nonce: 6 }));
    phase1.recordTimeEstimate('a', 800);
    expect(phase1.onPromise('a', promise({}))?.time).toBe(800);
  });

  test('selects the vote with the highest ballot in each slot, regardless of frequency and arrival order', () => {
    const answers = [
      ['a', '1.a', 'x'],
      ['b', '1.a', 'x'],
      ['c', '2.b', 'y'],
    ] as const;
    for (const order of [
      [0, 1, 2],
      [0, 2, 1],
      [2, 0, 1],
    ]) {
      const phase1 = new Scout(ballotOf('5.a'), 7, 0, majority(['a', 'b', 'c', 'd', 'e']));
      const [result] = order
        .map((i) => answers[i] as (typeof answers)[number])
        .map(([node, ballot, value]) => phase1.onPromise(node, promise({ votes: [vote(0, ballot, value)] })))
        .filter((found) => found !== undefined);
      expect([...(result?.votes ?? [])].map(([slot, entry]) => [slot, payloadOf(entry)])).toEqual([[0, 'y']]);
    }
  });

  test('waits for every chunk of a promise, in whatever order they come', () => {
    const phase1 = scout();
    phase1.onPromise('a', promise({}));
    expect(phase1.onPromise('b', promise({ chunk: 2, chunks: 3, votes: [vote(2, '1.a', 'z')] }))).toBeUndefined();
    expect(phase1.onPromise('b', promise({ chunk: 0, chunks: 3, votes: [vote(0, '1.a', 'x')] }))).toBeUndefined();
    expect(phase1.onPromise('b', promise({ chunk: 0, chunks: 3, votes: [vote(0, '1.a', 'x')] }))).toBeUndefined();
    expect(phase1.onPromise('b', promise({ chunk: 1, chunks: 3, votes: [vote(1, '1.a', 'y')] }))?.end).toBe(3);
  });

  test('adopts no vote from a promise that is still incomplete when the quorum is reached', () => {
    const phase1 = scout(3);
    phase1.onPromise('b', promise({ chunk: 0, chunks: 2, votes: [vote(3, '1.b', 'only at b'), vote(4, '2.b', 'only at b')] }));
    phase1.onPromise('a', promise({ chunk: 1, chunks: 2, votes: [vote(5, '1.b', 'y')] }));
    phase1.onPromise('a', promise({ chunk: 0, chunks: 2, votes: [vote(4, '1.b', 'x')] }));
    const again = entriesToRepropose(phase1.onPromise('c', promise({})) as Phase1Result, 7);
    expect(again.map((entry) => (entry.type === EntryType.Noop ? 'no-op' : payloadOf(entry)))).toEqual(['no-op', 'x', 'y']);
  });

  test.each<Partial<Promise1b>>([{ incarnation: 2 }, { truncated: 2 }, { chunks: 2 }])(
    'does not combine the chunks of two replies that differ in %j, because their votes may be split differently',
    (difference) => {
      const phase1 = scout();
      phase1.onPromise('b', promise({ chunk: 1, chunks: 3 }));
      phase1.onPromise('b', promise({ chunk: 2, chunks: 3 }));
      phase1.onPromise('b', promise({ chunk: 0, chunks: 3, ...difference }));
      expect(phase1.promisers.has('b')).toBe(false);
      for (const chunk of [1, 2]) phase1.onPromise('b', promise({ chunk, chunks: 3, ...difference }));
      expect(phase1.promisers.has('b')).toBe(true);
    },
  );

  test('starts at the highest truncation point, and never below the locally executed slots', () => {
    const behind = scout(3);
    behind.onPromise('a', promise({ truncated: 10, chosen: 10, votes: [vote(10, '1.a', 'x')] }));
    expect(behind.onPromise('b', promise({ chosen: 2 }))).toMatchObject({ first: 10, end: 11 });
    const ahead = scout(20);
    ahead.onPromise('a', promise({ chosen: 5 }));
    expect(ahead.onPromise('b', promise({}))).toMatchObject({ first: 20, end: 20 });
  });

  test('ignores votes in slots that another acceptor has truncated, because the chosen vote may be among the truncated ones', () => {
    const phase1 = scout();
    phase1.onPromise('a', promise({ truncated: 10, chosen: 10 }));
    const result = phase1.onPromise('b', promise({ votes: [vote(9, '1.a', 'never chosen')] }));
    expect(result).toMatchObject({ first: 10, end: 10 });
    expect(result?.votes.size).toBe(0);
  });

  test('ignores promises with another nonce, and recovers no slot that a completed reconfiguration found chosen', () => {
    const phase1 = scout();
    phase1.onPromise('a', promise({}));
    expect(phase1.onPromise('b', promise({ nonce: 8 }))).toBeUndefined();
    phase1.raiseFloor(6);
    phase1.raiseFloor(4);
    expect(phase1.onPromise('b', promise({ truncated: 3, chosen: 3 }))).toMatchObject({ first: 6, end: 6 });
  });

  test('ignores acceptors that are not members', () => {
    const phase1 = scout();
    phase1.onPromise('a', promise({}));
    expect(phase1.onPromise('stranger', promise({}))).toBeUndefined();
  });

  test('proposes the recovered entries again in their slots, and fills gaps with no-ops', () => {
    const phase1 = scout(3);
    phase1.onPromise('a', promise({ votes: [vote(4, '1.a', 'x')] }));
    const result = phase1.onPromise('b', promise({ votes: [vote(6, '1.a', 'y')] }));
    const again = entriesToRepropose(result as Phase1Result, 7);
    expect(again.map((entry) => (entry.type === EntryType.Noop ? 'no-op' : payloadOf(entry)))).toEqual(['no-op', 'x', 'no-op', 'y']);
  });
});

test('phase 1 resends Prepare to the acceptors that have not promised, with a bounded exponential backoff', () => {
  const leader = new Phase2Bench('a');
  const { context } = leader.context;
  const phase1 = new Phase1(
    context,
    leader.effects,
    MembershipView.of(ABC_PLACEMENT),
    { retry: 200, heartbeat: 30 },
    ballotOf('5.a'),
    0,
    () => new HighestVotes(),
  );
  phase1.sendPrepares();
  expect(leader.sent).toEqual(['prepare → a', 'prepare → b', 'prepare → c']);
  phase1.onPromise('b', { nonce: 7, incarnation: 1, chunk: 0, chunks: 1, chosen: 0, truncated: 0, votes: [] } as unknown as Promise1b);
  for (let times = 0; times < 6; times++) phase1.sendPrepares();
  expect(leader.sent.slice(0, 2)).toEqual(['prepare → a', 'prepare → c']);
  expect(leader.timers).toEqual([100, 200, 400, 800, 1600, 2000, 2000]);
});

describe('a new leader', () => {
  const firstSlot = (t: LeaderBench): unknown => t.notices.find(({ event }) => event === 'leading')?.from;
  const voteIn = (slot: number): Vote => ({ slot, ballot: ballotOf('0.b'), entry: entryOf('x') });

  test('starts above the last slot that any acceptor knows to be chosen but none has reported, so that it gets no no-op', () => {
    const t = new LeaderBench();
    const prepare = t.campaign();
    t.promise(prepare, 'b', { chosen: 14, votes: [10, 11, 13].map(voteIn) }).promise(prepare, 'c', { chosen: 0 });
    expect([firstSlot(t), t.proposed().map(({ type }) => type)]).toEqual([13, [EntryType.Batch, EntryType.Barrier]]);
  });

  test('starts at the floor of the settled era, although no acceptor reports it', () => {
    const t = new LeaderBench().receive({ kind: 'members', membership: settledAt(40, changingTo(['a', 'b', 'c'])) });
    expect(firstSlot(t.elect())).toBe(40);
  });

  test('of an unsettled era needs a quorum of promises in both eras', () => {
    const t = new RoleBench('leader');
    const membershipView = membershipViewOf();
    membershipView.learn(changingTo(['c', 'd', 'e']));
    const ballot = { round: beginOf(1) + 1, node: 'a' };
    const succeeds = (nodes: string): boolean => {
      const phase1 = new Phase1(t.context, t.effects, membershipView, DEFAULTS, ballot, 0, () => new HighestVotes());
      phase1.sendPrepares();
      const [{ nonce }] = t.take('prepare') as [Sent<'prepare'>];
      const promise = { kind: 'promise', ballot, nonce, incarnation: 1, chunk: 0, chunks: 1, chosen: 0, truncated: 0, votes: [] } as const;
      return [...nodes].some((node) => phase1.onPromise(node, promise) !== undefined);
    };
    expect(['ab', 'de', 'bcd'].map(succeeds)).toEqual([false, false, true]);
  });
});
