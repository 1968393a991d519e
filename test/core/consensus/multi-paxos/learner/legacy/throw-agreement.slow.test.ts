import { topology } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { endLegacyFormat, settingsFor } from '../../../../../support/legacy-format.js';
import { showDataInMessages } from '../../../../../support/show-data.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

showDataInMessages();

const ALL = ['A', 'B', 'C'];

/** Makes the state machine throw at "bad" on the given nodes only. */
const throwing = (t: ScriptedCluster, ...nodes: string[]): ScriptedCluster => {
  for (const node of ALL) t.failingCommands[node] = nodes.includes(node) ? ['bad'] : [];
  return t;
};

const throwingOn = (...nodes: string[]): ScriptedCluster =>
  throwing(ScriptedCluster.withLeader('A', ['A'], { options: settingsFor(9) }), ...nodes);

const listed = (t: ScriptedCluster, ...nodes: string[]): readonly string[] => nodes.map((node) => t.applied(node).slice(1).join(' '));

describe('in format 9, a command on which the state machine throws', () => {
  test('has no effect on any node, and the caller receives an error', () => {
    const t = throwingOn(...ALL);
    const [x, bad, y] = ['x', 'bad', 'y'].map((command) => t.submit('A', command)) as [number, number, number];
    t.runFor(500);
    expect([t.outcome(x), t.outcomeOf(bad), t.outcome(y)]).toEqual([2, expect.objectContaining({ code: 'COMMAND_THREW' }), 3]);
    expect(listed(t, ...ALL)).toEqual(['x y', 'x y', 'x y']);
  });

  test('has no effect if all nodes are killed before the log records the skip, and then switch the log', () => {
    const t = throwingOn(...ALL);
    t.mute('*→*', 'synod:throwReport', 'synod:skipThrowingCommandsRequest').submit('A', 'bad');
    t.runFor(200);
    for (const node of ALL) t.crash(node);
    t.heal();
    endLegacyFormat();
    for (const node of ALL) t.start(node);
    t.runFor(5000).submit('A', 'y');
    t.runFor(2000);
    expect(t.gauges('A', 'learner').format).toBe(11);
    expect(listed(t, ...ALL)).toEqual(['y', 'y', 'y']);
  });

  test('keeps the effect that a repaired program gave it, when the earlier program is back', () => {
    const t = throwingOn(...ALL);
    const restartAll = (...nodes: string[]): void => {
      for (const node of ALL) t.crash(node);
      throwing(t.heal(), ...nodes);
      for (const node of ALL) t.start(node);
    };
    t.mute('*→*', 'synod:throwReport', 'synod:skipThrowingCommandsRequest').submit('A', 'bad');
    t.runFor(200);
    restartAll();
    t.runFor(5000);
    expect(listed(t, ...ALL)).toEqual(['bad', 'bad', 'bad']);
    restartAll(...ALL);
    expect(() => t.runFor(5000)).toThrow(expect.objectContaining({ code: 'APPLY_FAILED' }));
  });

  test('is not cancelled by nodes that learned of its effect before their restart', () => {
    const t = throwingOn('B', 'C');
    t.submit('A', 'bad');
    for (let stopped = 0; stopped < 2; stopped++) {
      expect(() => t.runFor(1000)).toThrow(expect.objectContaining({ code: 'THREW_ALONE' }));
      t.crash(stopped === 0 ? 'B' : 'C');
    }
    t.crash('A').start('B').start('C').runFor(10_000, 'B', 'C');
    expect(t.gauges('B', 'learner').quarantined).toMatchObject({ threw: expect.any(String) });
  });

  test('is quarantined after a crash of all nodes, because another program may have acknowledged it without leaving a trace', () => {
    const t = throwingOn();
    const bad = t.submit('A', 'bad');
    t.deliverAll();
    expect(t.outcome(bad)).toBe(2);
    const restartAll = (...nodes: string[]): void => {
      for (const node of ALL) t.crash(node);
      throwing(t.lose('*→*'), ...nodes);
      for (const node of ALL) t.start(node);
      t.runFor(10_000);
    };
    restartAll(...ALL);
    for (const node of ALL) expect(t.gauges(node, 'learner').quarantined).toMatchObject({ threw: expect.any(String) });
    restartAll();
    expect(listed(t, ...ALL)).toEqual(['bad', 'bad', 'bad']);
  });

  test('has no effect if the leader dies before the log records the skip', () => {
    const t = throwingOn(...ALL);
    t.submit('A', 'bad');
    // The command is chosen, and all further messages from A are lost.
    t.deliverAll().commit().lose('*→*').crash('A').runFor(3000, 'B', 'C');
    const y = t.submit('B', 'y');
    t.runFor(2000, 'B', 'C');
    expect(t.outcome(y)).toBe(2);
    t.start('A').runFor(2000);
    expect(listed(t, ...ALL)).toEqual(['y', 'y', 'y']);
  });

  test('is not fetched again by a blocked learner, which fetches only the later slots that may record the skip', () => {
    const t = throwingOn(...ALL).mute('*→*', 'synod:throwReport', 'synod:skipThrowingCommandsRequest');
    t.submit('A', 'bad');
    t.deliverAll().commit().deliverAll();
    const at = t.gauges('C', 'learner').applied as number;
    const asked = t.wait(100).hold('C→*', 'synod:catchUpRequest');
    expect(asked).not.toEqual([]);
    for (const { message } of asked) expect(message).toMatchObject({ next: at + 1 });
  });

  test('gets one skip entry while acceptors do not reply, however often learners request it', () => {
    const t = throwingOn(...ALL);
    const bad = t.submit('A', 'bad');
    // The command is chosen, and the skip entry of A reaches no other acceptor.
    t.deliverAll().commit().mute('A→B,C', 'accept').runFor(3000);
    expect(t.outcomeOf(bad)).toBeUndefined();
    // The open slots hold the skip entry and a retry of the command.
    expect(t.gauges('A', 'leader')).toMatchObject({ open: 2 });
    t.heal().runFor(1000);
    expect(t.outcomeOf(bad)).toMatchObject({ code: 'COMMAND_THREW' });
  });

  test('has no effect on a node that was down at the time, even if its program was fixed', () => {
    const t = throwingOn('A', 'B').crash('C');
    for (const command of ['bad', 'y']) t.submit('A', command);
    t.runFor(1000, 'A', 'B').start('C').runFor(2000);
    expect(listed(t, ...ALL)).toEqual(['y', 'y', 'y']);
  });

  test('has no effect after a restart with a fixed program', () => {
    const t = throwingOn(...ALL);
    for (const command of ['bad', 'y']) t.submit('A', command);
    t.runFor(1000);
    for (const node of ALL) t.crash(node);
    throwing(t);
    for (const node of ALL) t.start(node);
    t.runFor(3000);
    expect(listed(t, ...ALL)).toEqual(['y', 'y', 'y']);
  });

  test('does not stop a node that still waits for the decision that the others have received', () => {
    const t = throwingOn(...ALL).mute('*→*', 'synod:throwReport', 'synod:skipThrowingCommandsRequest');
    t.submit('A', 'bad');
    t.deliverAll().commit().deliverAll();
    t.heal().mute('*→C', 'accept', 'heartbeat', 'synod:catchUpResponse').runFor(1000);
    const y = t.submit('A', 'y');
    t.runFor(1000);
    expect([t.outcome(y), ...listed(t, ...ALL)]).toEqual([2, 'y', 'y', '']);
    t.heal().runFor(2000);
    expect(listed(t, 'C')).toEqual(['y']);
  });

  test('does not stop a node that receives a late report of an earlier executed command', () => {
    const t = throwingOn(...ALL).mute('*→*', 'synod:throwReport', 'synod:skipThrowingCommandsRequest');
    const bad = t.submit('A', 'bad');
    t.deliverAll().commit().deliverAll();
    const slot = (t.gauges('B', 'learner').applied as number) - 1;
    t.send('A→B', 'learner', 'learner', { kind: 'synod:peerExecutedBatch', slot, answered: true } as Message);
    t.heal().runFor(1000);
    expect(t.outcomeOf(bad)).toMatchObject({ code: 'COMMAND_THREW' });
  });

  test.each([
    ['a later batch', 1, 0],
    ['another command of its batch', 0, 1],
  ])('keeps its effect if the leader alone throws at it, and others throw at %s', (_, later, command) => {
    const t = throwingOn('A').mute('B→A', 'synod:peerExecutedBatch');
    t.submit('A', 'bad');
    // C has reported that it executed the command.
    t.runFor(400);
    const slot = (t.gauges('A', 'learner').applied as number) + later;
    const report = { kind: 'synod:throwReport', slot, commands: [command], found: false } as Message;
    const alone = expect.objectContaining({ code: 'THREW_ALONE' });
    expect(() => t.send('B→A', 'learner', 'learner', report).runFor(200).heal().runFor(1000)).toThrow(alone);
    expect(listed(t, 'B', 'C')).toEqual(['bad', 'bad']);
  });

  test('stops the only node on which it throws, and the others continue', () => {
    const t = throwingOn('C');
    t.submit('A', 'bad');
    expect(() => t.runFor(1000)).toThrow(
      expect.objectContaining({ code: 'THREW_ALONE', message: expect.stringMatching(/at slot \d+, command 0 .*bad bad\./) }),
    );
    t.crash('C');
    const y = t.submit('A', 'y');
    t.runFor(1000, 'A', 'B');
    expect(t.outcome(y)).toBe(3);
    throwing(t).start('C').runFor(2000);
    expect(listed(t, ...ALL)).toEqual(['bad y', 'bad y', 'bad y']);
  });

  test('stops the only node that executed it, which skips it after a restart', () => {
    const t = throwingOn('A', 'B');
    t.submit('A', 'bad');
    const named = expect.stringMatching(
      /command 0 of its batch \("bad"\).* Check what differs on this node: another version of your program/,
    );
    expect(() => t.runFor(1000)).toThrow(expect.objectContaining({ code: 'EXECUTED_ALONE', message: named }));
    t.crash('C').start('C');
    t.submit('A', 'y');
    t.runFor(2000);
    expect(listed(t, ...ALL)).toEqual(['y', 'y', 'y']);
  });

  test('prevents the restart of the only node that executed it, if a snapshot includes its effect', () => {
    const t = throwingOn('A', 'B')
      .configure({ snapshot: { slots: 1, bytes: 1_000_000 } })
      .restart('C');
    t.mute('A,B→*', 'synod:throwReport', 'synod:skipThrowingCommandsRequest').submit('A', 'bad');
    t.runFor(1000);
    const alone = (advice: RegExp) => expect.objectContaining({ code: 'EXECUTED_ALONE', message: expect.stringMatching(advice) });
    expect(() => t.heal().runFor(1000)).toThrow(alone(/Restart it/));
    expect(() => t.crash('C').start('C').runFor(1000)).toThrow(alone(/Replace this node/));
  });

  test('also stops that node if it restarted before the log records the skip, and a snapshot has its effect', () => {
    const t = throwingOn('A', 'B')
      .configure({ snapshot: { slots: 1, bytes: 1_000_000 } })
      .restart('C');
    t.mute('*→*', 'synod:throwReport', 'synod:skipThrowingCommandsRequest').submit('A', 'bad');
    t.runFor(1000).restart('C').runFor(500);
    expect(listed(t, 'C')).toEqual(['bad']);
    expect(() => t.heal().runFor(3000)).toThrow(expect.objectContaining({ code: 'EXECUTED_ALONE' }));
  });

  test('also stops a node that installed a snapshot from that node', () => {
    const placed = topology({ A: ['*'], B: ['*'], C: ['*'], L: ['learner'] });
    const t = throwing(
      ScriptedCluster.withLeader('A', ['A'], {
        topology: placed,
        options: { ...settingsFor(9), snapshot: { slots: 10, bytes: 6000 }, tail: 3 },
      }),
      'A',
      'B',
    );
    for (let i = 0; i < 40; i++) {
      t.submit('A', `${i}`);
      t.runFor(20, 'A', 'B', 'C');
    }
    t.mute('*→*', 'synod:throwReport', 'synod:skipThrowingCommandsRequest').cut('A,B→L', 'L→A,B').submit('A', 'bad');
    t.runFor(1000, 'A', 'B', 'C');
    const index = t.gauges('C', 'learner').applied as number;
    // A read reveals the length of the log to L.
    t.send('C→L', 'proposer', 'learner', { kind: 'query', origin: 'C', id: 1, index, queries: [] } as Message).runFor(2000);
    expect(t.applied('L')).toEqual(t.applied('C'));
    const alone = expect.objectContaining({ code: 'EXECUTED_ALONE' });
    expect(() => t.heal().runFor(3000)).toThrow(alone);
    expect(() => t.crash('C').runFor(3000)).toThrow(alone);
    t.crash('L').submit('A', 'y');
    t.runFor(1000);
    expect(t.applied('A').slice(-2)).toEqual(['39', 'y']);
  });

  test('keeps its effect if the leader has executed it and replied to the caller: all other nodes stop', () => {
    const t = throwingOn('B', 'C');
    const bad = t.submit('A', 'bad');
    expect(() => t.runFor(1000)).toThrow(expect.objectContaining({ code: 'THREW_ALONE' }));
    expect(t.outcome(bad)).toBe(2);
    t.crash('B').crash('C');
    throwing(t).start('B').start('C').runFor(3000);
    expect(listed(t, ...ALL)).toEqual(['bad', 'bad', 'bad']);
  });

  test('keeps its effect under a new leader, which waits for the report of every learner', () => {
    const t = throwing(ScriptedCluster.withLeader('C', ['C'], { options: settingsFor(9) }), 'A', 'B');
    const bad = t.submit('C', 'bad');
    t.deliverAll();
    expect(t.outcome(bad)).toBe(2);
    t.wait(1000).lose('*→*').elect('A', 'B').deliverAll('A', 'B').commit().deliverAll('A', 'B');
    expect(() => t.runFor(1000)).toThrow(expect.objectContaining({ code: 'THREW_ALONE' }));
    expect(listed(t, 'C')).toEqual(['bad']);
  });

  test('keeps its effect if a request to skip it arrives late', () => {
    const t = throwingOn();
    const slot = t.gauges('A', 'learner').applied as number;
    t.submit('A', 'bad');
    t.runFor(1000).send('B→A', 'learner', 'leader', { kind: 'synod:skipThrowingCommandsRequest', slot, commands: [0] } as Message);
    t.runFor(1000);
    expect(listed(t, ...ALL)).toEqual(['bad', 'bad', 'bad']);
  });

  test('keeps its effect if another program has executed it: then every node stops', () => {
    const t = throwingOn();
    const bad = t.submit('A', 'bad');
    t.runFor(1000);
    expect(t.outcome(bad)).toBe(2);
    for (const node of ALL) t.crash(node);
    throwing(t, ...ALL);
    for (const node of ALL) t.start(node);
    expect(() => t.runFor(5000)).toThrow(expect.objectContaining({ code: 'APPLY_FAILED' }));
    for (const node of ALL) t.crash(node);
    throwing(t);
    for (const node of ALL) t.start(node);
    t.runFor(3000);
    expect(listed(t, ...ALL)).toEqual(['bad', 'bad', 'bad']);
  });

  test('also keeps its effect if nodes learn of it from peers before their disks are ready', () => {
    const t = throwingOn();
    t.submit('A', 'bad');
    t.runFor(1000);
    const index = t.gauges('A', 'learner').applied as number;
    for (const node of ALL) t.crash(node);
    throwing(t, ...ALL).start('B');
    for (const node of ['A', 'C']) {
      t.disk(node).stuck = true;
      // A read in flight reveals the length of the log to the node.
      t.start(node).send(`B→${node}`, 'proposer', 'learner', { kind: 'query', origin: 'B', id: 1, index, queries: [] } as Message);
    }
    expect(() => t.runFor(5000)).toThrow(expect.objectContaining({ code: 'APPLY_FAILED' }));
  });

  test('takes effect if the programs were repaired before the log recorded a skip, and a partitioned node stops', () => {
    const t = throwingOn(...ALL);
    // B and C exchange their error reports, but the leader receives none.
    t.mute('B,C→A', 'synod:throwReport', 'synod:skipThrowingCommandsRequest').submit('A', 'bad');
    t.deliverAll().commit().deliverAll().crash('A').crash('B').heal();
    throwing(t, 'C').start('A').start('B').runFor(5000, 'A', 'B');
    expect(listed(t, 'A', 'B')).toEqual(['bad', 'bad']);
    expect(() => t.runFor(2000)).toThrow(expect.objectContaining({ code: 'THREW_ALONE' }));
    t.crash('C').runFor(2000, 'A', 'B');
    expect(listed(t, 'A', 'B')).toEqual(['bad', 'bad']);
  });

  test('takes effect if the skip entry of a dead leader was abandoned, and other nodes have since executed the command', () => {
    const t = throwingOn(...ALL);
    const bad = t.submit('A', 'bad');
    t.mute('A→B,C', 'accept');
    t.deliverAll();
    expect(t.outcome(bad)).toBeUndefined();
    // Only A votes for its skip entry.
    t.runFor(200, 'A').crash('A').crash('B').crash('C').heal();
    throwing(t, 'A').start('B').start('C').runFor(5000, 'B', 'C');
    t.submit('B', 'y');
    t.runFor(2000, 'B', 'C');
    expect(listed(t, 'B', 'C')).toEqual(['bad y', 'bad y']);
    throwing(t).start('A').runFor(2000);
    expect(listed(t, ...ALL)).toEqual(['bad y', 'bad y', 'bad y']);
  });
});
