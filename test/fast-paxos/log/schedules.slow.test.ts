import { topology } from '@synod/core';
import { EntryType, emptyEntry, type VoteEvent } from '@synod/core/consensus';
import type { FastOptions } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import { ScriptedCluster } from '../../core/consensus/scripted-cluster.js';
import { fastPaxosLog } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { collisions, everywhere, executed, FIVE, happened, opened } from './opened.js';

const BALLOT = { round: 1, node: 'A' };
const NOOP = emptyEntry(EntryType.Noop, 0);

/** Returns the slot and step of each vote of an acceptor since the ballot was opened. */
const votesOf = (t: ScriptedCluster, node: string): readonly unknown[] =>
  t.traced
    .filter((traced) => traced.event === 'vote' && traced.node === node)
    .map((traced) => traced as unknown as VoteEvent)
    .map(({ first, ballot }) => ({ slot: first, step: ballot.step }));

describe('the fast path', () => {
  test('decides in two message delays, without the coordinator', () => {
    const t = opened();
    const x = t.submit('B', 'x');
    t.deliver('B→A,C,D', 'fastPropose').lose('B→E');
    expect(t.outcome(x)).toBeUndefined();
    t.deliver('A,C→B', 'fastAccepted');
    expect(t.outcome(x)).toBeUndefined();
    t.deliver('D→B', 'fastAccepted');
    expect(t.outcome(x)).toBe(4);
    expect(happened(t, 'choose')).toBe(false);
    t.runFor(500);
    expect(executed(t)).toEqual(everywhere('x'));
  });

  test('does not let a linearizable read miss a command that a learner has acknowledged before the coordinator knows it', () => {
    const t = opened();
    const x = t.submit('B', 'x');
    t.deliver('B→A,C,D', 'fastPropose').deliver('A,C,D→B', 'fastAccepted');
    expect(t.outcome(x)).toBe(4);
    const votes = t.hold('*→*', 'fastAccepted');
    const read = t.query('C');
    for (let i = 0; i < 4; i++)
      t.deliverPending('*→*', 'synod:readIndexRequest', 'heartbeat', 'synod:heartbeatAck', 'readIndex', 'query', 'synod:queryResults');
    expect(t.outcome(read)).toBeUndefined();
    t.release(votes).runFor(300);
    expect(t.outcome(read)).toEqual(expect.arrayContaining(['x']));
  });

  test('decides nothing with fewer votes than a fast quorum', () => {
    const t = opened();
    const x = t.submit('B', 'x');
    t.deliver('B→A,C', 'fastPropose').lose('B→D,E').deliver('A,C→B', 'fastAccepted');
    expect(t.outcome(x)).toBeUndefined();
    t.runFor(400);
    expect(t.outcome(x)).toBe(4);
  });
});

describe('S6.1: four of five voted for x', () => {
  test('a new leader that asks three acceptors, one of which voted for y, proposes x', () => {
    const t = opened();
    const x = t.submit('B', 'x');
    const y = t.submit('C', 'y');
    // C has voted for y itself.
    t.deliver('B→A,D,E', 'fastPropose').lose('*→*');
    t.crash('A').crash('E').wait(1000).lose('*→*');
    t.runFor(6000, 'B', 'C', 'D');
    expect(t.applied('B').slice(3)).toEqual(['x', 'y']);
    expect(t.applied('C').slice(3)).toEqual(['x', 'y']);
    expect([t.outcome(x), t.outcome(y)]).toEqual([4, 5]);
  });
});

describe('S6.2: three of five voted for x, two for y', () => {
  test('a coordinator that has all five votes may pick either, and both commands are executed', () => {
    const t = opened();
    t.submit('B', 'x');
    t.submit('C', 'y');
    t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose').deliverAll();
    expect(collisions(t)).toEqual([{ slot: expect.any(Number), forced: false }]);
    t.runFor(500);
    expect(executed(t)).toEqual(everywhere('x', 'y'));
  });

  test('a new leader that finds one x and two y must propose y, and x is proposed again', () => {
    const t = opened();
    t.submit('B', 'x');
    t.submit('C', 'y');
    // A, B and D vote for x, and C and E for y. Only one vote for x remains after A and D crash.
    t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose').lose('*→*');
    t.crash('A').crash('D').wait(1000).lose('*→*');
    t.runFor(8000, 'B', 'C', 'E');
    expect(t.applied('E').slice(3)).toEqual(['y', 'x']);
  });
});

