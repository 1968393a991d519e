import { replicated, type StateMachine } from '@synod/core';
import { STATE_MACHINE } from '@synod/core/consensus';
import { ContainerModule } from 'inversify';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

const REPAIR_MS = 30_000;
const LONG = { deadline: 120_000 };

/** Starts three nodes. `damage` runs a command on one replica outside the log, as a fault of its memory might. */
const start = async () => {
  const machines = new Map<string, StateMachine>();
  const programOf = (id: string) =>
    replicated(
      {
        initial: { accounts: {} as Record<string, { balance: number }> },
        commands: {
          open: ({ accounts }, name: string) => void (accounts[name] = { balance: 0 }),
          close: ({ accounts }, name: string) => delete accounts[name],
          deposit: ({ accounts }, name: string) => (accounts[name] === undefined ? 'no account' : ++accounts[name].balance),
        },
        reads: { all: ({ accounts }) => accounts },
      },
      new ContainerModule(({ onActivation }) => onActivation(STATE_MACHINE, (_, machine) => machines.set(id, machine) && machine)),
    );
  const programs = new Map(['a', 'b', 'c'].map((id) => [id, programOf(id)]));
  const cluster = new VirtualCluster({ parts: (id) => [programs.get(id)!], mayFail: true }).startAll();
  const on = (id: string) => cluster.node(id).of(programs.get(id)!);
  await cluster.settle(on('a').open('ada'));
  cluster.run(1000);
  return {
    cluster,
    on,
    damage: (id: string, ...command: readonly string[]) => machines.get(id)!.apply(command, { index: 0, time: 0 }),
    replicas: () => cluster.run(REPAIR_MS).settle(Promise.all(cluster.running.map((id) => on(id).all(undefined, LONG)))),
  };
};

test('a follower that cannot apply a draft is repaired', async () => {
  const { cluster, on, damage, replicas } = await start();
  damage(cluster.follower(), 'close', 'ada');
  expect(await cluster.settle(on(cluster.leader()).deposit('ada', LONG))).toBe(1);
  expect(await replicas()).toEqual(Array(3).fill({ ada: { balance: 1 } }));
  expect(cluster.failures).toEqual([]);
});

test('the draft of a damaged executor, which no other replica can apply, keeps its acknowledged effect on all', async () => {
  const { cluster, on, damage, replicas } = await start();
  damage(cluster.leader(), 'open', 'bob');
  expect(await cluster.settle(on(cluster.leader()).deposit('bob', LONG))).toBe(1);
  expect(await replicas()).toEqual(Array(3).fill({ ada: { balance: 0 }, bob: { balance: 1 } }));
  expect(await cluster.settle(on('a').deposit('ada', LONG))).toBe(1);
  expect(cluster.failures).toEqual([]);
});
