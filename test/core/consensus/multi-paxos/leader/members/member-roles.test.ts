import { topology } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { clusterOf, eras, expectServes, lastEra, leaders, repeatUntil } from '../../../membership-helpers.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

// Role changes, checked by all membership invariants. (`consensus/RULES.md` §4.5)

describe('a change of roles', () => {
  test('propagates commands that only a leader without the learner role has executed', () => {
    const t = clusterOf('ABC', 'D');
    const change = t.changeMembers('A', { roles: { A: ['proposer', 'leader'] } });
    t.runFor(5000);
    expect(t.outcome(change)).toBe('done');
    t.changeMembers('A', { add: ['D'] });
    // x is chosen just as the next voters become ready, so the next ballot starts above it before the others learn the decision.
    const ready: Envelope[] = [];
    repeatUntil(
      () => ready.length >= 3,
      () => {
        ready.push(...t.wait(5).deliverPending('A→*', 'members', 'probe').hold('*→A', 'probed'));
        t.deliverAll();
      },
    );
    t.submit('A', 'x');
    repeatUntil(
      () => t.applied('A').includes('x'),
      () => t.deliverPending('A→*', 'accept').deliverPending('*→A', 'accepted'),
    );
    t.release(ready).runFor(3000);
    for (const node of ['B', 'C', 'D']) expect(t.applied(node)).toEqual(t.applied('A'));
  });

  test('adds a non-voting learner without starting a new era', () => {
    const t = clusterOf('ABC', 'D');
    const change = t.changeMembers('B', { add: ['D'], roles: { D: ['learner'] } });
    t.runFor(3000);
    expect(t.outcome(change)).toBe('done');
    expect(expectServes(t, 'A', 'x')).toEqual(['begun', 'x']);
    t.runFor(3000);
    expect(t.applied('D')).toEqual(['begun', 'x']);
    expect([...eras(t, 'A', 'lead'), ...eras(t, 'D', 'vote'), ...eras(t, 'D', 'stand')]).toEqual([0, 0]);
    t.crash('D').crash('C');
    expect(expectServes(t, 'A', 'y')).toEqual(['begun', 'x', 'y']);
  });

  test('reaches a learner that was down when it was removed, and that never looks for the leader', () => {
    const t = clusterOf('ABC', 'D');
    t.changeMembers('B', { add: ['D'], roles: { D: ['learner', 'acceptor'] } });
    t.runFor(8000).crash('D');
    const change = t.changeMembers('A', { remove: ['D'] });
    t.runFor(8000);
    expect(t.outcome(change)).toBe('done');
    expect(expectServes(t, 'A', 'x')).toEqual(['begun', 'x']);
    t.start('D').runFor(3000);
    expect(t.gauges('D', 'proposer').members).toEqual(['A', 'B', 'C']);
    expect(t.applied('D')).not.toContain('x');
  });

  test('promotes a learner and demotes a voter in a new era', () => {
    const t = clusterOf('ABC', 'D');
    t.changeMembers('B', { add: ['D'], roles: { D: ['learner'] } });
    t.runFor(3000);
    const change = t.changeMembers('B', { roles: { D: ['acceptor', 'learner', 'leader'], C: ['learner'] } });
    t.runFor(8000);
    expect(t.outcome(change)).toBe('done');
    expect(lastEra(t, 'D', 'vote')).toBe(1);
    const votes = eras(t, 'C', 'vote').length;
    t.crash('B');
    expect(expectServes(t, 'D', 'x')).toEqual(['begun', 'x']);
    expect(eras(t, 'C', 'vote')).toHaveLength(votes);
    // C is promoted again, with its existing data.
    t.start('B').runFor(3000);
    const back = t.changeMembers('D', { roles: { C: ['*'] } });
    t.runFor(8000);
    expect(t.outcome(back)).toBe('done');
    t.crash('A');
    expect(expectServes(t, 'C', 'y')).toEqual(['begun', 'x', 'y']);
    expect(lastEra(t, 'C', 'vote')).toBe(2);
  });

  test('makes a leader that loses its role transfer leadership immediately', () => {
    const t = clusterOf('ABC', '');
    const change = t.changeMembers('C', { roles: { A: ['acceptor', 'learner', 'proposer'], B: ['acceptor', 'learner'] } });
    t.runFor(2000);
    expect(t.outcome(change)).toBe('done');
    expect(leaders(t, 'A', 'B', 'C')).toEqual(['C']);
    expect(expectServes(t, 'A', 'x')).toEqual(['begun', 'x']);
    t.crash('C').runFor(8000);
    expect(leaders(t, 'A', 'B')).toEqual([]);
  });

  test('lets learners catch up from a leader that does not have the learner role', () => {
    const t = clusterOf('AB', 'D');
    t.changeMembers('A', { add: ['D'], roles: { D: ['leader', 'proposer'] } });
    t.runFor(3000);
    const change = t.changeMembers('A', { roles: { A: ['acceptor', 'learner'], B: ['acceptor', 'learner'] } });
    t.runFor(3000);
    expect(t.outcome(change)).toBe('done');
    expect(expectServes(t, 'D', 'x')).toEqual(['begun', 'x']);
    // D does not propose their earlier votes again, since its own learner has executed these slots.
    t.crash('A').crash('B').runFor(3000).start('A').start('B').runFor(10_000);
    expect(expectServes(t, 'A', 'y')).toEqual(['begun', 'x', 'y']);
  });

  test('waits while no node that could lead afterwards responds', () => {
    const t = clusterOf('ABC', '').crash('C').runFor(6000);
    const change = t.changeMembers('A', { roles: { A: ['acceptor', 'learner'], B: ['acceptor', 'learner'] } });
    t.runFor(2000);
    expect(t.outcome(change)).toBeUndefined();
    t.start('C').runFor(8000);
    expect(t.outcome(change)).toBe('done');
    expect(leaders(t, 'A', 'B', 'C')).toEqual(['C']);
  });

  test('removes learners whose snapshots allowed truncation only once other learners have the state', () => {
    const apart = topology({
      A: ['acceptor', 'leader', 'proposer'],
      B: ['acceptor', 'leader', 'proposer'],
      C: ['acceptor', 'leader', 'proposer'],
      L: ['learner'],
    });
    const t = new ScriptedCluster({ topology: apart, newcomers: ['D'] }).deliverAll().elect('A').runFor(300);
    t.submit('A', 'begun');
    t.runFor(3000);
    const change = t.changeMembers('A', { add: ['D'], remove: ['L'], roles: { D: ['learner'] } });
    t.mute('D→*', 'synod:progressReport').runFor(4000);
    expect(t.outcome(change)).toBeUndefined();
    t.heal().runFor(8000);
    expect(t.outcome(change)).toBe('done');
    t.crash('L').crash('D').start('D').runFor(3000);
    t.submit('A', 'x');
    t.runFor(5000);
    expect(t.applied('D')).toEqual(['begun', 'x']);
  });

  test('is refused with advice if a node does not run its new role', () => {
    const apart = topology({ A: ['*'], B: ['acceptor', 'learner'], C: ['acceptor', 'learner'], L: ['learner'] });
    const t = new ScriptedCluster({ topology: apart, newcomers: ['D'] }).deliverAll().elect('A').runFor(300);
    const refusalOf = (changes: Parameters<ScriptedCluster['changeMembers']>[1]): string => {
      const ticket = t.changeMembers('A', changes);
      t.runFor(1000);
      return (t.outcomeOf(ticket) as Error).message;
    };
    expect(refusalOf({ roles: { L: ['acceptor', 'learner'] } })).toContain('it runs only its initial roles, learner. Start a new');
    expect(refusalOf({ roles: { D: ['learner'] } })).toContain('cannot assign roles to D: it is not a member. List it in "add" as well');
    expect(refusalOf({ roles: { A: ['acceptor', 'learner'] } })).toContain('no remaining node would have the role leader');
  });
});
