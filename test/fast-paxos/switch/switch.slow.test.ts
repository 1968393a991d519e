import { counts, type GroupStatus, group, majority, multiPaxos, type Quorums, quorums, register, replicated, topology } from '@synod/core';
import { election, replicatedLog } from '@synod/core/multi-paxos';
import { fastCounts, fastMajority, twoThirds } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import type { RecoveredRole } from '../../../packages/core/src/actor/actor.js';
import { recoverAcceptor } from '../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { fastQuorumsOf } from '../../../packages/fast-paxos/src/quorums.js';
import { switchLines } from '../../../packages/operator/src/diagnosis/protocol-switch.js';
import { fastPaxos, fastPaxosLog } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { findingsIn, viewIn } from '../../support/findings.js';
import { CLASSIC, FAST, home, type Program, programOf, RollingCluster, switching } from './rolling-cluster.js';

const switched = (nodes = 'abc', program = FAST, rule = 'fastMajority'): RollingCluster =>
  new RollingCluster(nodes, CLASSIC).write('a').roll(nodes, program).untilActive(rule);

const TWO_OF_THREE = { phase1: 2, phase2: 2 };

describe('the switch', () => {
  test('goes to Fast Paxos, to custom quorums and back, while clients with either program write', () => {
    const cluster = new RollingCluster('abc', CLASSIC).deploy('old', CLASSIC).deploy('new', FAST);
    expect(
      Object.entries(cluster.status()).filter(([name, value]) => /^active|rollback|FastVotes/.test(name) && value !== undefined),
    ).toEqual([]);
    const writeAtClients = () => cluster.write('old').write('new');
    writeAtClients().roll('abc', FAST).untilActive('fastMajority').run(3000);
    expect(cluster.status()).toMatchObject({ activeProtocol: 'fastPaxos', fast: true, rollback: { rolls: 1, quorums: 'majority' } });
    writeAtClients().write('b');
    expect(cluster.status('c').holdsFastVotes).toBe(true);
    expect([cluster.notReady('old'), ...cluster.findings()]).toEqual([undefined]);
    cluster.roll('abc', switching(home('ab'))).untilActive('fastSets');
    writeAtClients().roll('abc', CLASSIC);
    writeAtClients().run(500).expectAllWrites();
    for (const id of 'abc')
      expect(cluster.status(id)).toMatchObject({ activeProtocol: 'multiPaxos', holdsFastVotes: false, membersVersion: 3 });
  });

  test('waits for a member that was skipped, and opens no fast path meanwhile', () => {
    const cluster = new RollingCluster('abc', CLASSIC).roll('ab', FAST).run(3000);
    for (const leader of 'ca') {
      cluster.lead(leader);
      expect(cluster.run(3000).write('a').write('b').findings()).toMatchObject([{ code: 'SWITCH_WAITS', weight: 'note', nodes: ['c'] }]);
    }
    expect(cluster.status('a')).toMatchObject({
      activeProtocol: 'multiPaxos',
      wantedQuorums: 'fastMajority',
      switchWaitsFor: ['c'],
      fast: false,
      fastClosedReason: 'the group runs as Multi-Paxos',
      holdsFastVotes: false,
      membersVersion: 0,
    });
    cluster.roll('c', FAST).untilActive('fastMajority').expectAllWrites();
  });

  test('waits for a member that asks for other quorums', () => {
    const cluster = switched().roll('ab', switching(twoThirds)).run(4000);
    expect(cluster.status()).toMatchObject({ activeQuorums: 'fastMajority', membersVersion: 1 });
    expect(cluster.findings()).toMatchObject([{ code: 'SWITCH_WAITS' }]);
  });

  test('never writes quorums that are unsafe, and reports why', () => {
    const cluster = new RollingCluster('abc', switching(fastCounts({ fast: 2 }))).write('a');
    expect(cluster.status()).toMatchObject({
      wantedQuorums: 'invalid',
      switchProblem: expect.stringContaining('fastCounts'),
      membersVersion: 0,
    });
    expect(cluster.findings()).toMatchObject([{ code: 'SWITCH_BLOCKED', weight: 'may soon' }]);
  });

  test('treats the initial rule of Multi-Paxos as classic, even if it has fast quorums', () => {
    const first = programOf(multiPaxos(), quorums(fastMajority));
    const program = switching(undefined, { initialQuorums: fastMajority });
    const cluster = new RollingCluster('abc', first).roll('ab', program);
    cluster.lead('a');
    expect(cluster.run(3000).write('b').status()).toMatchObject({ fast: false, holdsFastVotes: false });
    cluster.roll('c', program).untilActive('fastMajority').roll('abc', first).expectAllWrites();
  });

  test('evaluates a custom rule again when the members change, also to remove a dead member in the middle of a roll', () => {
    const program = switching(home('ab'));
    const cluster = new RollingCluster('abc', program).untilActive('fastSets').deploy('d', program, { joins: true });
    expect(cluster.change({ add: ['d'] })).not.toBeInstanceOf(Error);
    cluster.roll('abd', FAST).crash('c');
    expect(cluster.change({ remove: ['c'] })).not.toBeInstanceOf(Error);
    cluster.untilActive('fastMajority').write('d').expectAllWrites();
  });

  test('takes a group that started as Fast Paxos to Multi-Paxos and back', () => {
    const plain = programOf(fastPaxos());
    const cluster = new RollingCluster('abc', plain).write('b').roll('abc', switching(majority, { startedAs: 'fastPaxos' }));
    expect(cluster.untilActive('majority').status()).toMatchObject({
      activeProtocol: 'multiPaxos',
      rollback: { quorums: 'fastMajority' },
    });
    cluster.roll('abc', plain).run(3000).expectAllWrites();
    expect(cluster.status()).toMatchObject({ activeProtocol: 'fastPaxos', fast: true });
  });

  test('works with a witness and a member that does not vote, and either starts the rollback', () => {
    const roles = topology({ a: ['*'], b: ['*'], c: ['acceptor'], d: ['proposer', 'learner'] });
    const cluster = new RollingCluster('abcd', FAST, { topology: roles });
    for (const id of 'cd') {
      cluster.runUntil(() => cluster.status('a').activeProtocol === 'fastPaxos').write('d');
      cluster.deploy(id, CLASSIC).runUntil(() => cluster.status('a').activeProtocol === 'multiPaxos', 10_000);
      cluster.untilReady(id).deploy(id, FAST);
    }
    expect(cluster.read('d')).toHaveLength(2);
  });
});

