import { topology } from '@synod/core';
import { EntryType, emptyEntry, type VoteEvent } from '@synod/core/consensus';
import type { FastOptions } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import { fastPaxosLog } from '../../../packages/fast-paxos/src/log/protocol.js';
import { ScriptedCluster } from '../../core/consensus/scripted-cluster.js';
import { collisions, everywhere, executed, FIVE, happened, opened } from './opened.js';

const BALLOT = { round: 1, node: 'A' };
const NOOP = emptyEntry(EntryType.Noop, 0);

/** Where this acceptor has voted, since its ballot was open, and at which step. */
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

  test('a linearizable read sees what a learner has told of, though the coordinator has not heard of it', () => {
    const t = opened();
    const x = t.submit('B', 'x');
    t.deliver('B→A,C,D', 'fastPropose').deliver('A,C,D→B', 'fastAccepted');
    expect(t.outcome(x)).toBe(4);
    const votes = t.hold('*→*', 'fastAccepted');
    const read = t.query('C');
    for (let i = 0; i < 4; i++) t.deliverPending('*→*', 'read', 'heartbeat', 'heard', 'readIndex', 'query', 'answers');
    expect(t.outcome(read)).toBeUndefined();
    t.release(votes).runFor(300);
    expect(t.outcome(read)).toEqual(expect.arrayContaining(['x']));
  });

  test('votes of too few acceptors decide nothing, however many they are at different steps', () => {
    const t = opened();
    const x = t.submit('B', 'x');
    t.deliver('B→A,C', 'fastPropose').lose('B→D,E').deliver('A,C→B', 'fastAccepted');
    expect(t.outcome(x)).toBeUndefined();
    t.runFor(400);
    expect(t.outcome(x)).toBe(4);
  });
});

