import { topology } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { MajorityPoll } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/apply-errors/majority-poll.js';
import { HealthContext } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-context.js';
import { settingsFor } from '../../../../../support/legacy-format.js';
import { membershipViewOf } from '../../../fixtures.js';
import { RoleBench } from '../../../role-bench.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';
import { replicaOf } from '../log-fixtures.js';

const ALL = ['A', 'B', 'C'];

/** Makes the state machine, which has no undo log, throw at "bad" on the given nodes only. */
const throwing = (t: ScriptedCluster, ...nodes: string[]): ScriptedCluster => {
  for (const node of ALL) t.failingCommands[node] = nodes.includes(node) ? ['bad'] : [];
  return t;
};

const throwingOn = (...nodes: string[]): ScriptedCluster => throwing(ScriptedCluster.withLeader('A'), ...nodes);
const listed = (t: ScriptedCluster, ...nodes: string[]): readonly string[] => nodes.map((node) => t.applied(node).slice(1).join(' '));
const healthOf = (t: ScriptedCluster, node: string): unknown => t.gauges(node, 'learner').health;

const restartAll = (t: ScriptedCluster, ...stillThrowing: string[]): void => {
  for (const node of ALL) t.crash(node);
  throwing(t.heal(), ...stillThrowing);
  for (const node of ALL) t.start(node);
};

describe('a batch that throws on a majority', () => {
  test('has no effect, its caller receives the error, and the verdict governs a replay with a fixed program', () => {
    const t = throwingOn(...ALL);
    const [x, bad, y] = ['x', 'bad', 'y'].map((command) => t.submit('A', command)) as [number, number, number];
    t.runFor(500);
    expect([t.outcome(x), t.outcome(y)]).toEqual([2, 3]);
    expect(t.outcomeOf(bad)).toMatchObject({ code: 'COMMAND_THREW', cause: { message: expect.stringContaining('bad') } });
    restartAll(t);
    expect(listed(t.runFor(3000), ...ALL)).toEqual(['x y', 'x y', 'x y']);
  });

  test('is skipped without an operator if all nodes are killed before the verdict', () => {
    const t = throwingOn(...ALL);
    t.mute('*→*', 'synod:throwReport', 'synod:skipThrowingCommandsRequest').submit('A', 'bad');
    expect(healthOf(t.runFor(200), 'A')).toMatchObject({ state: 'checking', cause: 'threw' });
    restartAll(t, ...ALL);
    t.runFor(5000).submit('A', 'y');
    expect(listed(t.runFor(2000), ...ALL)).toEqual(['y', 'y', 'y']);
  });

  test.each([
    ['the commands on which a majority agrees', [[1], [1]], [1]],
    ['the whole batch if the replicas throw at different commands', [[1], [2]], [0, 1, 2]],
  ])('loses %s', (_, [atB = [], atC = []], skipped) => {
    const t = new RoleBench('learner');
    const healthContext = new HealthContext(t.context, t.effects, membershipViewOf(), 300, replicaOf(), () => false);
    const batch = {
      cause: 'threw',
      slot: 2,
      reason: '',
      where: '',
      size: 3,
      threw: [{ command: 0, cause: 'overflow' }],
    } as const;
    const poll = new MajorityPoll(healthContext, batch, false);
    poll.send();
    poll.onThrowReport({ kind: 'synod:throwReport', slot: 2, commands: atB, found: false }, 'b');
    expect(t.take('synod:skipThrowingCommandsRequest')).toEqual([]);
    poll.onThrowReport({ kind: 'synod:throwReport', slot: 2, commands: atC, found: false }, 'c');
    expect(t.take('synod:skipThrowingCommandsRequest')[0]).toMatchObject({ slot: 2, commands: skipped });
  });

  test('is skipped where learners are not acceptors', () => {
    const placed = topology({ A: ['proposer', 'leader', 'acceptor'], B: ['learner'], C: ['learner'] });
    const t = throwing(ScriptedCluster.withLeader('A', ['A'], { topology: placed }), ...ALL);
    const bad = t.submit('A', 'bad');
    expect(t.runFor(2000).outcomeOf(bad)).toMatchObject({ code: 'COMMAND_THREW' });
  });

  test('stops a replica that executed it unnoticed, which skips it after a restart', () => {
    const t = throwingOn('A', 'B').mute('C→A,B', 'synod:peerExecutedBatch');
    t.submit('A', 'bad');
    expect(() => t.runFor(2000)).toThrow(expect.objectContaining({ code: 'EXECUTED_ALONE' }));
    t.crash('C').start('C').submit('A', 'y');
    expect(listed(t.runFor(2000), ...ALL)).toEqual(['y', 'y', 'y']);
  });

  test('is not skipped if a replica has executed it before a restart', () => {
    const t = throwingOn();
    t.submit('A', 'bad');
    restartAll(t.runFor(1000), ...ALL);
    expect(() => t.runFor(5000)).toThrow(expect.objectContaining({ code: 'APPLY_FAILED' }));
    restartAll(t);
    expect(listed(t.runFor(3000), ...ALL)).toEqual(['bad', 'bad', 'bad']);
  });
});