test('synod status shows the active protocol, the fast votes, the awaited members and the rollback', () => {
  const cluster = new RollingCluster('abc', switching(twoThirds)).untilActive('twoThirds').run(3000).write('a').write('a');
  expect(switchLines(viewIn(cluster.roll('a', FAST).run(3000)).groups)).toEqual([
    expect.stringMatching(
      /^list: runs Fast Paxos with the quorums twoThirds; fast votes on a, b and c; a switch waits for b and c; the rollback takes two rolls: first quorums\(majority\)/,
    ),
  ]);
  cluster.roll('abc', switching(majority)).untilActive('majority').run(100);
  expect(switchLines(viewIn(cluster).groups)).toEqual(['list: runs Multi-Paxos with the quorums majority; no fast vote on a, b and c']);
});

test('a register follows a switch, but one that is added later has fixed members', () => {
  const [early, late] = [group('early', register<string>()), group('late', register<string>())];
  const cluster = new RollingCluster('abc', CLASSIC, {}, true);
  for (const parts of [[early], [early, late]]) {
    for (const id of 'abc') cluster.deploy(id, FAST, { parts });
    cluster.untilActive('fastMajority').run(2000);
  }
  expect(cluster.change({ remove: ['c'] })).toMatchObject({
    code: 'FIXED_MEMBERS',
    group: 'late',
    message: expect.stringContaining('a switch of the protocol'),
  });
});