describe('S6.5: two proposers reach the acceptors in opposite orders in two slots', () => {
  test('every command is executed exactly once', () => {
    const t = opened();
    const calls = [t.submit('B', 'x1'), t.submit('B', 'x2'), t.submit('C', 'y1'), t.submit('C', 'y2')];
    t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose').deliver('C→A,B,D', 'fastPropose').deliver('B→C,E', 'fastPropose');
    t.deliverAll().runFor(1000);
    expect(collisions(t).length).toBeGreaterThan(0);
    for (const node of FIVE) expect(t.applied(node).slice(3).toSorted()).toEqual(['x1', 'x2', 'y1', 'y2']);
    for (const node of FIVE) expect(t.applied(node)).toEqual(t.applied('A'));
    for (const call of calls) expect(t.outcome(call)).toEqual(expect.any(Number));
  });
});

describe('an acceptor', () => {
  test('casts no fast vote after a restart until the ballot is announced as open again', () => {
    const t = opened();
    t.restart('E');
    t.lose('*→*');
    t.submit('B', 'x');
    t.deliver('B→E', 'fastPropose');
    expect(t.onWire('E→*').filter((line) => line.includes('fastAccepted'))).toEqual([]);
    t.lose('*→*').runFor(1000);
    expect(executed(t)).toEqual(everywhere('x'));
  });

  test('does not vote twice at a step, even across a restart', () => {
    const t = opened();
    t.submit('B', 'x');
    t.deliver('B→E', 'fastPropose').lose('*→*');
    t.restart('E').lose('*→*');
    t.runFor(60, 'A', 'E');
    t.submit('C', 'y');
    t.deliver('C→E', 'fastPropose');
    const votes = t.traced.filter(({ event, node }) => event === 'vote' && node === 'E');
    const slots = votes.map(({ first }) => first);
    expect(new Set(slots).size).toBe(slots.length);
  });

  test('votes for no proposal below the first open slot, where earlier ballots may have chosen something', () => {
    const t = opened();
    const propose = (first: number) =>
      t.send('B→E', 'proposer', 'acceptor', { kind: 'fastPropose', ballot: BALLOT, first, entries: [NOOP] } as never);
    t.send('A→E', 'leader', 'acceptor', { kind: 'any', ballot: BALLOT, from: 90 } as never);
    propose(89);
    propose(90);
    expect(votesOf(t, 'E')).toEqual([{ slot: 90, step: -1 }]);
  });
});

describe('an acceptor that has promised a higher ballot', () => {
  const ballot = { round: 1, node: 'A' };
  const promised = (steps = 1): ScriptedCluster => {
    const t = opened(['A', 'B', 'C'], { steps });
    t.send('B→E', 'leader', 'acceptor', { kind: 'prepare', ballot: { round: 2, node: 'B' }, nonce: 1, from: 0 } as never);
    return t.lose('*→*');
  };
  const votes = (t: ScriptedCluster): readonly unknown[] => t.traced.filter(({ event, node }) => event === 'vote' && node === 'E');

  test('rejects the opening of the previous ballot', () => {
    const t = promised();
    t.send('A→E', 'leader', 'acceptor', { kind: 'any', ballot, from: 0 } as never);
    expect([t.gauges('E', 'acceptor').promised, t.onWire('E→A')]).toEqual(['2.B', ['E→A nack']]);
  });

  test('casts no fast vote at the previous ballot', () => {
    const t = promised();
    t.submit('C', 'x');
    t.deliver('C→E', 'fastPropose');
    expect([t.gauges('E', 'acceptor').promised, votes(t)]).toEqual(['2.B', []]);
  });

  test('does no uncoordinated recovery at the previous ballot', () => {
    const t = promised(2);
    t.submit('B', 'x');
    t.submit('C', 'y');
    t.deliver('B→A', 'fastPropose').deliver('C→D', 'fastPropose').deliver('A,B,C,D→E', 'fastAccepted');
    expect([t.gauges('E', 'acceptor').promised, votes(t)]).toEqual(['2.B', []]);
  });
});

describe('a restarted acceptor that is not admitted yet', () => {
  const unrecorded = (steps = 1): ScriptedCluster => opened(['A', 'B', 'C'], { steps }).crash('E').start('E').lose('*→*');

  test('does not promise an open ballot', () => {
    const t = unrecorded();
    t.send('B→E', 'leader', 'acceptor', { kind: 'any', ballot: { round: 2, node: 'B' }, from: 0 } as never);
    expect(t.traced.filter(({ event, node }) => event === 'promise' && node === 'E')).toEqual([]);
  });

  test('does no uncoordinated recovery', () => {
    const t = unrecorded(2);
    t.submit('B', 'x');
    t.submit('C', 'y');
    t.deliver('B→A', 'fastPropose').deliver('C→D', 'fastPropose').deliver('A,B,C,D→E', 'fastAccepted');
    expect(t.traced.filter(({ event, node }) => event === 'vote' && node === 'E')).toEqual([]);
  });
});

