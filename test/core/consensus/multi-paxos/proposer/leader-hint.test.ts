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

/** Returns the hint of `own`, for which C leads, and a clock to advance. */
const hintOf = (own: string, nodes = ['A', 'B', 'C', 'D', 'E']) => {
  const clock = { now: 1000 };
  const hint = new LeaderHint(own, placementOf(colocated(nodes)), new SeededRandom(1), () => clock.now);
  hint.onHint('C', 'B');
  clock.now += 5000;
  return { hint, clock };
};
const once = (sentAt: number) => ({ firstSentAt: sentAt, sentAt });

test('a client does not try the unresponsive leader as a relay, however long that is silent', () => {
  const { hint, clock } = hintOf('client');
  const targets = Array.from({ length: 6 }, () => {
    hint.suspectLeader();
    clock.now += 4000;
    return hint.leader;
  });
  expect(targets).toEqual(['D', 'E', 'A', 'B', 'D', 'E']);
});

test('a member sends its requests to no other node until one reports contact with the leader', () => {
  const { hint } = hintOf('A');
  hint.suspectLeader();
  hint.suspectLeader();
  expect([hint.onHint('C', 'A'), hint.leader]).toEqual([false, 'A']);
  expect([hint.onHint('C', 'E'), hint.onHint('C', 'D'), hint.confirmedRelay]).toEqual([true, false, 'E']);
});

test('the first node that answers a probe becomes the relay, and the next is the one that has recently redirected', () => {
  const { hint, clock } = hintOf('client');
  hint.suspectLeader();
  expect([hint.relay, hint.confirmedRelay]).toEqual(['D', undefined]);
  expect([hint.onHint('C', 'E'), hint.onHint('C', 'B'), hint.confirmedRelay]).toEqual([true, false, 'E']);
  clock.now += 350;
  hint.suspectLeader();
  // E may receive from the leader without reaching it, and so must not regain the turn by answering first.
  expect([hint.onHint('C', 'E'), hint.relay]).toEqual([false, 'B']);
});

test('a member tries the other nodes in turn if a plug-in passes on redirects without their sender', () => {
  const { hint, clock } = hintOf('A');
  const relays = Array.from({ length: 4 }, () => {
    clock.now += 4000;
    hint.suspectLeader();
    hint.onHint('C');
    return hint.relay;
  });
  expect(relays).toEqual(['B', 'D', 'E', 'B']);
});

describe('an overdue request', () => {
  const overdue = (sentAt: number) => (sentSince: number) => sentAt >= sentSince;

  test('does not make a leader suspect that answers other requests', () => {
    const { hint, clock } = hintOf('client');
    const lost = overdue(clock.now - 400);
    hint.recordResponse('C', once(clock.now - 3));
    clock.now += DEFAULTS.retry - 1;
    expect([hint.onOverdue(clock.now, lost), hint.leader]).toEqual([false, 'C']);
    clock.now += 1;
    expect([hint.onOverdue(clock.now, lost), hint.leader]).toEqual([true, 'D']);
  });

  test('is not blamed on a node that it was not sent to', () => {
    const { hint, clock } = hintOf('client');
    const lost = overdue(clock.now - 20);
    hint.suspectLeader();
    clock.now += 2000;
    expect([hint.onOverdue(clock.now, lost), hint.leader]).toEqual([false, 'D']);
  });
});

describe('after the leader was suspected', () => {
  const suspected = () => {
    const { hint, clock } = hintOf('client');
    const before = clock.now - 300;
    hint.suspectLeader();
    const sentAt = clock.now + 7;
    clock.now += 20;
    return { hint, before, sentAt };
  };

  test('its reply to a relayed request does not show that it is reachable, but its answer to a probe does', () => {
    const { hint, sentAt } = suspected();
    hint.onHint('C', 'D');
    hint.recordResponse('C', once(sentAt));
    expect(hint.leader).toBe('D');
    expect([hint.onProbeAnswered('C'), hint.presumedLeader]).toEqual([false, 'C']);
  });

  test('requests that went to a silent relay are resent as soon as the leader answers a probe', () => {
    expect(suspected().hint.onProbeAnswered('C')).toBe(true);
  });

  test('a node is named leader by its answer to a request that went only to it', () => {
    const { hint, before, sentAt } = suspected();
    hint.recordResponse('D', { firstSentAt: before, sentAt });
    expect(hint.presumedLeader).toBeUndefined();
    hint.recordResponse('D', once(sentAt));
    expect(hint.presumedLeader).toBe('D');
  });

  test('a redirect wins over the answer of its sender, in either order', () => {
    const { hint, sentAt } = suspected();
    hint.recordResponse('D', once(sentAt));
    hint.onHint('C', 'D');
    expect([hint.presumedLeader, hint.relay]).toEqual([undefined, 'D']);
    hint.recordResponse('D', once(sentAt));
    expect([hint.presumedLeader, hint.relay]).toEqual([undefined, 'D']);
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

test('a proposer uses no relay once it knows a new leader, or if the unresponsive leader is its own node', () => {
  const beliefOf = (own: string, leader: string): LeaderHint => {
    const belief = new LeaderHint(own, placementOf(colocated(['A', 'B', 'C'])), new SeededRandom(1), () => 0);
    belief.onHint(leader);
    belief.suspectLeader();
    return belief;
  };
  const belief = beliefOf('A', 'C');
  belief.onHint('B');
  expect([belief.unresponsiveLeader, belief.relay]).toEqual([undefined, undefined]);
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
  const [, second] = reads.proxiedCallsOf({ kind: 'synod:proxyReadRequest', id: 5, queries: [query, query] }, addressOf('B', 'proposer'));
  const outcomes = [1, 2].map((byte) => ({ ok: true, bytes: Uint8Array.of(byte) }) as const) as [Outcome, Outcome];
  reads.settle([undefined, second], { outcomes });
  expect(sent).toEqual([{ kind: 'synod:queryResults', id: 5, index: 7, first: 1, outcomes: encodeOutcomes([outcomes[1]]) }]);
});

test('a relayed read is not relayed again, so that it cannot loop between two nodes without a leader', () => {
  const passedOn = (isProxied: boolean): readonly string[] => {
    const { reads, sent, call } = readsOfB({}, { belief: { leader: 'C', relay: 'C' } });
    reads.start([call()], isProxied);
    return sent.map(([node, { kind }]) => `${kind} to ${node}`);
  };
  expect(passedOn(false)).toEqual(['synod:readIndexRequest to C', 'synod:proxyReadRequest to C']);
  expect(passedOn(true)).toEqual(['synod:readIndexRequest to C']);
});

test('after a failover, a proposer resends all its batches only once it knows the new ballot', () => {
  const t = ScriptedCluster.withLeader('A', ['A', 'B']).crash('A');
  const tickets = [1, 2, 3, 4, 5].map((i) => {
    const ticket = t.submit('B', `x${i}`, 60_000);
    t.wait(20);
    return ticket;
  });
  t.wait(1000).lose('*→*').elect('C', 'B').deliver('C→B');
  // With the old ballot, one copy comes from B's own leader role, which has held all five, and one from the proposer.
  expect(t.onWire('B→C').filter((line) => line.endsWith('request'))).toHaveLength(2 + tickets.length);
  t.deliverAll();
  expect(tickets.map((ticket) => t.outcome(ticket))).toEqual([3, 4, 5, 6, 7]);
});