describe('S6.1: four of five voted for x', () => {
  test('who asks three, and hears of y as well, proposes x', () => {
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
  test('who hears of all is free, and both are executed', () => {
    const t = opened();
    t.submit('B', 'x');
    t.submit('C', 'y');
    t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose').deliverAll();
    expect(collisions(t)).toEqual([{ slot: expect.any(Number), forced: false }]);
    t.runFor(500);
    expect(executed(t)).toEqual(everywhere('x', 'y'));
  });

  test('who hears of one x and two y must propose y, and x is proposed again', () => {
    const t = opened();
    t.submit('B', 'x');
    t.submit('C', 'y');
    // A and D vote for x as B did, E for y as C did. Only one x is left when three remain.
    t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose').lose('*→*');
    t.crash('A').crash('D').wait(1000).lose('*→*');
    t.runFor(8000, 'B', 'C', 'E');
    expect(t.applied('E').slice(3)).toEqual(['y', 'x']);
  });
});

describe('S6.5: two proposers reach the acceptors in opposite orders in two slots', () => {
  test('all of it is executed, once', () => {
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
  test('that begins another life votes for no proposal before it is told again that the ballot is open', () => {
    const t = opened();
    t.restart('E');
    t.lose('*→*');
    t.submit('B', 'x');
    t.deliver('B→E', 'fastPropose');
    expect(t.onWire('E→*').filter((line) => line.includes('fastAccepted'))).toEqual([]);
    t.lose('*→*').runFor(1000);
    expect(executed(t)).toEqual(everywhere('x'));
  });

  test('does not vote twice at a step, whatever lives it has', () => {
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

  test('is told in vain that the one before is open', () => {
    const t = promised();
    t.send('A→E', 'leader', 'acceptor', { kind: 'any', ballot, from: 0 } as never);
    expect([t.gauges('E', 'acceptor').promised, t.onWire('E→A')]).toEqual(['2.B', ['E→A nack']]);
  });

  test('votes for no proposal at the one before', () => {
    const t = promised();
    t.submit('C', 'x');
    t.deliver('C→E', 'fastPropose');
    expect([t.gauges('E', 'acceptor').promised, votes(t)]).toEqual(['2.B', []]);
  });

  test('settles no collision at the one before by itself', () => {
    const t = promised(2);
    t.submit('B', 'x');
    t.submit('C', 'y');
    t.deliver('B→A', 'fastPropose').deliver('C→D', 'fastPropose').deliver('A,B,C,D→E', 'fastAccepted');
    expect([t.gauges('E', 'acceptor').promised, votes(t)]).toEqual(['2.B', []]);
  });
});

describe('an acceptor whose life is not on record with the others yet', () => {
  const unrecorded = (steps = 1): ScriptedCluster => opened(['A', 'B', 'C'], { steps }).crash('E').start('E').lose('*→*');

  test('promises no ballot that is open', () => {
    const t = unrecorded();
    t.send('B→E', 'leader', 'acceptor', { kind: 'any', ballot: { round: 2, node: 'B' }, from: 0 } as never);
    expect(t.traced.filter(({ event, node }) => event === 'promise' && node === 'E')).toEqual([]);
  });

  test('settles no collision by itself', () => {
    const t = unrecorded(2);
    t.submit('B', 'x');
    t.submit('C', 'y');
    t.deliver('B→A', 'fastPropose').deliver('C→D', 'fastPropose').deliver('A,B,C,D→E', 'fastAccepted');
    expect(t.traced.filter(({ event, node }) => event === 'vote' && node === 'E')).toEqual([]);
  });
});

describe('a coordinator', () => {
  test('has a slot decided that a proposer left half proposed', () => {
    const t = opened();
    t.submit('B', 'x');
    t.deliver('B→E', 'fastPropose').crash('B').deliver('E→A,C', 'fastAccepted').lose('*→*');
    t.submit('C', 'y');
    t.runFor(1000);
    for (const node of ['A', 'C', 'D', 'E']) expect(t.applied(node).slice(3)).toEqual(['x', 'y']);
  });

  test('fills a slot in which nobody voted, so that later ones are executed', () => {
    const t = opened();
    t.submit('B', 'x');
    t.crash('B').lose('*→*');
    // C names the slot behind the one that only B has voted in, as if it had heard of that.
    t.send('C→C', 'learner', 'proposer', { kind: 'taken', ballot: { round: 1, node: 'A' }, next: 12 } as never);
    t.submit('C', 'y');
    t.runFor(1000);
    expect(t.applied('A').slice(3)).toEqual(['y']);
  });

  test('opens no ballot before it knows all that earlier ones may have chosen', () => {
    const t = opened().mute('*→A', 'accepted');
    t.tell('A', 'leader', { kind: 'fallBack', ballot: BALLOT, reason: 'told so' } as never);
    t.runFor(200);
    expect([t.leads('A'), t.gauges('A', 'leader').fast]).toEqual([true, false]);
    t.heal().runFor(500);
    expect(t.gauges('A', 'leader').fast).toBe(true);
  });

  test('finds another slot at once for an entry that comes when its own is decided', () => {
    const t = opened();
    t.submit('B', 'x');
    const y = t.submit('C', 'y');
    const late = t.hold('C→A', 'fastPropose');
    t.lose('C→*').deliverAll();
    expect(t.applied('A').slice(3)).toEqual(['x']);
    t.release(late).deliverAll();
    expect(t.outcome(y)).toBe(5);
  });

  test('closes its ballot when no fast quorum is left, goes on, and opens another when one is back', () => {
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

  test('closes its ballot when too much collides', () => {
    const t = opened(['A', 'B', 'C'], { collisions: 0.25 });
    for (let i = 0; i < 24 && !happened(t, 'fallBack'); i++) {
      t.submit('B', `x${i}`);
      t.submit('C', `y${i}`);
      t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose').deliverAll().runFor(30);
    }
    expect(t.traced.find(({ event }) => event === 'fallBack')?.reason).toBe('too much collides');
    t.runFor(1000);
    expect(t.applied('A')).toEqual(t.applied('D'));
  });
});

describe('a coordinator that has settled a collision', () => {
  /** Two acceptors have voted for x, which it proposes, and two for y. */
  const settled = (fast: Partial<FastOptions> = {}): ScriptedCluster => {
    const t = opened(['A', 'B', 'C'], fast);
    t.submit('B', 'x');
    t.submit('C', 'y');
    return t.deliver('B→A', 'fastPropose').deliver('C→D', 'fastPropose').deliver('B,C,D→A', 'fastAccepted');
  };

  test('proposes nothing else in the slot, though votes that come late, and twice, make the other entry look better', () => {
    const t = settled().deliver('C→E', 'fastPropose');
    const votes = t.hold('*→B,C', 'fastAccepted').toReversed();
    for (const { from, message } of votes) t.send(`${from.node}→A`, 'acceptor', 'leader', message);
    expect(collisions(t)).toHaveLength(1);
    t.deliverAll().runFor(500);
    expect(executed(t)).toEqual(everywhere('x', 'y'));
  });

  test('keeps its ballot, however long the answers take', () => {
    const t = settled({ patience: 5 }).lose('A→*', 'accept').runFor(280);
    expect([t.applied('A').slice(3), happened(t, 'fallBack')]).toEqual([[], false]);
    t.runFor(500);
    expect(executed(t)).toEqual(everywhere('x', 'y'));
  });
});

describe('acceptors that recover by themselves', () => {
  /** E hears that these have voted for the batch of this number. */
  const hear = (t: ScriptedCluster, nodes: string, { slot, step, seq }: { slot: number; step: number; seq: number }): void => {
    const vote = { kind: 'fastAccepted', at: { ...BALLOT, step }, first: slot, entries: [{ ...NOOP, type: EntryType.Batch, seq }] };
    for (const node of nodes) t.send(`${node}→E`, 'acceptor', 'acceptor', vote as never);
  };

  test('settle a collision without an Accept', () => {
    const t = opened(['A', 'B', 'C'], { steps: 2 });
    const x = t.submit('B', 'x');
    t.submit('C', 'y');
    t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose');
    // Nothing of the coordinator's gets through.
    t.deliverPending('*→*', 'fastAccepted').deliverPending('*→*', 'fastAccepted');
    expect(t.outcome(x)).toBe(4);
    expect(happened(t, 'collided')).toBe(false);
    t.deliverAll().runFor(1000);
    expect(executed(t)).toEqual(everywhere('x', 'y'));
  });

  test('vote once at a step, though more votes at the one before make another entry look better', () => {
    const t = opened(['A', 'B', 'C'], { steps: 2 });
    t.submit('B', 'x');
    t.submit('C', 'y');
    t.deliver('B→A', 'fastPropose').deliver('C→D,E', 'fastPropose');
    // Two for each, and then three for y.
    t.deliver('A,B,C→E', 'fastAccepted').deliver('D→E', 'fastAccepted');
    expect(votesOf(t, 'E')).toEqual([
      { slot: expect.any(Number), step: -2 },
      { slot: expect.any(Number), step: -1 },
    ]);
  });

  test('settle collisions in several slots at once', () => {
    const t = opened(['A', 'B', 'C'], { steps: 2 });
    const calls = [t.submit('B', 'x1'), t.submit('B', 'x2')];
    t.submit('C', 'y1');
    t.submit('C', 'y2');
    t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose');
    t.deliverPending('*→*', 'fastAccepted').deliverPending('*→*', 'fastAccepted');
    expect(calls.map((call) => t.outcome(call))).toEqual([4, 5]);
  });

  test('take no late votes for votes at the next step, where another entry may be chosen', () => {
    const t = opened(['A', 'B', 'C'], { steps: 3 });
    hear(t, 'AB', { slot: 20, step: -2, seq: 1 });
    hear(t, 'CD', { slot: 20, step: -3, seq: 2 });
    expect(votesOf(t, 'E')).toEqual([]);
    hear(t, 'CD', { slot: 20, step: -2, seq: 2 });
    expect(votesOf(t, 'E')).toEqual([{ slot: 20, step: -1 }]);
  });

  test('settle no slot that is decided or beyond their window, and none at the step of their coordinator', () => {
    const slots = 16;
    const t = opened(['A', 'B', 'C'], { steps: 2 }, FIVE, { window: { slots, bytes: 1 << 20 } });
    const collide = (slot: number, step: number): void => {
      hear(t, 'AB', { slot, step, seq: 1 });
      hear(t, 'CD', { slot, step, seq: 2 });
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
  test('that all missed what was chosen learn it from the votes of acceptors, where the coordinator has no learner', () => {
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
