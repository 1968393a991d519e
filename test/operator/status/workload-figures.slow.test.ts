import { replicated } from '@synod/core';
import type { ClosedNodeStatus } from '@synod/core/internal';
import { expect, test } from 'vitest';
import { NODE_FIGURES } from '../../../packages/operator/src/status/workload-figures.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const textsNamed = (name: string) =>
  replicated({
    name,
    initial: { texts: [] as string[] },
    commands: { set: (value, { index, length }: { index: number; length: number }) => void (value.texts[index] = 'x'.repeat(length)) },
    reads: {},
  });
const [texts, other] = [textsNamed('texts'), textsNamed('other')];

const started = () => {
  const cluster = new VirtualCluster({ parts: [texts, other] }).startAll();
  cluster.leader();
  const sizeOn = (id: string) => NODE_FIGURES.dataBytes(cluster.node(id).status() as ClosedNodeStatus);
  const measure = (ids = ['a', 'b', 'c']): void => {
    cluster.run(1000);
    for (const id of ids) NODE_FIGURES.measureData?.(cluster.node(id));
    cluster.run(5000);
  };
  const write = async (part: typeof texts, count: number, length: number): Promise<void> => {
    for (let i = 0; i < count; i++) await cluster.settle(cluster.node('a').of(part).set({ index: i, length }));
  };
  return { cluster, sizeOn, measure, write };
};

test('equal replicas report the size of their data after overwrites, although only the restarted one has a snapshot', async () => {
  const { cluster, sizeOn, measure, write } = started();
  cluster.crash('c');
  await write(texts, 10, 30_000);
  cluster.start('c');
  cluster.run(3000);
  expect(['a', 'c'].map((id) => Number(cluster.node(id).status().groups.texts?.snapshot) > 0)).toEqual([false, true]);
  expect(sizeOn('a')).toBeUndefined();
  for (const length of [20_000, 1_000]) {
    await write(texts, 10, length);
    measure();
    expect([sizeOn('b'), sizeOn('c')]).toEqual([sizeOn('a'), sizeOn('a')]);
    expect(Math.floor(Number(sizeOn('a')) / 1000)).toBe(length / 100);
  }
});

test('the groups of a node share the rate at which they are measured', async () => {
  const { cluster, sizeOn, measure, write } = started();
  const megabytesOnA = (): number => Math.round(Number(sizeOn('a')) / 1e6);
  for (const part of [texts, other]) await write(part, 10, 500_000);
  measure(['a']);
  cluster.run(25_000);
  expect(megabytesOnA()).toBe(10);
  for (const part of [texts, other]) await write(part, 10, 100_000);
  measure(['a']);
  expect(megabytesOnA()).toBe(6);
  cluster.run(6000);
  expect(megabytesOnA()).toBe(2);
});

test('a large group is not read while it is busy, and has the size of its latest snapshot instead', async () => {
  const { cluster, sizeOn, measure, write } = started();
  const megabytesOnA = (): number => Math.round(Number(sizeOn('a')) / 1e6);
  const keepBusy = async (): Promise<void> => {
    cluster.node('a').measureData();
    for (let i = 0; i < 600; i++) await write(texts, 1, 0);
  };
  await write(texts, 21, 100_000);
  measure(['a']);
  cluster.run(5000);
  expect(megabytesOnA()).toBe(2);

  await write(texts, 41, 100_000);
  await keepBusy();
  cluster.node('a').measureData();
  cluster.run(60_000);
  expect(megabytesOnA()).toBe(2);

  const snapshotOnA = (): number => Number(cluster.node('a').status().groups.texts?.snapshot);
  for (const before = snapshotOnA(); snapshotOnA() === before;) await write(texts, 61, 100_000);
  await keepBusy();
  cluster.node('a').measureData();
  cluster.run(1);
  expect(megabytesOnA()).toBe(6);
});
