import type { NodeStatus } from '@synod/core';
import { expect, test } from 'vitest';
import { FoundingInvariants } from './founding-invariants.js';
import { OperatedCluster } from './operated-cluster.js';

// Each test reproduces a fault of 0.8, and shows that its invariant, and no other, reports it.

/** Returns a running cluster that has acknowledged a write without any violation. */
const observed = (initial: string, all: string) => {
  const cluster = new OperatedCluster([...initial], true).launch(...all);
  cluster.init = false;
  const invariants = new FoundingInvariants(cluster);
  const run = (ms: number): void => {
    for (let left = ms; left > 0; left -= 250) invariants.observe(cluster.run(250).running.map((id) => cluster.node(id).status()));
  };
  const write = (at: string): void =>
    invariants.onAcknowledged(at, 'orders', cluster.put(at, 'key') as readonly string[], invariants.acknowledged);
  const violated = () => [...invariants.violations.keys()];
  run(10_000);
  write('a');
  expect(violated()).toEqual([]);
  return { cluster, invariants, run, write, violated };
};

test('a restored volume that joins the existing cluster is reported', () => {
  const { cluster, invariants, run, violated } = observed('abc', 'abc');
  // An empty volume joins as a restored one did.
  cluster.wipe('a').launch('a');
  invariants.onRestored('a');
  run(3000);
  expect(violated()).toEqual(['restored data']);
});

test('a founder that does not wait for init is reported', () => {
  const { cluster, run, write, violated } = observed('a', 'ab');
  cluster.crash('b').wipe('a').start('a', {});
  run(3000);
  write('a');
  expect(violated()).toEqual(['second cluster']);
});

test('an addition beside a dead voter is reported', () => {
  const { cluster, run, violated } = observed('abc', 'abc');
  cluster.crash('c');
  run(7000);
  cluster.launch('d');
  run(3000);
  expect(violated()).toEqual([]);
  cluster.outcome(cluster.node('a').members.change$({ add: ['d'], force: true }));
  run(1000);
  expect(violated()).toEqual(['addition']);
});

test('a joiner that is ready after some of its groups is reported', () => {
  const { cluster, invariants, run, violated } = observed('abc', 'abc');
  cluster.crash('c').launch('d');
  run(3000);
  const { orders } = cluster.node('d').status().groups;
  cluster.launch('c');
  run(10_000);
  expect(violated()).toEqual([]);
  const status = cluster.node('d').status();
  invariants.observe([{ ...status, groups: { ...status.groups, orders } } as NodeStatus]);
  expect(violated()).toEqual(['readiness']);
});
