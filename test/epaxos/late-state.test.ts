import { CommandExecutor, codecsOf } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import type { Prefixes } from '../../packages/epaxos/src/instance-numbering.js';
import { CommandGraph } from '../../packages/epaxos/src/learner/command-graph.js';
import { snapshotOf } from '../../packages/epaxos/src/learner/snapshot.js';
import { utf8 } from '../core/synod/scripted-roles.js';
import { Schedule } from './schedule.js';

const machine = { apply: () => {}, query: () => {}, restore: () => {}, snapshot: () => [utf8.encode('[]')] };

/** The learner of A is given the state of another, which has executed these instances. */
const take = (s: Schedule, executed: Prefixes = [0, 0, 0], beyond: readonly number[] = []): void => {
  const graph = new CommandGraph(3);
  graph.restore(executed, beyond);
  const pieces = [...snapshotOf(graph, new CommandExecutor(machine, codecsOf(machine)))];
  for (const [part, bytes] of pieces.entries()) s.say('A', 'learner', { kind: 'part', snapshot: 1, part, bytes, ends: 'piece' });
  s.say('A', 'learner', { kind: 'part', snapshot: 1, part: pieces.length, bytes: new Uint8Array(0), ends: 'snapshot' });
};

test('a state that comes when the node has executed more than it holds is not taken over', () => {
  const s = new Schedule('A,B,C').submit('A', 'x').deliverAll();
  take(s);
  expect(s.executed.get('A')).toEqual(['x']);
});

test('a state is not taken over that lacks what the node has executed and forgotten', () => {
  const s = new Schedule('A,B,C', { snapshot: 1 });
  for (const command of ['x', 'y', 'z']) s.submit('A', command).deliverAll();
  s.says('B', 'A', 'acceptor', { kind: 'progress', committed: [3, 0, 0], saved: [3, 0, 0] });
  expect(s.gauges('A', 'acceptor').kept).toBe(1);
  take(s, [0, 1, 0]);
  expect(s.executed.get('A')).toEqual(['x', 'y', 'z']);
});

test('while a state is on its way the node says that it is catching up, unless the sender has fallen silent', () => {
  const s = new Schedule('A,B,C');
  const lacks = (): unknown => s.gauges('A', 'learner').catchingUp;
  expect(lacks()).toBeUndefined();
  s.say('A', 'learner', { kind: 'part', snapshot: 1, part: 0, bytes: new Uint8Array(2e6), ends: 'piece' });
  expect(lacks()).toBe('it is fetching the state of another node, and has 2 MB of it');
  s.now += 60_000;
  expect(lacks()).toBeUndefined();
});

test('a read waits until the node has executed what it must see', () => {
  const counts: number[] = [];
  const s = new Schedule('A,B,C').submit('B', 'x').ask('preAccept', 'B', 'C').lose();
  expect(s.executed.get('B')).toEqual(['x']);
  s.read('A', (count) => counts.push(count)).deliver('survey', 'A', 'B,C');
  s.deliver('surveyed', 'B,C', 'A');
  expect(counts).toEqual([]);
  s.deliverAll().fire('A', 'tell', 'acceptor').deliverAll().fire('A', 'tell', 'acceptor').deliverAll();
  expect(counts).toEqual([1]);
});

test('whose command another node has executed, in its order or out of it, is told that its outcome is unknown', () => {
  const told: string[] = [];
  const s = new Schedule('A,B,C');
  for (const command of ['first', 'second', 'third']) s.submit('A', command, (outcome) => told.push(`${command}: ${outcome}`));
  take(s, [1, 0, 0], [6]);
  expect(told).toEqual(['first: unknown', 'third: unknown']);
});

test('a node no longer asks about an instance that it has taken over with the state of another', () => {
  const s = new Schedule('A,B,C').submit('B', 'x');
  s.deliver('preAccept', 'B', 'A');
  s.see('A').fire('A', 'resend', 'leader');
  expect(s.gauges('A', 'leader').open).toBe(1);
  take(s, [0, 1, 0]);
  s.fire('A', 'resend', 'leader');
  expect(s.gauges('A', 'leader').open).toBe(0);
});

test('nor does it begin to ask about one until that is on its disk', () => {
  const s = new Schedule('A,B,C').submit('B', 'x');
  s.deliver('preAccept', 'B', 'A');
  take(s, [0, 1, 0]);
  s.see('A').lose().deliverAll();
  s.fire('A', 'resend', 'leader');
  expect(s.gauges('A', 'leader').open).toBe(0);
});

test('a query whose instance another node has executed is asked again: it changes nothing, so its outcome is never unknown', () => {
  const counts: number[] = [];
  const s = new Schedule('A,B,C').read('A', (count) => counts.push(count), ['one', 'other']);
  take(s, [1, 0, 0]);
  s.deliverAll();
  expect(counts).toEqual([0]);
});
