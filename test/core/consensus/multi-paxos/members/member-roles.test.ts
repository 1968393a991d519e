import { topology } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { eras, lastEra, leaders, led, serves } from '../../membership-helpers.js';
import { ScriptedCluster } from '../../scripted-cluster.js';

// Role changes, checked by all membership invariants. (`consensus/RULES.md` §4.5)

describe('a change of roles', () => {
  test('propagates commands that only a leader without the learner role has executed', () => {
    const t = led('ABC', 'D');
    const change = t.changeMembers('A', { roles: { A: ['proposer', 'leader'] } });
    t.runFor(5000);
    expect(t.outcome(change)).toBe('done');
    t.changeMembers('A', { add: ['D'] });
    // Chosen when the next voting nodes are ready: the next ballot begins above it, before others know that.
    const ready: Envelope[] = [];
    while (ready.length < 3) {
      ready.push(...t.wait(5).deliverPending('A→*', 'members', 'probe').hold('*→A', 'probed'));
      t.deliverAll();
    }
    t.submit('A', 'x');
    while (!t.applied('A').includes('x')) t.deliverPending('A→*', 'accept').deliverPending('*→A', 'accepted');
    t.release(ready).runFor(3000);
    for (const node of ['B', 'C', 'D']) expect(t.applied(node)).toEqual(t.applied('A'));
  });

  test('takes in a learner that never votes, and leaves the acceptors in their era', () => {
    const t = led('ABC', 'D');
    const change = t.changeMembers('B', { add: ['D'], roles: { D: ['learner'] } });
    t.runFor(3000);
    expect(t.outcome(change)).toBe('done');
    expect(serves(t, 'A', 'x')).toEqual(['begun', 'x']);
    t.runFor(3000);
    expect(t.applied('D')).toEqual(['begun', 'x']);
    expect([...eras(t, 'A', 'lead'), ...eras(t, 'D', 'vote'), ...eras(t, 'D', 'stand')]).toEqual([0, 0]);
    t.crash('D').crash('C');
    expect(serves(t, 'A', 'y')).toEqual(['begun', 'x', 'y']);
  });

  test('reaches a learner that was down when it was removed, and that never looks for the leader', () => {
    const t = led('ABC', 'D');
    t.changeMembers('B', { add: ['D'], roles: { D: ['learner', 'acceptor'] } });
    t.runFor(8000).crash('D');
    const change = t.changeMembers('A', { remove: ['D'] });
    t.runFor(8000);
    expect(t.outcome(change)).toBe('done');
    expect(serves(t, 'A', 'x')).toEqual(['begun', 'x']);
    t.start('D').runFor(3000);
    expect(t.applied('D')).toEqual(['begun', 'x']);
  });

  test('lets a learner vote, and a voter only learn, in another era', () => {
    const t = led('ABC', 'D');
    t.changeMembers('B', { add: ['D'], roles: { D: ['learner'] } });
    t.runFor(3000);
    const change = t.changeMembers('B', { roles: { D: ['acceptor', 'learner', 'leader'], C: ['learner'] } });
    t.runFor(8000);
    expect(t.outcome(change)).toBe('done');
    expect(lastEra(t, 'D', 'vote')).toBe(1);
    const votes = eras(t, 'C', 'vote').length;
    t.crash('B');
    expect(serves(t, 'D', 'x')).toEqual(['begun', 'x']);
    expect(eras(t, 'C', 'vote')).toHaveLength(votes);
    // Back again, with the data that it has.
    t.start('B').runFor(3000);
    const back = t.changeMembers('D', { roles: { C: ['*'] } });
    t.runFor(8000);
    expect(t.outcome(back)).toBe('done');
    t.crash('A');
    expect(serves(t, 'C', 'y')).toEqual(['begun', 'x', 'y']);
    expect(lastEra(t, 'C', 'vote')).toBe(2);
  });

  test('has a leader that is to lead no more hand over at once', () => {
    const t = led('ABC', '');
    const change = t.changeMembers('C', { roles: { A: ['acceptor', 'learner', 'proposer'], B: ['acceptor', 'learner'] } });
    t.runFor(2000);
    expect(t.outcome(change)).toBe('done');
    expect(leaders(t, 'A', 'B', 'C')).toEqual(['C']);
    expect(serves(t, 'A', 'x')).toEqual(['begun', 'x']);
    t.crash('C').runFor(8000);
    expect(leaders(t, 'A', 'B')).toEqual([]);
  });

  test('leaves a leader from whose state learners catch up, though that does not count', () => {
    const t = led('AB', 'D');
    t.changeMembers('A', { add: ['D'], roles: { D: ['leader', 'proposer'] } });
    t.runFor(3000);
    const change = t.changeMembers('A', { roles: { A: ['acceptor', 'learner'], B: ['acceptor', 'learner'] } });
    t.runFor(3000);
    expect(t.outcome(change)).toBe('done');
    expect(serves(t, 'D', 'x')).toEqual(['begun', 'x']);
    // D does not propose their earlier votes again, since its own learner has executed these slots.
    t.crash('A').crash('B').runFor(3000).start('A').start('B').runFor(10_000);
    expect(serves(t, 'A', 'y')).toEqual(['begun', 'x', 'y']);
  });

  test('waits as long as no node answers that could lead then', () => {
    const t = led('ABC', '').crash('C').runFor(6000);
    const change = t.changeMembers('A', { roles: { A: ['acceptor', 'learner'], B: ['acceptor', 'learner'] } });
    t.runFor(2000);
    expect(t.outcome(change)).toBeUndefined();
    t.start('C').runFor(8000);
    expect(t.outcome(change)).toBe('done');
    expect(leaders(t, 'A', 'B', 'C')).toEqual(['C']);
  });

  test('lets learners go whose snapshots acceptors relied on only once others hold the state', () => {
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
    t.mute('D→*', 'progress').runFor(4000);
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