describe('a coordinator', () => {
  test('decides a slot whose proposer crashed after reaching only some acceptors', () => {
    const t = opened();
    t.submit('B', 'x');
    t.deliver('B→E', 'fastPropose').crash('B').deliver('E→A,C', 'fastAccepted').lose('*→*');
    t.submit('C', 'y');
    t.runFor(1000);
    for (const node of ['A', 'C', 'D', 'E']) expect(t.applied(node).slice(3)).toEqual(['x', 'y']);
  });

  test('fills a slot without votes, so that later ones are executed', () => {
    const t = opened();
    t.submit('B', 'x');
    t.crash('B').lose('*→*');
    // C skips the slot in which only B has voted, as if it had seen that vote.
    t.send('C→C', 'learner', 'proposer', { kind: 'taken', ballot: { round: 1, node: 'A' }, next: 12 } as never);
    t.submit('C', 'y');
    t.runFor(1000);
    expect(t.applied('A').slice(3)).toEqual(['y']);
  });

  test('opens a ballot only after it knows all values that earlier ballots may have chosen', () => {
    const t = opened().mute('*→A', 'accepted');
    t.trigger('A', 'leader', { kind: 'fallBack', ballot: BALLOT, reason: 'told so' } as never);
    t.runFor(200);
    expect([t.leads('A'), t.gauges('A', 'leader').fast]).toEqual([true, false]);
    t.heal().runFor(500);
    expect(t.gauges('A', 'leader').fast).toBe(true);
  });

  test('immediately moves a late entry to another slot if its own slot is decided', () => {
    const t = opened();
    t.submit('B', 'x');
    const y = t.submit('C', 'y');
    const late = t.hold('C→A', 'fastPropose');
    t.lose('C→*').deliverAll();
    expect(t.applied('A').slice(3)).toEqual(['x']);
    t.release(late).deliverAll();
    expect(t.outcome(y)).toBe(5);
  });

  test('falls back to classic rounds without a fast quorum, and opens a new ballot when one is available again', () => {
    const t = opened(['A', 'B', 'C'], { holdOff: 500 });
    t.crash('D').crash('E');
    const x = t.submit('B', 'x');
    t.runFor(1500);
    expect(happened(t, 'fallBack')).toBe(true);
    expect(t.outcome(x)).toEqual(4);
    expect(t.gauges('A', 'leader').fast).toBe(false);
    const y = t.submit('C', 'y');
    t.runFor(300);
    expect(t.outcome(y)).toEqual(5);
    t.start('D').runFor(3000);
    expect(t.gauges('A', 'leader').fast).toBe(true);
    const z = t.submit('C', 'z');
    t.deliver('C→A,B,D', 'fastPropose').deliver('A,B,D→C', 'fastAccepted');
    expect(t.outcome(z)).toEqual(6);
  });

  test('closes its ballot when the collision rate is too high', () => {
    const t = opened(['A', 'B', 'C']);
    for (let i = 0; i < 24 && !happened(t, 'fallBack'); i++) {
      t.submit('B', `x${i}`);
      t.submit('C', `y${i}`);
      t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose').deliverAll().runFor(30);
    }
    expect(t.traced.find(({ event }) => event === 'fallBack')?.reason).toBe('too many commands collided');
    t.runFor(1000);
    expect(t.applied('A')).toEqual(t.applied('D'));
  });
});

describe('a coordinator that has recovered from a collision', () => {
  /** Two acceptors have voted for x, which it proposes, and two for y. */
  const settled = (fast: Partial<FastOptions> = {}): ScriptedCluster => {
    const t = opened(['A', 'B', 'C'], fast);
    t.submit('B', 'x');
    t.submit('C', 'y');
    return t.deliver('B→A', 'fastPropose').deliver('C→D', 'fastPropose').deliver('B,C,D→A', 'fastAccepted');
  };

  test('proposes no other entry in the slot, although late and duplicate votes favor one', () => {
    const t = settled().deliver('C→E', 'fastPropose');
    const votes = t.hold('*→B,C', 'fastAccepted').toReversed();
    for (const { from, message } of votes) t.send(`${from.node}→A`, 'acceptor', 'leader', message);
    expect(collisions(t)).toHaveLength(1);
    t.deliverAll().runFor(500);
    expect(executed(t)).toEqual(everywhere('x', 'y'));
  });

  test('keeps its ballot, however long the replies take', () => {
    const t = settled({ timeout: 5 }).lose('A→*', 'accept').runFor(280);
    expect([t.applied('A').slice(3), happened(t, 'fallBack')]).toEqual([[], false]);
    t.runFor(500);
    expect(executed(t)).toEqual(everywhere('x', 'y'));
  });
});

