import { colocated, counts, grid, majority, type Quorums, weighted } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { beginOf } from '../../../../../../packages/core/src/consensus/ballot.js';
import { genesis } from '../../../../../../packages/core/src/consensus/membership/configuration-helpers.js';
import { clusterOf, eras, expectServes, lastEra, leaders } from '../../../membership-helpers.js';
import type { ScriptedCluster } from '../../../scripted-cluster.js';

// Quorum changes, checked by all membership invariants. (`consensus/RULES.md` §4.5)

const change = (t: ScriptedCluster, changes: Parameters<ScriptedCluster['changeMembers']>[1], ms = 6000): unknown => {
  const ticket = t.changeMembers('A', changes);
  t.runFor(ms);
  return t.outcome(ticket) === 'refused' ? (t.outcomeOf(ticket) as Error).message : t.outcome(ticket);
};

describe('a change of quorums', () => {
  test('can shrink the phase-2 quorum and enlarge the phase-1 quorum', () => {
    const t = clusterOf('ABCDE', '');
    expect(change(t, { quorums: counts({ phase1: 4, phase2: 2 }) })).toBe('done');
    for (const node of 'CDE') t.crash(node);
    expect(expectServes(t, 'A', 'x')).toEqual(['begun', 'x']);
    // B has x too. Three of five nodes were a majority, but are no longer a phase-1 quorum.
    t.crash('A').start('C').start('D').runFor(8000);
    expect(leaders(t, 'B', 'C', 'D')).toEqual([]);
    t.start('E');
    expect(expectServes(t, 'E', 'y')).toEqual(['begun', 'x', 'y']);
  });

  test('keeps the current leader working while too few nodes respond to elect the next one', () => {
    const t = clusterOf('ABCDE', '');
    expect(change(t, { quorums: counts({ phase1: 4, phase2: 2 }) })).toBe('done');
    // Two nodes crash after the change is in the log.
    const back = t.mute('A→*', 'probe').changeMembers('A', { quorums: counts({ phase1: 3, phase2: 3 }) }, 600_000);
    t.runFor(2000).crash('D').crash('E').heal().runFor(10_000);
    expect(t.gauges('A', 'leader').change).toContain('voting nodes must answer: waiting for D, E');
    expect(expectServes(t, 'A', 'x')).toEqual(['begun', 'x']);
    t.start('D').runFor(10_000);
    expect(t.outcome(back)).toBe('done');
    // This time, two nodes crash before the change is in the log.
    expect(change(t.start('E').runFor(3000), { quorums: counts({ phase1: 4, phase2: 2 }) })).toBe('done');
    t.crash('D').crash('E').runFor(10_000);
    const again = t.changeMembers('A', { quorums: counts({ phase1: 3, phase2: 3 }) }, 600_000);
    t.runFor(10_000);
    expect(t.gauges('A', 'leader').change).toContain('D, E must answer first');
    expect(expectServes(t, 'A', 'y')).toEqual(['begun', 'x', 'y']);
    t.start('D').runFor(10_000);
    expect(t.outcome(again)).toBe('done');
  });

  test('requires the quorums of both eras until the newer one is settled', () => {
    const t = clusterOf('ABCD', '').mute('*→*', 'synod:progressReport');
    t.changeMembers('A', { quorums: grid(['AB', 'CD'].map((row) => [...row])) });
    t.runFor(3000);
    expect(lastEra(t, 'A', 'lead')).toBe(1);
    // A column is a phase-1 quorum of the new era, but not a majority of the old one.
    const elections = (): number => [...eras(t, 'B', 'lead'), ...eras(t, 'D', 'lead')].length;
    t.crash('A').crash('C').runFor(8000);
    expect(elections()).toBe(0);
    t.heal().start('A').runFor(8000);
    const before = elections();
    t.crash('A').runFor(8000);
    expect(elections()).toBeGreaterThan(before);
  });

  test('lets a replaced node lead only with promises that intersect every phase-1 quorum, since its predecessor may still be running', () => {
    const t = clusterOf('ABCD', '');
    expect(change(t, { quorums: counts({ phase1: 2, phase2: 3 }) })).toBe('done');
    t.wipe('D').runFor(1000);
    expect(change(t, { replace: ['D'] })).toBe('done');
    t.crash('A').wait(1000).lose('*→*').trigger('D', 'leader', { kind: 'electionTimer' });
    t.deliverPending('D→*', 'probe').deliverPending('*→D', 'probed').deliverPending('D→B', 'prepare').deliverPending('B→D', 'promise');
    expect(t.leads('D')).toBe(false);
    t.deliverPending('D→C', 'prepare').deliverPending('C→D', 'promise');
    expect(t.leads('D')).toBe(true);
  });

  test('must accompany a membership change if the rule names nodes', () => {
    const t = clusterOf('ABC', 'D');
    expect(change(t, { quorums: weighted({ weights: { A: 2, B: 1, C: 2 } }) })).toBe('done');
    expect(change(t, { add: ['D'] })).toMatch(/weights.D is undefined.* Give quorums for the new voting nodes in the same change/);
    expect(change(t, { remove: ['B'] })).toContain('names "B", which is not an acceptor');
    expect(change(t, { add: ['D'], roles: { D: ['learner'] } })).toBe('done');
    expect(change(t, { roles: { D: ['*'] }, remove: ['B'], quorums: weighted({ weights: { A: 2, C: 2, D: 1 } }) })).toBe('done');
    t.crash('D');
    expect(expectServes(t, 'C', 'x')).toEqual(['begun', 'x']);
    expect(change(t, { quorums: majority })).toBe('done');
  });

  test('is refused if two quorums would be disjoint, or if other nodes might not know the rule', () => {
    const t = clusterOf('ABCD', '');
    expect(change(t, { quorums: counts({ phase1: 2, phase2: 2 }) })).toContain('A, B does not intersect the phase-2 quorum C, D');
    const own: Quorums = (members) => majority(members);
    expect(change(t, { quorums: own })).toContain('"quorums" is a custom function, which other nodes might not have');
    expect(eras(t, 'A', 'lead')).toEqual([0]);
  });

  test('refuses newcomers without which the remaining nodes could not restart, although they are a quorum', () => {
    const t = clusterOf('ABC', 'DEF');
    expect(change(t, { quorums: weighted({ weights: { A: 9, B: 1, C: 1 } }) })).toBe('done');
    const quorums = weighted({ weights: { A: 9, B: 1, C: 1, D: 1, E: 1, F: 1 } });
    expect(change(t, { add: ['D', 'E', 'F'], quorums })).toContain(
      'the nodes that stay (A, B, C) would not be both a quorum and a majority of the new members',
    );
    expect(change(t, { add: ['D', 'E'], quorums: weighted({ weights: { A: 9, B: 1, C: 1, D: 1, E: 1 } }) })).toBe('done');
  });

  test('to a rule that a node does not know keeps that node from voting and leading, and it reports why', () => {
    const t = clusterOf('ABC', '');
    const { newest, settled } = genesis(colocated(['A', 'B', 'C']));
    const next = { ...newest, version: 1, era: 1, quorums: { name: 'of a later version' } };
    t.send('A→B', 'leader', 'acceptor', { kind: 'members', membership: { newest: next, before: newest, settled } } as Message);
    const ballot = { round: beginOf(1) + 7, node: 'A' };
    t.send('A→B', 'leader', 'acceptor', { kind: 'prepare', ballot, nonce: 1, from: 0 } as Message).runFor(20);
    expect(eras(t, 'B', 'promise')).toEqual([0]);
    expect(t.gauges('B', 'proposer').unknownQuorums).toContain(
      'does not know the quorums "of a later version" for such a group; it knows majority, counts',
    );
  });
});
