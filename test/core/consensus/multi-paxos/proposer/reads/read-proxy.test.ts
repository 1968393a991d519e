import { expect, test } from 'vitest';
import { ReadProxy } from '../../../../../../packages/core/src/consensus/multi-paxos/proposer/reads/read-proxy.js';
import { RoleBench } from '../../../role-bench.js';

test('a proxy ignores the copies of a read until that read has ended', () => {
  const { effects, context } = new RoleBench('proposer');
  const proxy = new ReadProxy(
    effects,
    () => 40,
    () => {},
    () => 3,
  );
  const callsFor = (node: string) =>
    proxy.proxiedCallsOf({ kind: 'synod:proxyReadRequest', id: 7, queries: [Uint8Array.of(1)] }, context.address('proposer', node));
  const calls = callsFor('web');
  expect([calls.length, callsFor('web').length, callsFor('app').length]).toEqual([1, 0, 1]);
  proxy.settle(calls, { status: 'refused', reason: 'no answer in time' });
  expect(callsFor('web')).toHaveLength(1);
});
