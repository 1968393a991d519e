import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, startNode, state } from '@synod/core';
import { contentsOf } from '@synod/core/simulation';
import { EVERY_KEY, epaxos, type Keys } from '@synod/epaxos';
import { checkedKeys } from '@synod/epaxos/simulation';
import { expect, onTestFinished, test } from 'vitest';
import { valueMachine } from '../../packages/core/src/replication/values/value-machine.js';
import { LONG_DEADLINE } from '../support/single-node.js';

interface Transfer {
  readonly from: string;
  readonly to: string;
}

const rich = {
  initial: {} as Record<string, number>,
  /** Whoever has nothing gives nothing. */
  apply: (all: Record<string, number>, { from, to }: Transfer) => {
    if ((all[from] ?? 0) === 0 && from !== 'bank') return false;
    all[from] = (all[from] ?? 0) - 1;
    all[to] = (all[to] ?? 0) + 1;
    return true;
  },
  query: (all: Record<string, number>, account: string) => all[account] ?? 0,
};

/** What comes of these on one node whose keys are checked. */
const tried = async (keys: Keys<Transfer, string>, ...transfers: readonly Transfer[]): Promise<string> => {
  const accounts = group('accounts', epaxos(state(rich), keys), checkedKeys());
  const started = { self: 'a', cluster: colocated(['a']) };
  const node = await startNode(started, memoryTransport(new MemoryNetwork()), memoryStorage(), accounts);
  onTestFinished(() => node.stop());
  const client = node.of(accounts);
  try {
    await client.query('x', LONG_DEADLINE);
    for (const transfer of transfers) await client.submit(transfer, LONG_DEADLINE);
    return `x has ${await client.query('x', LONG_DEADLINE)}`;
  } catch (error) {
    return String(error);
  }
};

const query = (account: string): string => account;
const both: Keys<Transfer, string> = { command: ({ from, to }) => [from, to], query };
const payments = [
  { from: 'bank', to: 'x' },
  { from: 'x', to: 'y' },
  { from: 'bank', to: 'z' },
];

test('commands whose order matters, though their keys have nothing in common, are named', async () => {
  expect(await tried(both, ...payments)).toBe('x has 0');
  const forgetful: Keys<Transfer, string> = { command: ({ from }) => from, query: () => EVERY_KEY };
  expect(await tried(forgetful, ...payments)).toContain(
    'according to the keys, {"from":"bank","to":"x"} and {"from":"x","to":"y"} do not interfere, but their order matters: {"from":"x","to":"y"} answers true, or false',
  );
});

test('a command that changes what a query reads, though according to the keys, it does not, is named with it', async () => {
  const payer = { command: ({ from }: Transfer) => from, query };
  expect(await tried(payer, ...payments)).toContain(
    'the command {"from":"bank","to":"x"} writes nothing that the query "x" reads, but it changes the answer from 0 to 1',
  );
});

test('states that are values are the same in whatever order their keys came', () => {
  const [one, other] = [valueMachine(rich, () => {}), valueMachine(rich, () => {})];
  const at = { index: 0, time: 0 };
  for (const to of ['x', 'y']) one.apply({ from: 'bank', to }, at);
  for (const to of ['y', 'x']) other.apply({ from: 'bank', to }, at);
  expect([...one.snapshot()]).not.toEqual([...other.snapshot()]);
  expect(contentsOf(one)).toBe(contentsOf(other));
  one.apply({ from: 'x', to: 'y' }, at);
  expect(contentsOf(one)).not.toBe(contentsOf(other));
});
