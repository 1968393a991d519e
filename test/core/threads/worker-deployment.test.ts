import {
  clock,
  colocated,
  counts,
  group,
  LOGGER,
  multiPaxos,
  type Part,
  parentContainer,
  quorums,
  register,
  replicated,
} from '@synod/core';
import { Container } from 'inversify';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { FakeWorker } from './fake-worker.js';

const bankWith = (fee: number, ...parts: Part[]) =>
  replicated(
    {
      name: 'bank',
      initial: { balance: 100 },
      commands: { pay: (value, sum: number) => (value.balance -= sum + fee), time: (_value, _: undefined, { time }) => time },
      reads: {},
    },
    ...parts,
  );

const start = async (worker: FakeWorker, ...parts: Part[]) => {
  const cluster = new VirtualCluster({ topology: colocated(['a']), mayFail: true });
  const node = await cluster.settle(cluster.startAsync('a', { parts: [...parts, worker.part] }));
  /** The names of the groups that the worker runs. */
  const inWorker = (): string[] => {
    worker.block();
    cluster.run(3000);
    return Object.entries(node.status().groups).flatMap(([name, { obstacle }]) => (obstacle?.includes('is blocked') ? [name] : []));
  };
  return { cluster, node, inWorker };
};

test.each(['first', 'second'] as const)('of two exported versions, the worker runs the %s if the node has it', async (name) => {
  const first = bankWith(0);
  const second = replicated({ version: 2, before: first, migrate: (old) => old, commands: {}, reads: {} });
  const exports = { first, second, alias: second.group };
  const { cluster, node, inWorker } = await start(new FakeWorker(exports), exports[name]);
  cluster.run(3000);
  expect(node.status().groups.bank?.newestVersion ?? 1).toBe(name === 'first' ? 1 : 2);
  expect(inWorker()).toEqual(['bank']);
});

test('a group that only shares its name with an export keeps its own rules, in the main thread', async () => {
  const bank = bankWith(3);
  const { cluster, node, inWorker } = await start(new FakeWorker({ bank: bankWith(0) }), bank);
  expect(await cluster.settle(node.of(bank).pay(10))).toBe(87);
  expect(cluster.log).toEqual([expect.stringContaining('the main thread runs group bank')]);
  expect(inWorker()).toEqual([]);
});

test('a module that builds another group in the worker is refused', async () => {
  const bank = bankWith(0);
  const other = replicated({ version: 2, before: bank, migrate: (old) => old, commands: {}, reads: {} });
  await expect(start(new FakeWorker({ bank: other }, { bank }), bank)).rejects.toMatchObject({
    code: 'BAD_PART',
    message: expect.stringMatching(/group bank differs .*versions 1\).*versions 1, 2\)/),
  });
});

test("log time follows the node's clock", async () => {
  const bank = bankWith(0);
  const year2100 = Date.UTC(2100, 0);
  const { cluster, node } = await start(
    new FakeWorker({ bank }),
    bank,
    clock(() => year2100),
  );
  expect(await cluster.settle(node.of(bank).time())).toBeGreaterThan(year2100 - 3_600_000);
});

test('a part of the node that its groups inherit must be exported', async () => {
  const [bank, shared] = [bankWith(0), quorums(counts({ phase1: 1, phase2: 1 }))];
  await expect(start(new FakeWorker({ bank }), bank, shared)).rejects.toMatchObject({
    code: 'MISSING_PART',
    message: expect.stringContaining('export the missing part there'),
  });
  expect((await start(new FakeWorker({ bank, shared }), bank, shared)).inWorker()).toEqual(['bank']);
});

test('exported parts that the node does not have are not loaded', async () => {
  const bank = bankWith(0);
  const parent = new Container();
  parent.bind(LOGGER).toDynamicValue(() => expect.unreachable());
  const unused = { parent: parentContainer(parent), clock: clock(() => 0) };
  const { cluster, node } = await start(new FakeWorker({ bank, ...unused }), bank);
  expect(await cluster.settle(node.of(bank).time())).toBeGreaterThan(Date.UTC(2020, 0));
});

test('a log and a register that follows its members move to a worker only together', async () => {
  const [bank, cells] = [bankWith(0), group('cells', register({ membersOf: 'bank' }))];
  const other = replicated({ name: 'other', protocol: multiPaxos(), initial: {}, commands: {}, reads: {} });
  const inWorker = async (exports: Record<string, Part>) => (await start(new FakeWorker(exports), bank, cells, other)).inWorker();
  expect(await inWorker({ bank, other })).toEqual(['other']);
  expect(await inWorker({ cells, other })).toEqual(['other']);
  expect(await inWorker({ bank, cells })).toEqual(['bank', 'cells']);
});

test('a register that names none of several logs may follow any, so they all move to a worker only together', async () => {
  const [bank, cells] = [bankWith(0), group('cells', register())];
  const other = replicated({ name: 'other', protocol: multiPaxos(), initial: {}, commands: {}, reads: {} });
  const inWorker = async (exports: Record<string, Part>) => (await start(new FakeWorker(exports), bank, cells, other)).inWorker();
  expect(await inWorker({ bank, other })).toEqual([]);
  expect(await inWorker({ bank, cells })).toEqual([]);
  expect(await inWorker({ bank, cells, other })).toEqual(['bank', 'cells', 'other']);
});
