import { colocated, topology } from '@synod/core';
import { expect, test } from 'vitest';
import { Quiescence } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/quiescence.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { placementOf } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { RoleBench } from '../../../role-bench.js';

/** Returns the state of leader a, created at time 1000. `idleAt` reports an idle heartbeat interval. */
const quiescenceOf = (placed = colocated(['a', 'b', 'c'])) => {
  const t = Object.assign(new RoleBench('leader'), { now: 1000, alive: ['b', 'c'] });
  const quiescence = new Quiescence(t.context, placementOf(placed), DEFAULTS);
  const idleAt = (now: number, responsive = 'abc', next = 0): Quiescence => {
    t.now = now;
    quiescence.quiesceIfIdle(true, next, (node) => responsive.includes(node));
    return quiescence;
  };
  const acknowledge = (nodes: string, round: number): void => {
    for (const node of nodes) quiescence.onHeartbeatAck(node, round);
  };
  return { t, quiescence, idleAt, acknowledge };
};

test('invitations start after eight heartbeat intervals without work or new slots', () => {
  const { idleAt } = quiescenceOf();
  expect([idleAt(1399).announcesIdleTo('b'), idleAt(1400).announcesIdleTo('b')]).toEqual([undefined, true]);
  expect([1450, 1849, 1850].map((now) => idleAt(now, 'abc', 1).announcesIdleTo('b'))).toEqual([undefined, undefined, true]);
});

test('quiescence needs every live acceptor to acknowledge a heartbeat with an invitation', () => {
  const { t, idleAt, acknowledge } = quiescenceOf();
  acknowledge('abc', 9);
  idleAt(1400).announcesIdleTo('b', 10);
  idleAt(1450).announcesIdleTo('b', 11);
  acknowledge('ab', 10);
  acknowledge('c', 9);
  expect([idleAt(1500).isQuiesced, idleAt(1500, 'ab').isQuiesced]).toEqual([false, false]);
  t.alive = ['b'];
  expect(idleAt(1500, 'ab').isQuiesced).toBe(true);
});

test('a read replica is polled until it reports the commit index, and again after its restart', () => {
  const { t, quiescence, idleAt, acknowledge } = quiescenceOf(topology({ a: ['*'], b: ['*'], c: ['*'], r: ['learner'] }));
  t.alive = ['b', 'c', 'r'];
  const polledAt = (now: number): readonly string[] => idleAt(now, 'abc', 5).takeReplicasToPoll();
  expect([1000, 1399, 1400, 1450].map(polledAt)).toEqual([[], [], ['r'], []]);
  quiescence.announcesIdleTo('b', 10);
  acknowledge('abc', 10);
  quiescence.onProgressReport('r', 4);
  expect([polledAt(1800), quiescence.isQuiesced]).toEqual([['r'], false]);
  quiescence.onProgressReport('r', 5);
  expect([polledAt(2200), quiescence.isQuiesced]).toEqual([[], true]);
  quiescence.onRestart('r');
  expect(polledAt(2600)).toEqual(['r']);
});

test('work ends quiescence and its invitations, and discards the acknowledgments', () => {
  const { quiescence, idleAt, acknowledge } = quiescenceOf();
  idleAt(1400).announcesIdleTo('b', 10);
  acknowledge('abc', 10);
  idleAt(1450).recordActivity();
  expect([quiescence.isQuiesced, quiescence.announcesIdleTo('b')]).toEqual([false, undefined]);
  idleAt(1850).announcesIdleTo('b', 20);
  expect(idleAt(1900).isQuiesced).toBe(false);
  acknowledge('abc', 19);
  expect(idleAt(1950).isQuiesced).toBe(false);
});

test('a responsive node without node heartbeats prevents quiescence, and a dead node is only not invited', () => {
  const { t, idleAt } = quiescenceOf();
  t.alive = ['b'];
  expect([idleAt(1400).announcesIdleTo('b'), idleAt(1400, 'ab').announcesIdleTo('b'), idleAt(1400, 'ab').announcesIdleTo('c')]).toEqual([
    undefined,
    true,
    undefined,
  ]);
});

test('a leader without a learner never invites', () => {
  const { idleAt } = quiescenceOf(topology({ a: ['leader', 'acceptor'], b: ['*'], c: ['*'] }));
  expect(idleAt(9000).announcesIdleTo('b')).toBeUndefined();
});

test('a node that fails during the invitations makes the others acknowledge again', () => {
  const { t, idleAt, acknowledge } = quiescenceOf();
  idleAt(1400).announcesIdleTo('b', 10);
  acknowledge('ab', 10);
  t.alive = ['b'];
  expect(idleAt(1450).announcesIdleTo('b', 11)).toBeUndefined();
  const quiescence = idleAt(1500, 'ab');
  expect([quiescence.isQuiesced, quiescence.announcesIdleTo('b', 12)]).toEqual([false, true]);
  acknowledge('ab', 12);
  expect(idleAt(1550, 'ab').isQuiesced).toBe(true);
});