describe('with uncoordinated recovery, acceptors', () => {
  /** Sends E the votes of these nodes for the batch with this sequence number. */
  const receiveVotes = (t: ScriptedCluster, nodes: string, { slot, step, seq }: { slot: number; step: number; seq: number }): void => {
    const vote = { kind: 'fastAccepted', at: { ...BALLOT, step }, first: slot, entries: [{ ...NOOP, type: EntryType.Batch, seq }] };
    for (const node of nodes) t.send(`${node}→E`, 'acceptor', 'acceptor', vote as never);
  };

  test('resolve a collision without an Accept', () => {
    const t = opened(['A', 'B', 'C'], { steps: 2 });
    const x = t.submit('B', 'x');
    t.submit('C', 'y');
    t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose');
    // No message from the coordinator is delivered.
    t.deliverPending('*→*', 'fastAccepted').deliverPending('*→*', 'fastAccepted');
    expect(t.outcome(x)).toBe(4);
    expect(happened(t, 'collided')).toBe(false);
    t.deliverAll().runFor(1000);
    expect(executed(t)).toEqual(everywhere('x', 'y'));
  });

  test('vote once per step, although more votes at the previous step favor another entry', () => {
    const t = opened(['A', 'B', 'C'], { steps: 2 });
    t.submit('B', 'x');
    t.submit('C', 'y');
    t.deliver('B→A', 'fastPropose').deliver('C→D,E', 'fastPropose');
    // E sees two votes for each entry, and then a third for y.
    t.deliver('A,B,C→E', 'fastAccepted').deliver('D→E', 'fastAccepted');
    expect(votesOf(t, 'E')).toEqual([
      { slot: expect.any(Number), step: -2 },
      { slot: expect.any(Number), step: -1 },
    ]);
  });

  test('resolve collisions in several slots at once', () => {
    const t = opened(['A', 'B', 'C'], { steps: 2 });
    const calls = [t.submit('B', 'x1'), t.submit('B', 'x2')];
    t.submit('C', 'y1');
    t.submit('C', 'y2');
    t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose');
    t.deliverPending('*→*', 'fastAccepted').deliverPending('*→*', 'fastAccepted');
    expect(calls.map((call) => t.outcome(call))).toEqual([4, 5]);
  });

  test('do not count late votes towards the next step, where another entry may be chosen', () => {
    const t = opened(['A', 'B', 'C'], { steps: 3 });
    receiveVotes(t, 'AB', { slot: 20, step: -2, seq: 1 });
    receiveVotes(t, 'CD', { slot: 20, step: -3, seq: 2 });
    expect(votesOf(t, 'E')).toEqual([]);
    receiveVotes(t, 'CD', { slot: 20, step: -2, seq: 2 });
    expect(votesOf(t, 'E')).toEqual([{ slot: 20, step: -1 }]);
  });

  test("recover no slot that is decided, beyond their window, or at the coordinator's step", () => {
    const slots = 16;
    const t = opened(['A', 'B', 'C'], { steps: 2 }, FIVE, { window: { slots, bytes: 1 << 20 } });
    const collide = (slot: number, step: number): void => {
      receiveVotes(t, 'AB', { slot, step, seq: 1 });
      receiveVotes(t, 'CD', { slot, step, seq: 2 });
    };
    const commit = 50;
    t.send('A→E', 'leader', 'acceptor', { kind: 'heartbeat', ballot: BALLOT, round: 0, commit, truncate: 0 } as never);
    collide(commit - 1, -2);
    collide(commit, -2);
    collide(commit + 1, -1);
    collide(commit + slots, -2);
    expect(votesOf(t, 'E')).toEqual([{ slot: commit, step: -1 }]);
  });
});

describe('learners', () => {
  test("that all missed a decision learn it from the acceptors' votes, if the coordinator has no learner", () => {
    const roles = {
      L: ['leader', 'proposer'],
      A: ['acceptor'],
      B: ['acceptor'],
      C: ['acceptor'],
      X: ['learner'],
      Y: ['learner', 'proposer'],
    };
    const t = ScriptedCluster.withLeader('L', ['Y'], { topology: topology(roles), protocol: fastPaxosLog() }).runFor(200);
    const x = t.submit('Y', 'x');
    t.deliver('Y→A,B,C', 'fastPropose').deliver('A,B,C→L', 'fastAccepted').lose('*→X,Y');
    t.runFor(100, 'L', 'A', 'B', 'C').runFor(1500);
    expect([t.applied('X'), t.applied('Y')].map((all) => all.slice(1))).toEqual([['x'], ['x']]);
    expect(t.outcome(x)).toBe(2);
  });
});