describe('a register without membersOf beside several logs', () => {
  const jobs = replicated({ name: 'jobs', initial: { count: 0 }, commands: { add: (value) => ++value.count } });
  const deployAll = (cluster: RollingCluster, program: Program, options: { membersOf?: string } = {}): RollingCluster => {
    for (const id of 'abc') cluster.deploy(id, program, { parts: [jobs, group('flags', register<string>(options))] });
    return cluster.run(3000);
  };

  test('makes the first switch wait until it has that option, so that the members can still change', () => {
    const cluster = deployAll(new RollingCluster('abc', CLASSIC, {}, true), FAST).write('a');
    const advice = expect.stringMatching(/members of flags.*membersOf/);
    expect(cluster.status()).toMatchObject({ activeProtocol: 'multiPaxos', membersVersion: 0, switchProblem: advice });
    expect(cluster.findings()).toMatchObject([{ code: 'SWITCH_BLOCKED', text: advice }]);
    expect(cluster.log).toContainEqual(advice);
    deployAll(cluster, FAST, { membersOf: 'list' }).untilActive('fastMajority');
    expect(cluster.change({ remove: ['c'] })).not.toBeInstanceOf(Error);
  });

  test('does not keep a group that has switched from changing its quorums or rolling back', () => {
    const cluster = new RollingCluster('abc', FAST, {}, true).untilActive('fastMajority').write('a');
    deployAll(cluster, switching(home('ab')))
      .untilActive('fastSets')
      .roll('abc', CLASSIC)
      .untilActive('majority')
      .expectAllWrites();
  });
});

describe('the quorums of an operator', () => {
  test('are restored by a rollback, across several switches', () => {
    const cluster = new RollingCluster('abc', CLASSIC);
    cluster.change({ quorums: counts(TWO_OF_THREE) });
    cluster.roll('abc', FAST).untilActive('fastMajority');
    cluster.roll('abc', switching(home('bc'))).untilActive('fastSets');
    expect(cluster.status().rollback).toEqual({ rolls: 1, quorums: 'counts', needs: [] });
    cluster.roll('abc', CLASSIC).untilActive('counts').expectAllWrites();
  });

  test('give way to the default, with a warning, if they no longer fit the members', () => {
    const cluster = new RollingCluster('abc', CLASSIC);
    cluster.change({ quorums: counts(TWO_OF_THREE) });
    cluster
      .roll('abc', FAST)
      .untilActive('fastMajority')
      .deploy('d', FAST, { joins: true })
      .change({ add: ['d'] });
    expect(cluster.run(500).status().rollback?.quorums).toBe('majority');
    cluster.roll('abcd', CLASSIC).untilActive('majority');
    expect(cluster.log.filter((line) => line.includes('no longer fit the members'))).toHaveLength(1);
  });

  test('are refused if the program would overwrite them', () => {
    const cluster = switched('abc', switching(fastMajority));
    for (const rule of [majority, twoThirds] as Quorums[])
      expect(cluster.change({ quorums: rule })).toMatchObject({ code: 'CHANGE_REFUSED' });
    expect(cluster.status().membersVersion).toBe(1);
  });

  test('are accepted with the removal of a member that a switch waits for', () => {
    const cluster = new RollingCluster('abcd', CLASSIC);
    cluster.change({ quorums: counts({ phase1: 2, phase2: 3 }) });
    cluster.roll('abc', FAST).crash('d');
    expect(cluster.change({ remove: ['d'], quorums: counts(TWO_OF_THREE) })).not.toBeInstanceOf(Error);
    expect(cluster.untilActive('fastMajority').status().rollback?.quorums).toBe('counts');
  });

  test('stay under a program without a rule, and do not keep the rollback from starting', () => {
    const cluster = switched().deploy('d', FAST, { joins: true });
    expect(cluster.change({ add: ['d'], quorums: twoThirds })).not.toBeInstanceOf(Error);
    cluster.run(4000).untilActive('twoThirds').roll('abcd', CLASSIC).untilActive('majority').expectAllWrites();
  });
});

