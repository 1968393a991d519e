import { colocated } from '@synod/core';
import type { Effects } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import type { MultiPaxosMessage } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { LeaderHint } from '../../../../../packages/core/src/consensus/multi-paxos/proposer/leader-hint.js';
import { ReadProxy } from '../../../../../packages/core/src/consensus/multi-paxos/proposer/reads/read-proxy.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { encodeOutcomes, type Outcome } from '../../../../../packages/core/src/replication/log/batch-encoding.js';
import { addressOf } from '../../fixtures.js';
import { readsOfB } from '../../proposer-reads.js';
import { ScriptedCluster } from '../../scripted-cluster.js';

test('a node that reaches all nodes except the leader relays commands and reads through a peer, and reports it', () => {
  const t = ScriptedCluster.withLeader('A', ['A', 'B']);
  t.runFor(1000).cut('A→B', 'B→A');
  const commands = [1, 2, 3].map((i) => {
    const ticket = t.submit('B', `x${i}`);
    t.runFor(2000);
    return t.outcome(ticket);
  });
  expect(commands).toEqual([3, 4, 5]);
  const read = t.query('B');
  t.runFor(2000);
  expect(t.outcome(read)).toEqual(t.applied('A'));
  // The call takes two hops, and does not wait for the leader to time out.
  const quick = t.submit('B', 'quick');
  t.runFor(100);
  expect(t.outcome(quick)).toBe(6);
  expect(t.leads('A')).toBe(true);
  expect(t.events.filter(({ event }) => event === 'served through another')).toMatchObject([
    { node: 'B', reason: expect.stringMatching(/leader A does not answer this node/) },
  ]);
});

test('a late reply through an abandoned relay is not reported as a recovery of the leader', () => {
  const t = ScriptedCluster.withLeader('A', ['A', 'B']);
  t.runFor(1000).cut('A→B', 'B→A').submit('B', 'x');
  t.runFor(2000);
  const y = t.submit('B', 'y');
  t.deliver('B→C', 'request').deliverAll('A', 'C').commit().deliverAll('A', 'C');
  const late = t.hold('C→B', 'reply');
  t.wait(DEFAULTS.retry + 100).release(late);
  expect(t.outcome(y)).toBe(4);
  expect(t.events.map(({ event }) => event)).toContain('served through another');
  expect(t.events.map(({ event }) => event)).not.toContain('leader answers');
});

test('the recovery of the direct link is reported with the name of the leader', () => {
  const t = ScriptedCluster.withLeader('A', ['A', 'B']);
  t.runFor(1000).cut('A→B', 'B→A');
  const submitFor = (seconds: number) => {
    for (let i = 0; i < seconds; i++) {
      t.submit('B', `x${i}`);
      t.runFor(1000);
    }
  };
  submitFor(3);
  t.heal();
  submitFor(10);
  expect(t.events.filter(({ event }) => event === 'leader answers')).toMatchObject([{ node: 'B', leader: 'A' }]);
});

test('an unresponsive leader is neither contacted nor used as a relay for 5 s', () => {
  let now = 0;
  const nodes = ['A', 'B', 'C'];
  const belief = new LeaderHint('A', placementOf(colocated(nodes)), new SeededRandom(1), () => now);
  const asked = () => {
    const turns = Array.from({ length: 2 * nodes.length }, () => {
      belief.suspectLeader();
      return [belief.leader, belief.relay];
    });
    return new Set(turns.flat());
  };
  belief.onHint('C');
  belief.suspectLeader();
  expect(asked()).toEqual(new Set(['A', 'B', undefined]));
  now = 5000;
  expect(asked()).toContain('C');
});

