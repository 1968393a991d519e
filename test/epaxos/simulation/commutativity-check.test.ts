import { colocated, group, state } from '@synod/core';
import { contentsOf } from '@synod/core/internal/simulation';
import { EVERY_KEY, epaxos, type Keys } from '@synod/epaxos';
import { checkedKeys } from '@synod/epaxos/simulation';
import { expect, test } from 'vitest';
import { valueMachine } from '../../../packages/core/src/replication/values/value-machine.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

interface Transfer {
  readonly from: string;
  readonly to: string;
}

const bank = {
  initial: {} as Record<string, number>,
  /** A transfer from an empty account fails. */
  apply: (all: Record<string, number>, { from, to }: Transfer) => {
    if ((all[from] ?? 0) === 0 && from !== 'bank') return false;
    all[from] = (all[from] ?? 0) - 1;
    all[to] = (all[to] ?? 0) + 1;
    return true;
  },
  read: (all: Record<string, number>, account: string) => all[account] ?? 0,
};

/** Runs the transfers on one node with `checkedKeys()`, and returns the balance of x or the error. */
const outcomeOf = async (keys: Keys<Transfer, string>, ...transfers: readonly Transfer[]): Promise<string> => {
  const accounts = group('accounts', epaxos(state(bank), keys), checkedKeys());
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [accounts], mayFail: true }).startAll();
  const client = cluster.node('a').of(accounts);
  try {
    await cluster.settle(client.query('x'));
    for (const transfer of transfers) await cluster.settle(client.submit(transfer));
    return `x has ${await cluster.settle(client.query('x'))}`;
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

test('checkedKeys() reports two commands that have disjoint keys but do not commute', async () => {
  expect(await outcomeOf(both, ...payments)).toBe('x has 0');
  const forgetful: Keys<Transfer, string> = { command: ({ from }) => from, query: () => EVERY_KEY };
  expect(await outcomeOf(forgetful, ...payments)).toContain(
    'according to the keys, {"from":"bank","to":"x"} and {"from":"x","to":"y"} do not interfere, but their order matters: {"from":"x","to":"y"} answers true, or false',
  );
});

test('checkedKeys() reports a command that changes the answer of a query with disjoint keys', async () => {
  const payer = { command: ({ from }: Transfer) => from, query };
  expect(await outcomeOf(payer, ...payments)).toContain(
    'the command {"from":"bank","to":"x"} writes nothing that the query "x" reads, but it changes the answer from 0 to 1',
  );
});

test('the compared contents of a value state do not depend on key order', () => {
  const machineOf = () => valueMachine({ ...bank, query: bank.read }, () => {});
  const [one, other] = [machineOf(), machineOf()];
  const at = { index: 0, time: 0 };
  for (const to of ['x', 'y']) one.apply({ from: 'bank', to }, at);
  for (const to of ['y', 'x']) other.apply({ from: 'bank', to }, at);
  expect([...one.snapshot()]).not.toEqual([...other.snapshot()]);
  expect(contentsOf(one)).toBe(contentsOf(other));
  one.apply({ from: 'x', to: 'y' }, at);
  expect(contentsOf(one)).not.toBe(contentsOf(other));
});
