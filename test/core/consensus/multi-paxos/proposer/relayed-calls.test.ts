import { colocated } from '@synod/core';
import type { Effects } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import type { MultiPaxosMessage } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/options.js';
import { LeaderHint } from '../../../../../packages/core/src/consensus/multi-paxos/proposer/leader-hint.js';
import { ReadProxy } from '../../../../../packages/core/src/consensus/multi-paxos/reads/read-proxy.js';
import { placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/role-placement.js';
import { encodeOutcomes, type Outcome } from '../../../../../packages/core/src/replication/log/batch-encoding.js';
import { readsOfB } from '../../proposer-reads.js';
import { ScriptedCluster } from '../../scripted-cluster.js';
import { addressOf } from '../../synod.js';

test('a node that sees all but the leader serves commands and reads through another, and says so', () => {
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
  // It is as quick as through two nodes, not as long as a leader is waited for.
  const quick = t.submit('B', 'quick');
  t.runFor(100);
  expect(t.outcome(quick)).toBe(6);
  expect(t.leads('A')).toBe(true);
  expect(t.events.filter(({ event }) => event === 'served through another')).toMatchObject([
    { node: 'B', reason: expect.stringMatching(/leader A does not answer this node/) },
  ]);
});

test('it does not say that the leader answers again while it has given up the other, and asks its own node', () => {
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

test('it says which leader answers again', () => {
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

test('a leader that does not answer is not asked for 5 s, nor taken for the one that passes on', () => {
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
  /** Its answer came so many ms after it had been given up. */
  const late = (ms: number): LeaderHint => {
    let now = 0;
    const belief = new LeaderHint('A', placementOf(colocated(['A', 'B', 'C'])), new SeededRandom(1), () => now);
    belief.onHint('C');
    belief.suspectLeader();
    now = ms;
    belief.answered('C');
    return belief;
  };

  test('is given twice as long from then on, but 3 s at most, and less again once it answers sooner', () => {
    expect([100, 4000].map((ms) => late(ms).timeoutMs)).toEqual([2 * (DEFAULTS.retry + 100), 3000]);
    // It says nothing of how long an answer takes that was asked for more than once.
    const same = late(4000);
    same.answered('C');
    expect(same.timeoutMs).toBe(3000);
    const patienceFor = (took: number): number => {
      const belief = late(4000);
      for (let i = 0; i < 200; i++) belief.answered('C', took);
      return belief.timeoutMs;
    };
    expect([10, 600, 5000].map(patienceFor)).toEqual([DEFAULTS.retry, 1200, 3000]);
  });

  test('is not waited for once more if that does not help: others pass its answers on, and the way to it is cut', () => {
    const belief = late(4000);
    belief.suspectLeader();
    belief.answered('C');
    expect([belief.unresponsiveLeader, belief.timeoutMs]).toEqual(['C', DEFAULTS.retry]);
  });
});

test('two nodes that take each other for the leader do not send a proposer to and fro without a pause', () => {
  let now = 0;
  const belief = new LeaderHint('C', placementOf(colocated(['A', 'B', 'C'])), new SeededRandom(1), () => now);
  const goes = (): number => Array.from({ length: 100 }, (_, i) => belief.onHint(i % 2 === 0 ? 'A' : 'B')).filter(Boolean).length;
  expect(goes()).toBe(3);
  now += 101;
  expect(goes()).toBe(3);
});

test('nor does a node that is no member take it for that one', () => {
  const belief = new LeaderHint('D', placementOf(colocated(['A', 'B', 'C'])), new SeededRandom(1), () => 0);
  belief.onHint('C');
  const through = Array.from({ length: 6 }, () => {
    belief.suspectLeader();
    return belief.relay;
  });
  expect(new Set(through)).toEqual(new Set(['A', 'B', undefined]));
});

test('a node passes nothing on that leads, or whose own leader role did not answer', () => {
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

test('what a node answers that passes on a read is told to the node that asks, as far as it is new there', () => {
  const sent: unknown[] = [];
  const effects = { send: (_: unknown, message: unknown) => sent.push(message) } as unknown as Effects<MultiPaxosMessage>;
  const reads = new ReadProxy(
    effects,
    () => 0,
    () => {},
    () => 7,
  );
  const query = new Uint8Array(1);
  const [, second] = reads.callsOf({ kind: 'readFor', id: 5, queries: [query, query] }, addressOf('B', 'proposer'));
  const outcomes = [1, 2].map((byte) => ({ ok: true, bytes: Uint8Array.of(byte) }) as const) as [Outcome, Outcome];
  reads.settle([undefined, second], { outcomes });
  expect(sent).toEqual([{ kind: 'answers', id: 5, index: 7, first: 1, outcomes: encodeOutcomes([outcomes[1]]) }]);
});

test('a read of another node is not passed on once more, or two nodes without the leader would send it to and fro', () => {
  const passedOn = (ask: 'start' | 'startProxied'): readonly string[] => {
    const { reads, sent, call } = readsOfB({}, { belief: { leader: 'C', relay: 'C' } });
    reads[ask]([call()]);
    return sent.map(([node, { kind }]) => `${kind} to ${node}`);
  };
  expect(passedOn('start')).toEqual(['read to C', 'readFor to C']);
  expect(passedOn('startProxied')).toEqual(['read to C']);
});
