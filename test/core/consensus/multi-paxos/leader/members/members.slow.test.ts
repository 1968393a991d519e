import { colocated, topology } from '@synod/core';
import type { Envelope, Message } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import type { Ballot } from '../../../../../../packages/core/src/consensus/ballot.js';
import { genesis } from '../../../../../../packages/core/src/consensus/membership/configuration-helpers.js';
import { recoverAcceptor } from '../../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import type { Heartbeat, MemberChangeStatus } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import type { MultiPaxosOptions } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { type Entry, EntryType } from '../../../../../../packages/core/src/replication/log/entry.js';
import { membersEntry, membershipAfter, settledEntry } from '../../../../../../packages/core/src/replication/log/member-entries.js';
import type { Membership } from '../../../../../../packages/core/src/replication/log/membership.js';
import { clusterOf, eras, expectServes, invite, lastEra, leaders, repeatUntil } from '../../../membership-helpers.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

// Schedules in which a membership change fails if a rule of `consensus/RULES.md` §4.5 is broken. All invariants are checked.

/** Lets D and E catch up, and then drops all snapshot progress reports, so that no era is settled. */
const unsettled = (t: ScriptedCluster): ScriptedCluster => invite(t, 'DE').mute('*→*', 'synod:progressReport');

describe('a change of members', () => {
  test('is done once the log records that the previous members may be shut down', () => {
    const t = clusterOf('ABC', 'D');
    const waitsFor = () => t.gauges('B', 'proposer').change;
    expect(waitsFor()).toBeUndefined();
    const change = t.changeMembers('B', { add: ['D'], remove: ['C'] });
    expect(waitsFor()).toBe('no leader has answered');
    t.runFor(5000);
    expect([t.outcome(change), waitsFor()]).toEqual(['done', undefined]);
    t.crash('C').crash('B');
    expect(expectServes(t, 'D', 'x')).toEqual(['begun', 'x']);
  });

  test('is not completed by a late reply to an earlier change', () => {
    const t = clusterOf('ABC', 'D');
    const change = t.changeMembers('B', { add: ['D'] });
    const late: MemberChangeStatus = { kind: 'synod:memberChangeStatus', id: 1, status: 'done', reason: '', version: 1 };
    t.send('A→B', 'leader', 'proposer', late);
    expect(t.outcome(change)).toBeUndefined();
    t.runFor(5000);
    expect(t.outcome(change)).toBe('done');
  });

  test('is known to be settled by every acceptor that voted for the settling entry, whichever prefix of its records survives a crash', () => {
    const t = clusterOf('ABC', 'D');
    t.changeMembers('A', { add: ['D'] });
    t.runFor(5000);
    const { checkpoint, records } = t.disk('B').recovered('log/acceptor');
    const all = [...records];
    const fronts = all.map((_, i) => recoverAcceptor({ ...(checkpoint && { checkpoint }), records: all.slice(0, i + 1) }));
    const voted = fronts.filter(({ log }) => [...log.votes].some(({ entry }) => entry.type === EntryType.Settled));
    expect(voted.length).toBeGreaterThan(0);
    for (const { membership } of voted) expect(membership?.settled.era).toBe(1);
  });

  test.each([
    ['a role', { roles: { C: ['learner', 'proposer'] } }, { roles: { C: ['learner', 'leader'] } }],
    ['a member', { roles: { C: ['learner', 'proposer'] } }, { remove: ['C'] }],
  ] as const)('succeeds although another operator changes %s again before the first one polls', (_, one, other) => {
    const t = clusterOf('ABC', 'D');
    const first = t.changeMembers('A', one);
    const last = t.runFor(150).changeMembers('B', other);
    t.runFor(8000);
    expect([first, last].map((change) => t.outcome(change))).toEqual(['done', 'done']);
  });

  test('a late readiness probe to an acceptor triggers no new election', () => {
    const t = clusterOf('ABC', 'D');
    t.changeMembers('A', { add: ['D'] });
    const late: Envelope[] = [];
    repeatUntil(
      () => lastEra(t, 'A', 'lead') === 1,
      () => {
        t.wait(5);
        late.push(...t.hold('A→C', 'probe'));
        t.deliverAll();
      },
    );
    expect(late.length).toBeGreaterThan(0);
    t.release(late).runFor(1000);
    expect(eras(t, 'A', 'lead')).toEqual([0, 1]);
  });

  test('recently added members do not delay the next change', () => {
    const t = clusterOf('ABC', 'DE');
    const first = t.changeMembers('A', { add: ['D', 'E'] });
    repeatUntil(
      () => t.outcome(first) !== undefined,
      () => t.runFor(50),
    );
    const next = t.changeMembers('A', { remove: ['B'] });
    t.runFor(1500);
    expect(t.outcome(next)).toBe('done');
  });

  test('node info requests that were lost in an election do not delay the next change', () => {
    const t = clusterOf('ABC', '');
    t.crash('A').mute('*→*', 'synod:nodeInfoRequest');
    repeatUntil(
      () => leaders(t, 'B', 'C').length > 0,
      () => t.runFor(5),
    );
    const [leader = ''] = leaders(t, 'B', 'C');
    t.heal();
    const change = t.changeMembers(leader, { remove: ['A'] });
    t.runFor(1500);
    expect(t.outcome(change)).toBe('done');
  });

  test('no messages are sent to a removed node', () => {
    const t = clusterOf('ABC', '');
    const change = t.changeMembers('A', { remove: ['C'] });
    t.runFor(5000);
    expect(t.outcome(change)).toBe('done');
    t.crash('C').runFor(1000).wait(1000);
    expect(t.onWire('*→C')).toEqual([]);
  });

  test('a ballot of a later era is above every ballot of earlier eras', () => {
    const t = unsettled(clusterOf('ABC', 'DE'));
    t.changeMembers('A', { add: ['D', 'E'], remove: ['B', 'C'], force: true });
    t.runFor(3000, 'A', 'B', 'D', 'E');
    expect(lastEra(t, 'A', 'lead')).toBe(1);
    expectServes(t, 'A', 'x', 'A', 'D', 'E');
    // C was partitioned throughout, and only B knows of the new era.
    t.runFor(10_000, 'B', 'C');
    expect(leaders(t, 'B', 'C')).toEqual([]);
    expect(eras(t, 'C', 'lead')).toEqual([]);
    expect(expectServes(t, 'C', 'y', 'B', 'C', 'D', 'E')).toEqual(['begun', 'x', 'y']);
  });

  test('an election needs the acceptors of both eras until the newer is settled', () => {
    const t = unsettled(clusterOf('ABC', 'DE'));
    t.mute('A→D,E', 'probe').changeMembers('A', { add: ['D', 'E'], remove: ['A', 'B'], force: true });
    t.runFor(2000);
    expect(lastEra(t, 'A', 'lead')).toBe(0);
    // Chosen by A and B.
    const written = t.submit('A', 'x');
    t.deliverAll('A', 'B');
    expect(t.outcome(written)).toBe(2);
    t.heal()
      .mute('*→*', 'synod:progressReport')
      .mute('A→B', 'prepare')
      .mute('A→C', 'accept')
      .mute('*→A', 'promise')
      .mute('*→C', 'synod:catchUpResponse');
    repeatUntil(
      () => lastEra(t, 'C', 'promise') === 1,
      () => t.runFor(5),
    );
    t.crash('A');
    t.runFor(10_000, 'C', 'D', 'E');
    expect(leaders(t, 'C', 'D', 'E')).toEqual([]);
    t.heal();
    expect(expectServes(t, 'C', 'y')).toEqual(['begun', 'x', 'y']);
  });

  test('a new acceptor does not treat slots that were chosen before it joined as free', () => {
    const t = clusterOf('ABC', 'DEF');
    for (const command of ['1', '2', '3', '4']) t.submit('A', command);
    t.runFor(500);
    const change = t.changeMembers('A', { add: ['D', 'E', 'F'], remove: ['A', 'B', 'C'], force: true });
    // D votes, but learns no entry for which it did not vote.
    t.mute('*→D', 'decided', 'synod:catchUpResponse', 'snapshotOffer', 'snapshotFragment').runFor(8000);
    expect(t.outcome(change)).toBe('done');
    for (const node of ['A', 'B', 'C', 'E']) t.crash(node);
    t.heal();
    expect(expectServes(t, 'D', 'x')).toEqual(['begun', '1', '2', '3', '4', 'x']);
  });

  test('a node that lost its disk does not count as its predecessor', () => {
    const t = clusterOf('ABC', '');
    // Chosen by A and B; C never learns of it.
    const written = t.submit('A', 'x');
    t.deliverAll('A', 'B').mute('A,B→C', 'synod:catchUpResponse', 'decided');
    expect(t.outcome(written)).toBe(2);
    t.wipe('B').mute('A,B→C', 'synod:catchUpResponse', 'snapshotOffer').mute('*→A', 'promise');
    t.changeMembers('A', { replace: ['B'] });
    for (let ms = 0; lastEra(t, 'B', 'promise') !== 1 && ms < 10_000; ms += 5) t.runFor(5);
    expect(lastEra(t, 'B', 'promise')).toBe(1);
    t.crash('A');
    t.runFor(10_000);
    expect(leaders(t, 'B', 'C')).toEqual([]);
    t.heal().start('A');
    t.runFor(5000);
    expect(expectServes(t, 'C', 'y')).toEqual(['begun', 'x', 'y']);
  });

  test('a replaced node can vote even if another node learned of the replacement late', () => {
    const t = clusterOf('ABC', '');
    t.wipe('B').runFor(1000);
    expect(t.gauges('B', 'acceptor').noVote).toMatch(/other data/);
    t.changeMembers('A', { replace: ['B'] });
    // C receives nothing from the leader, and still knows B by its former data.
    t.mute('A→C').runFor(5000);
    t.heal().runFor(5000);
    expect(t.gauges('B', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
  });

  test('no leader is elected if the previous acceptors are shut down before the change is settled', () => {
    const t = unsettled(clusterOf('ABC', 'DE'));
    const change = t.changeMembers('A', { add: ['D', 'E'], remove: ['A', 'C'], force: true });
    t.runFor(3000);
    expect(lastEra(t, 'A', 'lead')).toBe(1);
    expect(t.outcome(change)).toBeUndefined();
    t.crash('C').crash('A');
    t.runFor(10_000, 'B', 'E');
    expect(leaders(t, 'B', 'E')).toEqual([]);
    t.start('C');
    expect(expectServes(t, 'B', 'x', 'B', 'C', 'E')).toEqual(['begun', 'x']);
  });

  test('no node uses members that were proposed but not chosen', () => {
    const t = clusterOf('ABC', 'DE');
    t.cut('A→B', 'A→C');
    t.changeMembers('A', { add: ['D', 'E'], remove: ['B', 'C'], force: true });
    t.runFor(200);
    t.heal().cut('A→*', '*→A');
    t.runFor(5000);
    const change = t.changeMembers('B', { add: ['D'], remove: ['A'] });
    t.runFor(5000);
    expect(t.outcome(change)).toBe('done');
    t.heal().runFor(5000);
    expect(eras(t, 'A', 'stand').filter((era) => era > 0)).toEqual([]);
    expectServes(t, 'A', 'x');
    expect(t.applied('D')).toEqual(['begun', 'x']);
  });

  test('newcomers that die before the transition block only the next change', () => {
    const t = clusterOf('ABC', 'DE');
    const refused = t.changeMembers('A', { add: ['D', 'E'], remove: ['B', 'C'] });
    t.runFor(1000);
    expect(t.outcome(refused)).toBe('refused');
    t.mute('A→D,E', 'probe').changeMembers('A', { add: ['D', 'E'], remove: ['B', 'C'], force: true });
    t.runFor(1000);
    t.crash('D').crash('E').crash('A').heal();
    expect(expectServes(t, 'B', 'x')).toEqual(['begun', 'x']);
    expect(eras(t, 'B', 'lead').concat(eras(t, 'C', 'lead'))).toEqual([0]);
  });

  test('a node that was down during changes causes no disruption, and may rejoin with its data', () => {
    const t = clusterOf('ABC', 'DEF');
    t.crash('C');
    const changes = [
      { add: ['D'], remove: ['C'] },
      { add: ['E'], remove: ['A'] },
      { add: ['F'], remove: ['B'] },
    ];
    for (const change of changes) {
      const ticket = t.changeMembers('D', change);
      t.runFor(8000);
      expect(t.outcome(ticket)).toBe('done');
    }
    const [leader] = leaders(t, 'A', 'B', 'D', 'E', 'F');
    t.start('C').runFor(5000);
    expect(leaders(t, 'A', 'B', 'C', 'D', 'E', 'F')).toEqual([leader]);
    expect(eras(t, 'C', 'stand')).toEqual([]);
    const back = t.changeMembers('D', { add: ['C'] });
    t.runFor(8000);
    expect(t.outcome(back)).toBe('done');
    expect(expectServes(t, 'C', 'x')).toEqual(['begun', 'x']);
    expect(lastEra(t, 'C', 'vote')).toBe(4);
  });

  test('a member that missed the change votes once it learns of it', () => {
    const t = clusterOf('ABC', 'D');
    const change = t.changeMembers('A', { add: ['D'], remove: ['C'] });
    t.runFor(5000, 'A', 'C', 'D');
    expect(t.outcome(change)).toBe('done');
    t.crash('C').crash('A');
    expect(expectServes(t, 'B', 'x')).toEqual(['begun', 'x']);
  });

  test('a leader lets acceptors truncate only slots that it knows to be chosen', () => {
    const t = clusterOf('ABC', '');
    // B leads, and its barrier is not chosen yet.
    t.wait(3000).lose('*→*').elect('B');
    expect(t.leads('B')).toBe(true);
    // The learners of A and C report progress that they made under a later ballot.
    for (const node of ['A', 'C'])
      t.send(`${node}→B`, 'learner', 'leader', { kind: 'synod:progressReport', applied: 90_000, snapshot: 90_000 } as Message);
    const truncated = (): readonly number[] => t.hold('B→A', 'heartbeat').map(({ message }) => (message as Heartbeat).truncate);
    expect(t.wait(200) && Math.max(...truncated())).toBe(0);
  });

  test('an acceptor promises nothing in an era whose acceptors have not recorded its current incarnation', () => {
    const t = clusterOf('ABC', 'DE');
    t.mute('D,E→A', 'enrolled').changeMembers('A', { add: ['D', 'E'], remove: ['B', 'C'], force: true });
    t.runFor(5000);
    expect(eras(t, 'A', 'promise').filter((era) => era > 0)).toEqual([]);
    t.heal().runFor(5000);
    expect(lastEra(t, 'A', 'promise')).toBe(1);
    expect(expectServes(t, 'A', 'x', 'A', 'E')).toEqual(['begun', 'x']);
  });

  test('a node that is asked to take over first probes for the rounds that it has used: its data may be an old copy', () => {
    const t = clusterOf('ABC', '');
    const { ballot } = t.traced.findLast(({ event }) => event === 'lead') as unknown as { ballot: Ballot };
    t.send('A→B', 'leader', 'leader', { kind: 'synod:timeoutNow', ballot } as Message);
    expect(t.onWire('B→C')).toEqual(['B→C probe']);
    expect(t.deliverAll().leads('B')).toBe(true);
  });

  test('an abandoned change is not made when its leader returns, since it was not requested again', () => {
    const t = clusterOf('ABC', '');
    t.wait(5).deliverAll().lose('*→*');
    // Only A votes for a command and the removal of C.
    t.submit('A', 'p');
    t.wait(0).lose('*→*');
    const change = t.changeMembers('A', { remove: ['C'] }, 300);
    for (let i = 0; i < 7; i++) t.wait(50).lose('*→*');
    expect(t.outcomeOf(change)).toMatchObject({ code: 'UNAVAILABLE' });
    t.crash('A').wait(1000).lose('*→*').elect('B', 'C').deliverAll('B', 'C');
    t.runFor(60_000, 'B', 'C').start('A').runFor(3000).crash('B').runFor(5000, 'A', 'C');
    expect(
      t.traced.some(({ event, late, entry }) => event === 'apply' && late === true && (entry as Entry).type === EntryType.Members),
    ).toBe(true);
    expect(t.gauges('A', 'proposer').members).toEqual(['A', 'B', 'C']);
  });

  test('a change that could never complete is not started, such as the removal of the wrong node after a disk loss', () => {
    const t = clusterOf('ABC', '');
    t.wipe('C').runFor(3000);
    const wrong = t.changeMembers('A', { remove: ['B'] }, 5000);
    t.runFor(6000);
    expect(t.outcomeOf(wrong)).toMatchObject({ code: 'UNAVAILABLE', message: expect.stringContaining('C must answer first') });
    const right = t.changeMembers('A', { replace: ['C'] });
    t.runFor(10_000);
    expect(t.outcomeOf(right)).toBe('done');
    t.crash('B');
    t.runFor(3000);
    expect(expectServes(t, 'A', 'x')).toEqual(['begun', 'x']);
  });

  test('a change that needs the state of a crashed learner waits, so that this learner can be removed first', () => {
    const votes = ['acceptor', 'leader', 'proposer'] as const;
    const keeps = ['learner', 'proposer'] as const;
    const roles = topology({ A: votes, B: votes, C: votes, X: keeps, Y: keeps });
    const t = new ScriptedCluster({ topology: roles, newcomers: ['D'] }).deliverAll().elect('A').runFor(300);
    t.submit('A', 'begun');
    t.runFor(3000).crash('Y').runFor(10_000);
    const first = t.changeMembers('A', { add: ['D'], remove: ['C'], roles: { D: votes } }, 600_000);
    t.runFor(20_000);
    expect(t.gauges('A', 'leader').change).toContain('Y must answer first');
    const second = t.changeMembers('B', { remove: ['Y'] }, 600_000);
    t.runFor(60_000);
    expect([t.outcome(first), t.outcome(second)]).toEqual(['done', 'done']);
  });

  test.each(['A', 'B'])('a newcomer has not caught up while it lacks much of a log of few, large slots, if %s leads', (leader) => {
    const options = { snapshot: { bytes: 50_000 }, logBytes: 4 * 1024 * 1024 } as MultiPaxosOptions;
    const t = new ScriptedCluster({ options, newcomers: ['D'] }).mute('*→D').deliverAll().elect('A').runFor(300);
    for (let i = 0; i < 12; i++) {
      t.submit('A', `${i}`.padEnd(50_000));
      t.runFor(300);
    }
    t.runFor(3000);
    if (leader === 'B') t.crash('A').wait(3000).lose('*→*').elect('B').start('A').runFor(3000);
    t.heal().mute('D→*', 'synod:catchUpRequest');
    const change = t.changeMembers(leader, { add: ['D'] }, 600_000);
    t.runFor(10_000);
    expect([t.outcome(change), t.applied('D').length]).toEqual([undefined, 0]);
    expect(t.gauges(leader, 'leader').change).toContain('D must catch up first');
    t.heal().runFor(10_000);
    expect([t.outcome(change), t.applied('D').length]).toEqual(['done', 12]);
  });

  test('a membership entry has no effect until the previous change is settled', () => {
    const first = genesis(colocated(['A', 'B', 'C']));
    const changeOf = (version: number, before: Membership): Membership => ({
      newest: { ...before.newest, version, era: version },
      before: before.newest,
      settled: before.settled,
    });
    const one = changeOf(1, first);
    const two = membersEntry(1, '1.A', changeOf(2, one));
    expect(membershipAfter(membersEntry(1, '1.A', one), undefined)).toEqual(one);
    expect(membershipAfter(two, one)).toBeUndefined();
    const settled = membershipAfter(settledEntry(1, '1.A', { era: 1, floor: 5 }), one);
    expect(settled?.settled).toEqual({ era: 1, floor: 5 });
    expect(membershipAfter(two, settled)).toBeDefined();
  });
});
