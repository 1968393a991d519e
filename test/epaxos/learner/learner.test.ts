import { CommandExecutor, codecsOf } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import type { Prefixes } from '../../../packages/epaxos/src/instance-numbering.js';
import { CommandGraph } from '../../../packages/epaxos/src/learner/command-graph.js';
import { snapshotOf } from '../../../packages/epaxos/src/learner/snapshot.js';
import { utf8 } from '../../core/consensus/synod/scripted-roles.js';
import { Schedule } from '../schedule.js';

const machine = { apply: () => {}, query: () => {}, restore: () => {}, snapshot: () => [utf8.encode('[]')] };

/** Sends the learner of A a snapshot in which these instances are executed. */
const installSnapshot = (s: Schedule, executed: Prefixes = [0, 0, 0], beyond: readonly number[] = []): void => {
  const graph = new CommandGraph(3);
  graph.restore(executed, beyond);
  const pieces = [...snapshotOf(graph, new CommandExecutor(machine, codecsOf(machine)))];
  for (const [part, bytes] of pieces.entries()) s.sendFromClient('A', 'learner', { kind: 'part', snapshot: 1, part, bytes, ends: 'piece' });
  s.sendFromClient('A', 'learner', { kind: 'part', snapshot: 1, part: pieces.length, bytes: new Uint8Array(0), ends: 'snapshot' });
};

test('a snapshot is not installed if the node is already ahead of it', () => {
  const s = new Schedule('A,B,C').submit('A', 'x').deliverAll();
  installSnapshot(s);
  expect(s.executed.get('A')).toEqual(['x']);
});

test('a snapshot is not installed if it lacks commands that the node has truncated', () => {
  const s = new Schedule('A,B,C', { snapshot: 1 });
  for (const command of ['x', 'y', 'z']) s.submit('A', command).deliverAll();
  s.sendBetween('B', 'A', 'acceptor', { kind: 'progress', committed: [3, 0, 0], saved: [3, 0, 0] });
  expect(s.gauges('A', 'acceptor').kept).toBe(1);
  installSnapshot(s, [0, 1, 0]);
  expect(s.executed.get('A')).toEqual(['x', 'y', 'z']);
});

test('a node reports that it is catching up during a snapshot transfer, until the transfer stalls', () => {
  const s = new Schedule('A,B,C');
  const lacks = (): unknown => s.gauges('A', 'learner').catchingUp;
  expect(lacks()).toBeUndefined();
  s.sendFromClient('A', 'learner', { kind: 'part', snapshot: 1, part: 0, bytes: new Uint8Array(2e6), ends: 'piece' });
  expect(lacks()).toBe('it is fetching the state of another node, and has 2 MB of it');
  s.now += 60_000;
  expect(lacks()).toBeUndefined();
});

test('a read waits until the node has executed its dependencies', () => {
  const counts: number[] = [];
  const s = new Schedule('A,B,C').submit('B', 'x').ask('preAccept', 'B', 'C').lose();
  expect(s.executed.get('B')).toEqual(['x']);
  s.read('A', (count) => counts.push(count)).deliver('survey', 'A', 'B,C');
  s.deliver('surveyed', 'B,C', 'A');
  expect(counts).toEqual([]);
  s.deliverAll().fire('A', 'tell', 'acceptor').deliverAll().fire('A', 'tell', 'acceptor').deliverAll();
  expect(counts).toEqual([1]);
});

test('a command that an installed snapshot contains has an unknown outcome', () => {
  const outcomes: string[] = [];
  const s = new Schedule('A,B,C');
  for (const command of ['first', 'second', 'third']) s.submit('A', command, (outcome) => outcomes.push(`${command}: ${outcome}`));
  installSnapshot(s, [1, 0, 0], [6]);
  expect(outcomes).toEqual(['first: unknown', 'third: unknown']);
});

test('a node stops recovering an instance that an installed snapshot contains', () => {
  const s = new Schedule('A,B,C').submit('B', 'x');
  s.deliver('preAccept', 'B', 'A');
  s.expireRecoveryTimer('A').fire('A', 'resend', 'leader');
  expect(s.gauges('A', 'leader').open).toBe(1);
  installSnapshot(s, [0, 1, 0]);
  s.fire('A', 'resend', 'leader');
  expect(s.gauges('A', 'leader').open).toBe(0);
});

test('a node does not start recovering such an instance while the snapshot is not durable yet', () => {
  const s = new Schedule('A,B,C').submit('B', 'x');
  s.deliver('preAccept', 'B', 'A');
  installSnapshot(s, [0, 1, 0]);
  s.expireRecoveryTimer('A').lose().deliverAll();
  s.fire('A', 'resend', 'leader');
  expect(s.gauges('A', 'leader').open).toBe(0);
});

test('a query whose instance an installed snapshot contains is retried, and never has an unknown outcome', () => {
  const counts: number[] = [];
  const s = new Schedule('A,B,C').read('A', (count) => counts.push(count), ['one', 'other']);
  installSnapshot(s, [1, 0, 0]);
  s.deliverAll();
  expect(counts).toEqual([0]);
});