describe('a leader that answered late once', () => {
  /** Returns a hint whose leader replied `ms` after it had timed out. */
  const late = (ms: number): LeaderHint => {
    let now = 0;
    const belief = new LeaderHint('A', placementOf(colocated(['A', 'B', 'C'])), new SeededRandom(1), () => now);
    belief.onHint('C');
    belief.suspectLeader();
    now = ms;
    belief.recordResponse('C');
    return belief;
  };

  test('gets twice its latency as timeout, at most 3 s, and a shorter one once it replies faster', () => {
    expect([100, 4000].map((ms) => late(ms).timeoutMs)).toEqual([2 * (DEFAULTS.retry + 100), 3000]);
    // A reply to a resent request gives no latency sample.
    const same = late(4000);
    same.recordResponse('C');
    expect(same.timeoutMs).toBe(3000);
    const timeoutAfter = (took: number): number => {
      const belief = late(4000);
      for (let i = 0; i < 200; i++) belief.recordResponse('C', took);
      return belief.timeoutMs;
    };
    expect([10, 600, 5000].map(timeoutAfter)).toEqual([DEFAULTS.retry, 1200, 3000]);
  });

  test('gets the default timeout again if it times out once more, because its replies may be relayed over a broken link', () => {
    const belief = late(4000);
    belief.suspectLeader();
    belief.recordResponse('C');
    expect([belief.unresponsiveLeader, belief.timeoutMs]).toEqual(['C', DEFAULTS.retry]);
  });
});

test('two nodes that name each other as the leader cannot redirect a proposer in a tight loop', () => {
  let now = 0;
  const belief = new LeaderHint('C', placementOf(colocated(['A', 'B', 'C'])), new SeededRandom(1), () => now);
  const goes = (): number => Array.from({ length: 100 }, (_, i) => belief.onHint(i % 2 === 0 ? 'A' : 'B')).filter(Boolean).length;
  expect(goes()).toBe(3);
  now += 101;
  expect(goes()).toBe(3);
});

test('a client outside the cluster does not use the unresponsive leader as a relay either', () => {
  const belief = new LeaderHint('D', placementOf(colocated(['A', 'B', 'C'])), new SeededRandom(1), () => 0);
  belief.onHint('C');
  const through = Array.from({ length: 6 }, () => {
    belief.suspectLeader();
    return belief.relay;
  });
  expect(new Set(through)).toEqual(new Set(['A', 'B', undefined]));
});

test('a proposer uses no relay once it knows a new leader, or if the unresponsive leader is its own node', () => {
  const beliefOf = (own: string, leader: string): LeaderHint => {
    const belief = new LeaderHint(own, placementOf(colocated(['A', 'B', 'C'])), new SeededRandom(1), () => 0);
    belief.onHint(leader);
    belief.suspectLeader();
    return belief;
  };
  const belief = beliefOf('A', 'C');
  belief.onHint('B');
  expect([belief.unresponsiveLeader, belief.relay]).toEqual(['C', undefined]);
  const own = beliefOf('A', 'A');
  expect([own.unresponsiveLeader, own.onHint('A'), own.leader]).toEqual([undefined, true, 'A']);
});

test('a relay forwards only the new answers of a read to the requesting node', () => {
  const sent: unknown[] = [];
  const effects = { send: (_: unknown, message: unknown) => sent.push(message) } as unknown as Effects<MultiPaxosMessage>;
  const reads = new ReadProxy(
    effects,
    () => 0,
    () => {},
    () => 7,
  );
  const query = new Uint8Array(1);
  const [, second] = reads.proxiedCallsOf({ kind: 'readFor', id: 5, queries: [query, query] }, addressOf('B', 'proposer'));
  const outcomes = [1, 2].map((byte) => ({ ok: true, bytes: Uint8Array.of(byte) }) as const) as [Outcome, Outcome];
  reads.settle([undefined, second], { outcomes });
  expect(sent).toEqual([{ kind: 'answers', id: 5, index: 7, first: 1, outcomes: encodeOutcomes([outcomes[1]]) }]);
});

test('a relayed read is not relayed again, so that it cannot loop between two nodes without a leader', () => {
  const passedOn = (ask: 'start' | 'startProxied'): readonly string[] => {
    const { reads, sent, call } = readsOfB({}, { belief: { leader: 'C', relay: 'C' } });
    reads[ask]([call()]);
    return sent.map(([node, { kind }]) => `${kind} to ${node}`);
  };
  expect(passedOn('start')).toEqual(['read to C', 'readFor to C']);
  expect(passedOn('startProxied')).toEqual(['read to C']);
});