describe('the rollback', () => {
  const rollbackFindingsIn = (cluster: RollingCluster) => findingsIn(cluster).filter(({ code }) => code.startsWith('ROLLBACK'));

  test('logs only that the group switches back, although the first node receives messages of Fast Paxos', () => {
    const cluster = switched('abc', switching(home('ab')), 'fastSets')
      .lead('a')
      .run(3000)
      .write('b');
    cluster.deploy('c', CLASSIC);
    for (let i = 0; i < 20; i++) cluster.write('b');
    cluster.untilReady('c').roll('ab', CLASSIC).expectAllWrites();
    expect(cluster.log).toEqual([expect.stringContaining('so the group switches back')]);
  });

  test('still takes two rolls in an outage if it does so with all members up', () => {
    const program = programOf(
      fastPaxos({ startedAs: 'multiPaxos' }),
      election(() => ['b']),
    );
    const cluster = new RollingCluster('abc', program).untilActive('fastMajority').crash('c').run(6000);
    expect(rollbackFindingsIn(cluster)).toMatchObject([
      { code: 'ROLLBACK_WAITS', nodes: ['c'] },
      { code: 'ROLLBACK_TWO_ROLLS', nodes: ['b'] },
    ]);
  });

  test.each<[string, string, Quorums | undefined, string[], ...ReturnType<typeof election>[]]>([
    ['one voter', 'a', undefined, ['a']],
    ['two voters', 'ab', undefined, ['a', 'b']],
    ['twoThirds of three', 'abc', twoThirds, ['a', 'b', 'c']],
    ['a single listed leader', 'abc', undefined, ['b'], election(() => ['b'])],
  ])('takes two rolls with %s, as the status and the error say', (_, nodes, rule = fastMajority, needs, ...parts) => {
    const withRule = (each: Quorums) => programOf(fastPaxos({ startedAs: 'multiPaxos' }), quorums(each), ...parts);
    const classic = programOf(multiPaxos(), ...parts);
    const cluster = new RollingCluster(nodes, withRule(rule)).untilActive(rule === twoThirds ? 'twoThirds' : 'fastMajority').write('a');
    expect(cluster.status().rollback).toEqual({ rolls: 2, quorums: 'majority', needs });
    expect(cluster.findings()).toMatchObject([{ code: 'ROLLBACK_TWO_ROLLS', advice: expect.stringContaining('first quorums(majority)') }]);

    const [needed] = needs as [string];
    expect(cluster.deploy(needed, classic).run(5000).status(needed).obstacle).toContain('two rolls: first add quorums(majority)');
    expect(cluster.findings()[0]).toMatchObject({ weight: 'nothing commits', step: 'RESTORE_STARTED_AS' });
    cluster.deploy(needed, withRule(rule)).untilReady(needed);
    cluster.roll(nodes, withRule(majority)).untilActive('majority').roll(nodes, classic).expectAllWrites();
  });

  test('waits while the responding voters are no quorum of the earlier rule', () => {
    const initialQuorums = counts({ phase1: 5, phase2: 1 });
    const cluster = new RollingCluster('abcde', switching(undefined, { initialQuorums })).untilActive('fastMajority').run(1000);
    expect(cluster.status().rollback).toEqual({ rolls: 1, quorums: 'counts', needs: [] });
    cluster.lead('a').crash('e').run(6000);
    expect(cluster.status().rollback).toEqual({ rolls: 2, quorums: 'counts', needs: [...'abcde'], outage: { missing: ['e'], needs: [] } });
  });

  test('waits while one of three is down, but does not wait for one of five', () => {
    const three = switched();
    const down = three.follower();
    expect(three.crash(down).run(6000).status().rollback).toMatchObject({ rolls: 2, outage: { missing: [down], needs: [] } });
    expect(rollbackFindingsIn(three)).toMatchObject([{ code: 'ROLLBACK_WAITS', advice: expect.stringContaining(`start ${down} first`) }]);
    expect(switchLines(viewIn(three).groups)).toEqual([expect.stringMatching(`; for a rollback, start ${down} first$`)]);
    const five = new RollingCluster('abcde', FAST).untilActive('fastMajority').run(3000).write('a').write('e').crash('e').run(6000);
    expect(five.status().rollback?.rolls).toBe(1);
    five.roll('abcd', CLASSIC).deploy('e', CLASSIC).untilReady('e').run(500).expectAllWrites();
    expect(five.status('e').holdsFastVotes).toBe(false);
  });

  test('starts if the leader is rolled back between the choice of a switch and its first ballot', () => {
    const cluster = new RollingCluster('abc', CLASSIC).write('a').roll('ab', FAST).lead('a').deploy('c', FAST);
    cluster.runUntil(() => cluster.status('a').membersVersion === 1, 10_000, 1).deploy('a', CLASSIC);
    cluster.runUntil(() => cluster.status('a').membersVersion === 2, 10_000, 50).untilReady('a');
    expect(cluster.log.filter((line) => line.includes('so the group switches back'))).toHaveLength(1);
    cluster.write('a').expectAllWrites();
  });

  /** Rolls a follower back, and returns its statuses from the start of the rollback until that is settled. */
  const statusesDuringRollback = (cluster: RollingCluster, id: string) => {
    cluster.deploy(id, CLASSIC).runUntil(() => cluster.status(id).membersVersion === 2, 10_000, 1);
    const statuses: (GroupStatus & { readonly isReady: boolean })[] = [];
    for (cluster.run(1); cluster.status(id).change !== undefined; cluster.run(5))
      statuses.push({ ...cluster.status(id), isReady: cluster.notReady(id) === undefined });
    expect(statuses.length).toBeGreaterThan(5);
    return statuses;
  };

  test('keeps the first node unready until it could lead', () => {
    const cluster = new RollingCluster('abc', FAST).untilActive('fastMajority');
    const id = cluster.follower();
    for (const status of statusesDuringRollback(cluster, id))
      expect(status).toMatchObject({ isReady: false, noVoteDiagnosis: { code: 'UNKNOWN_QUORUMS' } });
    cluster.untilReady(id);
  });

  test('deletes fast votes only once it is settled, and then from the disk', () => {
    const cluster = new RollingCluster('abc', FAST).untilActive('fastMajority').run(3000).write('a').write('a');
    const id = cluster.follower();
    for (const { holdsFastVotes } of statusesDuringRollback(cluster, id)) expect(holdsFastVotes).toBe(true);
    expect(cluster.run(100).status(id).holdsFastVotes).toBe(false);
    const { roles } = cluster.crash(id).dataOf(id);
    const votes = [...recoverAcceptor(roles.get('list/acceptor') as RecoveredRole).log.votes];
    expect(new Set(votes.map(({ ballot }) => ballot.step))).toEqual(new Set([undefined]));
  });
});

