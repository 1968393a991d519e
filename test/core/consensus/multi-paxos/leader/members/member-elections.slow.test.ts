import { colocated, grid, topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { type Ballot, formatBallot } from '../../../../../../packages/core/src/consensus/ballot.js';
import type { LogProtocol } from '../../../../../../packages/core/src/consensus/multi-paxos/log-protocol-interface.js';
import { EntryType } from '../../../../../../packages/core/src/replication/log/entry.js';
import { fastPaxosLog } from '../../../../../simulator/src/fixed-limit-fast-paxos.js';
import { lastEra, repeatUntil } from '../../../membership-helpers.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

const ELECTION = ['probe', 'probed', 'synod:nodeInfoRequest', 'synod:nodeInfoResponse'];

describe('a candidate whose era ends during its phase 1', () => {
  test.each<[string, LogProtocol | undefined]>([
    ['Multi-Paxos', undefined],
    ['Fast Paxos', fastPaxosLog()],
  ])('does not become the leader, in particular not with the quorums of a later era (%s)', (_, protocol) => {
    const t = new ScriptedCluster({ topology: colocated([...'ABCDEFG']), newcomers: [], invariants: [], ...(protocol && { protocol }) });
    t.deliverAll().elect('A').runFor(300);
    t.submit('A', 'begun');
    t.submit('B', 'begun at B');
    t.runFor(1500);
    // D has lost several elections, so its timeout is long. Four of seven acceptors promise its last ballot, but the reply of E is late.
    for (let i = 0; i < 6; i++) {
      t.wait(600).lose('*→*').trigger('D', 'leader', { kind: 'electionTimer' });
      t.deliverPending('D→*', ...ELECTION).deliverPending('*→D', ...ELECTION);
      if (i < 5) t.lose('*→*');
    }
    t.deliverPending('D→B,C,E', 'prepare').deliverPending('B,C→D', 'promise');
    const late = t.hold('E→D', 'promise');
    expect(late).toHaveLength(1);
    // A leads again with E, F and G, and removes D, and then these three. B and C answer liveness checks, and receive nothing else.
    t.wait(500).lose('*→*').elect('A', 'E', 'F', 'G');
    const run = (ms: number): void => {
      for (let i = 0; i < ms; i += 5) {
        t.wait(5).deliverAll('A', 'E', 'F', 'G');
        t.deliverPending('A→B,C', 'synod:nodeInfoRequest').deliverPending('B,C→A', 'synod:nodeInfoResponse').lose('*→*');
      }
    };
    run(100);
    const first = t.changeMembers('A', { remove: ['D'] });
    repeatUntil(
      () => t.outcome(first) !== undefined,
      () => run(50),
    );
    t.changeMembers('A', { remove: ['E', 'F', 'G'] });
    repeatUntil(
      () => t.gauges('A', 'proposer').members?.toString() === 'A,B,C',
      () => run(5),
    );
    const x = t.submit('A', 'x');
    repeatUntil(
      () => t.outcome(x) !== undefined,
      () => run(5),
    );
    expect(t.outcome(x)).toEqual(expect.any(Number));
    // A sends the members to D, and then the late promise arrives.
    t.trigger('D', 'learner', { kind: 'synod:progressReportTimer' })
      .deliverPending('D→A', 'synod:progressReport')
      .deliverPending('A→D', 'members')
      .release(late);
    expect(t.leads('D')).toBe(false);
    t.submit('B', 'y');
    t.runFor(1000, 'B', 'C', 'D').runFor(10_000);
    expect(t.applied('A')).toContain('x');
    expect(t.applied('B')).toEqual(t.applied('A'));
  });
});

describe('a node that used ballots in an era that it has since forgotten', () => {
  const ALL = ['*'];
  const rows = (...names: string[]) => grid(names.map((row) => [...row]));
  const ballotsOfL = (t: ScriptedCluster): readonly string[] =>
    t.traced
      .filter(({ node, event }) => node === 'L' && event === 'stand')
      .map((e) => formatBallot((e as unknown as { ballot: Ballot }).ballot));

  /** Returns four acceptors in era 1, where the rows AB and CD are the phase-2 quorums, and a node L that may lead but not vote. */
  const square = (): ScriptedCluster => {
    const t = new ScriptedCluster({
      topology: topology({ A: ALL, B: ALL, C: ALL, D: ALL, L: ['proposer', 'leader', 'learner'] }),
      newcomers: [],
      invariants: [],
      options: { snapshot: { slots: 2, bytes: 64 * 1024 * 1024 } },
    }).deliverAll();
    t.elect('A').runFor(300);
    for (const node of 'ALD') t.submit(node, `begun at ${node}`);
    t.runFor(1500);
    const first = t.changeMembers('A', { quorums: rows('AB', 'CD') });
    t.runFor(5000);
    expect(t.outcome(first)).toBe('done');
    t.submit('A', 'more');
    return t.runFor(5000);
  };

  /** Starts the next era, with rows BA and DC, and leaves it unsettled. L leads with the promises of A and C; only C votes for its proposal. */
  const leadNextEra = (t: ScriptedCluster) => {
    t.mute('*→*', 'synod:progressReport').changeMembers('A', { quorums: rows('BA', 'DC') });
    repeatUntil(
      () => lastEra(t, 'A', 'lead') === 2,
      () => t.runFor(5),
    );
    t.runFor(500);
    t.wait(500).lose('*→*').trigger('L', 'leader', { kind: 'electionTimer' });
    t.deliverPending('L→*', 'probe', 'members')
      .deliverPending('*→L', 'probed')
      .deliverPending('L→A,C', 'prepare')
      .deliverPending('A,C→L', 'promise');
    expect(t.leads('L')).toBe(true);
    t.submit('L', 'x');
    const late = t.deliverPending('L→C', 'accept').hold('C→L', 'accepted');
    t.lose('*→*').crash('L').wait(500).lose('*→*');
    return late;
  };

  test.each([
    ['along with their replies', ['probed', 'members']],
    ['later', ['probed']],
  ])('reuses none of them, even from an old copy of its data: acceptors report the era %s', (_, answers) => {
    const t = square();
    const old = t.disk('L').copy();
    const late = leadNextEra(t);
    t.restoreDisk('L', old);
    // All four acceptors reply to the first probe. After that, A and C are partitioned.
    for (const others of ['A,B,C,D', 'B,D']) {
      t.wait(600).lose('*→*').trigger('L', 'leader', { kind: 'electionTimer' });
      t.deliverPending(`L→${others}`, 'probe', 'members')
        .deliverPending('*→L', ...answers)
        .lose('*→L', 'members');
      t.deliverPending('L→B,D', 'prepare').deliverPending('B,D→L', 'nack', 'members', 'promise');
      if (others === 'B,D') break;
      t.lose('*→*').trigger('L', 'learner', { kind: 'synod:progressReportTimer' });
      for (let i = 0; i < 20; i++)
        t.wait(10).deliverPending('L→B,D', 'synod:catchUpRequest').deliverPending('B,D→L', 'synod:catchUpResponse');
    }
    t.submit('D', 'y');
    for (let i = 0; i < 80; i++) t.wait(5).deliverAll('D', 'L');
    t.release(late).deliverAll('D', 'L');
    expect(new Set(ballotsOfL(t)).size).toBe(ballotsOfL(t).length);
    // L still makes progress eventually.
    t.runFor(20_000);
    expect(t.applied('L')).toEqual(t.applied('A'));
  });

  test('does not campaign with the quorums of the previous era', () => {
    const t = square();
    // L learns of the next era from acceptors, and not from the log.
    t.mute('*→L', 'decided', 'synod:catchUpResponse', 'snapshotOffer');
    leadNextEra(t);
    const before = ballotsOfL(t).length;
    t.mute('*→L', 'members').start('L');
    for (let i = 0; i < 3; i++) t.wait(600).lose('*→*').elect('L');
    expect(ballotsOfL(t)).toHaveLength(before);
    t.heal().runFor(20_000);
    expect(t.applied('L')).toEqual(t.applied('A'));
  });

  test('does not campaign with the previous quorums even if no acceptor has promised its ballots', () => {
    const t = new ScriptedCluster({
      topology: topology({ A: ALL, B: ALL, C: ALL, L: ['proposer', 'leader', 'learner'] }),
      newcomers: ['D'],
      invariants: [],
    });
    t.deliverAll().elect('L').runFor(300);
    t.submit('L', 'begun');
    t.runFor(1500);
    // The Prepare messages of L for the next era are lost.
    t.mute('L→*', 'prepare').changeMembers('L', { add: ['D'] });
    repeatUntil(
      () => lastEra(t, 'L', 'stand') === 1,
      () => t.runFor(5),
    );
    const before = ballotsOfL(t).length;
    t.crash('L').heal().mute('*→L', 'members', 'synod:catchUpResponse', 'snapshotOffer').start('L');
    for (let i = 0; i < 3; i++) t.wait(600).lose('*→*').elect('L');
    expect(ballotsOfL(t)).toHaveLength(before);
    t.heal().runFor(20_000);
    expect(t.applied('L')).toEqual(t.applied('A'));
  });
});

test('a candidate that knows the floor of a settled era proposes nothing below it, even if no acceptor reports the floor', () => {
  const t = new ScriptedCluster({ topology: colocated([...'ABC']), newcomers: [...'DEF'], invariants: [] })
    .deliverAll()
    .elect('A')
    .runFor(300);
  for (const node of 'ABC') t.submit(node, `begun at ${node}`);
  t.runFor(1500);
  const added = t.changeMembers('A', { add: ['F'], roles: { F: ['proposer', 'leader', 'learner'] } });
  t.runFor(4000);
  expect(t.outcome(added)).toBe('done');
  // Their sessions are in use.
  for (const node of 'AC') t.submit(node, `again at ${node}`);
  t.runFor(100);
  // C leads, and only C votes for its proposals.
  t.wait(500).lose('*→*').elect('C', 'B').lose('*→*');
  expect(t.leads('C')).toBe(true);
  for (let i = 0; i < 12; i++) {
    t.submit('C', `x${i}`, 1000);
    t.wait(1).lose('*→*');
  }
  // A leads again, with B, and has y chosen; then D and E join. C learns the new members, and F receives nothing.
  t.wait(1500).lose('*→*').elect('A', 'B');
  expect(t.leads('A')).toBe(true);
  const run = (ms: number): void => {
    for (let i = 0; i < ms; i += 5) {
      t.wait(5).deliverAll('A', 'B', 'D', 'E');
      t.deliverPending('A→C', 'members').deliverPending('C→*', 'enrol').deliverPending('*→C', 'enrolled').lose('*→*');
    }
  };
  run(200);
  const y = t.submit('A', 'y');
  run(100);
  expect(t.outcome(y)).toEqual(expect.any(Number));
  t.changeMembers('A', { add: ['D', 'E'] });
  repeatUntil(
    () => lastEra(t, 'D', 'vote') === 1,
    () => run(5),
  );
  // Only A and B vote for the entry that settles the era.
  t.mute('A→D,E', 'accept');
  const settles = (e: object): boolean =>
    ((e as { entries?: { type: number }[] }).entries ?? []).some(({ type }) => type === EntryType.Settled);
  for (let i = 0; i < 1000 && !t.traced.some((e) => e.node === 'B' && e.event === 'vote' && settles(e)); i++) run(5);
  t.crash('A').heal().lose('*→*');
  // F gets the members from B, and then leads with C, D and E. Its membership messages to them are lost.
  t.wait(1000)
    .lose('*→*')
    .trigger('F', 'leader', { kind: 'electionTimer' })
    .deliverPending('F→B', 'probe')
    .deliverPending('B→F', 'members');
  t.crash('B').mute('F→*', 'members').wait(500).lose('*→*').trigger('F', 'leader', { kind: 'electionTimer' });
  t.deliverPending('F→C,D,E', 'probe')
    .deliverPending('C,D,E→F', 'probed')
    .deliverPending('F→C,D,E', 'prepare')
    .deliverPending('*→F', 'promise');
  expect(t.leads('F')).toBe(true);
  t.runFor(5000, 'C', 'D', 'E', 'F');
  expect(t.applied('D')).toContain('y');
  expect(t.applied('F')).toEqual(t.applied('D'));
});