test.each([9, 10])('in format %i, a node that is down delays only the first batch that throws', (format) => {
  const t = throwing(ScriptedCluster.withLeader('A', ['A'], { options: settingsFor(format) }), ...ALL).crash('C');
  t.submit('A', 'bad');
  t.runFor(1000, 'A', 'B');
  for (let i = 0; i < 10; i++) {
    const bad = t.submit('A', 'bad');
    expect(t.runFor(50, 'A', 'B').outcomeOf(bad)).toMatchObject({ code: 'COMMAND_THREW' });
  }
});

test('a batch that throws is skipped only once its own node is back, and throws too', () => {
  const t = throwingOn(...ALL).mute('C→A,B', 'synod:throwReport');
  t.submit('C', 'bad');
  expect(healthOf(t.runFor(100).crash('C'), 'A')).toMatchObject({ state: 'checking', cause: 'threw' });
  t.submit('A', 'y');
  expect(listed(t.runFor(3000, 'A', 'B'), 'A', 'B')).toEqual(['', '']);
  expect(listed(t.heal().start('C').runFor(1500), ...ALL)).toEqual(['y', 'y', 'y']);
});

describe('a batch that one replica has executed', () => {
  test.each([[['A']], [['C']], [['A', 'B']], [['B', 'C']]])('stands, and %j copy its effect', (nodes) => {
    const t = throwingOn(...nodes);
    const bad = t.submit('A', 'bad');
    t.runFor(3000).submit('A', 'y');
    t.runFor(2000);
    expect([t.outcome(bad), ...listed(t, ...ALL)]).toEqual([2, 'bad y', 'bad y', 'bad y']);
    expect(ALL.map((node) => healthOf(t, node))).toEqual(ALL.map(() => ({ state: 'serving' })));
  });

  test('stands while the third node is down', () => {
    const t = throwingOn('A').crash('C');
    const bad = t.submit('A', 'bad');
    expect([t.runFor(3000, 'A', 'B').outcome(bad), ...listed(t, 'A', 'B')]).toEqual([2, 'bad', 'bad']);
  });

  test.each([
    ['then stays silent', false],
    ['has missed an earlier poll', true],
  ])('stands if that replica has answered its own caller, and %s', (_, hasMissedPoll) => {
    const t = throwingOn('A', 'B').mute('C→A,B', 'synod:peerExecutedBatch', 'synod:throwReport');
    if (hasMissedPoll) {
      Object.assign(t.failingCommands, { A: ['bad', 'worse'], B: ['bad', 'worse'], C: ['worse'] });
      t.submit('A', 'worse');
      t.runFor(1000);
    }
    const bad = t.submit('C', 'bad');
    expect(t.runFor(hasMissedPoll ? 100 : 20_000).outcome(bad)).toBe(2);
    expect(listed(t.heal().runFor(5000), ...ALL)).toEqual(['bad', 'bad', 'bad']);
  });

  test('stands if a request to skip it arrives after the verdict, also for a replica that starts from a snapshot', () => {
    const t = throwingOn('C');
    const slot = t.gauges('A', 'learner').applied as number;
    t.submit('A', 'bad');
    t.runFor(2000)
      .restart('C')
      .send('B→A', 'learner', 'leader', { kind: 'synod:writeSkipMark', slot, commands: [0] } as Message);
    t.runFor(1000).submit('A', 'y');
    expect(listed(t.runFor(1000), ...ALL)).toEqual(['bad y', 'bad y', 'bad y']);
  });

  /** Lets the log uphold a batch that only A has executed, while B and C get no snapshot. */
  const upheld = (): ScriptedCluster => {
    const t = throwingOn('B', 'C').mute('*→*', 'snapshotFragment');
    t.submit('A', 'bad');
    expect(healthOf(t.runFor(2000), 'B')).toMatchObject({ state: 'repairing', cause: 'threw' });
    return t;
  };

  test('stops a node if it later throws everywhere, and stands once one node executes it again', () => {
    const t = upheld();
    restartAll(t, ...ALL);
    const message = expect.stringContaining('throws on every replica');
    expect(() => t.runFor(15_000)).toThrow(expect.objectContaining({ code: 'APPLY_FAILED', message }));
    restartAll(t, 'A', 'B');
    expect(listed(t.runFor(5000), ...ALL)).toEqual(['bad', 'bad', 'bad']);
  });

  test('stops no node while the replica that executed it is down', () => {
    const t = upheld().crash('A').heal().runFor(15_000, 'B', 'C');
    expect(listed(t.start('A').runFor(5000), ...ALL)).toEqual(['bad', 'bad', 'bad']);
  });

  test('stops a replica that needs a copy for the third time', () => {
    const t = throwingOn('C');
    const submit = (): unknown => [t.submit('A', 'bad'), t.runFor(2000)];
    submit();
    submit();
    expect(submit).toThrow(expect.objectContaining({ code: 'THREW_ALONE' }));
  });
});

test('a replica that throws and reaches no other waits, and does not reply', () => {
  const t = throwingOn('A').mute('*→*', 'synod:throwReport', 'synod:peerExecutedBatch');
  const bad = t.submit('A', 'bad');
  t.runFor(3000);
  expect([t.outcomeOf(bad), healthOf(t, 'A'), healthOf(t, 'B')]).toMatchObject([undefined, { state: 'checking' }, { state: 'serving' }]);
  expect(t.heal().runFor(1500).outcome(bad)).toBe(2);
});