test('a variant of Fast Paxos with its own fingerprint keeps its fast votes after a change of the quorums', () => {
  const quorumsOf = (voters: readonly string[], rule?: Quorums) => {
    const system = fastQuorumsOf(voters, rule);
    return { ...system, fingerprint: `variant/1 ${system.fingerprint}` };
  };
  const variant = programOf(replicatedLog({ base: fastPaxosLog(), name: 'variant/1', quorumsOf }));
  const cluster = new RollingCluster('abc', variant).write('a');
  expect(cluster.change({ quorums: twoThirds })).not.toBeInstanceOf(Error);
  expect(cluster.run(3000).write('a').write('b').status().fast).toBe(true);
  cluster.crash(...'abc');
  for (const id of 'abc') cluster.deploy(id, variant);
  cluster.run(3000).expectAllWrites();
});

test.each<[Parameters<typeof fastPaxos>[0], string]>([
  [{ startedAs: 'multipaxos' as never }, 'startedAs is "multipaxos"'],
  [{ initialQuorums: majority }, 'startedAs is undefined'],
  [{ startedAs: 'multiPaxos', initialQuorums: quorums(majority) as never }, 'initialQuorums is an object'],
  [{ startedAs: 'multiPaxos', reads: 'lease' }, 'reads is "lease"'],
  [{ startedAs: 'multiPaxos', reads: 'quorum' }, 'reads is "quorum"'],
  [{ startedAs: 'multiPaxos', fast: { steps: 2 } }, 'fast.steps is 2'],
])('refuses the settings %j', (settings, problem) => {
  expect(() => fastPaxos(settings)).toThrow(expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining(problem) }));
});
