import { expect, test } from 'vitest';
import {
  NodeInfoPoller,
  NodeInfoResponder,
} from '../../../../../../packages/core/src/consensus/multi-paxos/leader/peers/node-info-poller.js';
import { PeerTable } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/peers/peer-table.js';
import { RoleBench } from '../../../role-bench.js';

const pollerOf = () => {
  const t = new RoleBench('leader');
  const peers = new PeerTable();
  const poller = new NodeInfoPoller(t.context, t.effects, { acceptors: ['b'], learners: ['c'], leaders: [], proposers: [] }, peers);
  const at = (now: number): NodeInfoPoller => Object.assign(t, { now }) && poller;
  return { t, peers, at };
};

test('a node is polled every 2.5 s, and every 500 ms while it does not reply', () => {
  const { t, at } = pollerOf();
  const polledAt = (now: number): string[] => {
    at(now).pollStaleNodes();
    return t.receiversOf('synod:nodeInfoRequest');
  };
  expect(polledAt(0)).toEqual(['acceptor@b', 'learner@c']);
  at(1).onNodeInfo('b', { format: 7, clock: 0 });
  expect([499, 500, 2499, 2500].map(polledAt)).toEqual([[], ['learner@c'], ['learner@c'], ['acceptor@b']]);
});

test('a reported format is valid for 5 s, and nodes without a valid report are polled', () => {
  const { t, at } = pollerOf();
  at(0).onNodeInfo('b', { format: 7, clock: 0 });
  expect([at(5000).nodesWithoutFormat(['b', 'c'], 7), t.receiversOf('synod:nodeInfoRequest'), at(5000).confirmedFormat('b')]).toEqual([
    ['c'],
    ['learner@c'],
    7,
  ]);
  expect([at(5001).isResponsive('b'), at(5001).confirmedFormat('b')]).toEqual([false, 0]);
});

test.each([
  [999, true],
  [1000, false],
])('a clock reading that arrives %i ms after the first request is prompt: %s', (ms, isPrompt) => {
  const { peers, at } = pollerOf();
  for (const now of [0, 500]) at(now).pollClocks();
  at(ms).onNodeInfo('b', { format: 7, clock: 5000 });
  expect(peers.of('b').nodeInfo).toMatchObject({ isPrompt, clock: 5000 - ms });
});

test('a node reports its format and its wall clock in whole, non-negative ms', () => {
  const t = new RoleBench('acceptor');
  t.role = new NodeInfoResponder(t.context, t.effects, { format: 7 });
  for (const now of [12.7, -5]) Object.assign(t, { now }).receive({ kind: 'synod:nodeInfoRequest' }, 'leader@b');
  expect(t.take()).toEqual([12, 0].map((clock) => ({ kind: 'synod:nodeInfoResponse', format: 7, clock, to: 'leader@b' })));
});
