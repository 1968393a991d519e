import { colocated, group, msgpack, multiPaxos, partitioned, replicated, state } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { encodeCommands, replicatedSizeOf } from '../../../packages/core/src/replication/log/batch-encoding.js';
import { Replica } from '../../../packages/core/src/replication/replica.js';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { endLegacyFormat, settingsFor } from '../../support/legacy-format.js';
import { LogBuilder, ReplicaDriver } from '../../support/replica-driver.js';
import { showDataInMessages } from '../../support/show-data.js';
import { startSingleNode, VirtualCluster } from '../../support/virtual-cluster.js';

showDataInMessages();

const CURRENT = { Replica, msgpack, encodeCommands };

class NoFundsError extends Error {
  override readonly name = 'NoFundsError';
  readonly code = 'NO_FUNDS';
  readonly retry = (): void => {};

  constructor(readonly account: object) {
    super('insufficient funds');
  }
}

const executions = { count: 0 };

const bank = () =>
  state({
    initial: { account: { balance: 0n, tags: new Set(['new']) } },
    apply: ({ account }, amount: number) => {
      executions.count++;
      account.balance += BigInt(amount);
      if (account.balance < 0n) throw new NoFundsError({ ...account });
      return Number(account.balance);
    },
    read: ({ account }, _: 'balance') => Number(account.balance),
  });

const outcomeOf = (call: Promise<unknown>): Promise<unknown> => call.catch(({ code }) => code);

test.each([
  ['multiPaxos', group('bank', multiPaxos(), bank())],
  ['fastPaxos', group('bank', fastPaxos(), bank())],
  ['epaxos', group('bank', epaxos(bank(), undefined, { confirm: false }))],
  ['speculativePaxos', group('bank', speculativePaxos(bank(), { confirm: false }))],
])('under %s, the caller receives the name, message, code and plain properties of the error', async (_, accounts) => {
  const client = (await startSingleNode(accounts)).of(accounts);
  await client.submit(2);
  const error = (await client.submit(-5).catch((thrown) => thrown)) as Error;
  expect(error).toMatchObject({ name: 'RefusedError', code: 'COMMAND_THREW', message: expect.stringContaining('insufficient funds') });
  expect(error.cause).toBeInstanceOf(Error);
  expect(error.cause).toMatchObject({ name: 'NoFundsError', message: 'insufficient funds' });
  expect({ ...(error.cause as object) }).toEqual({ code: 'NO_FUNDS', account: { balance: -3n, tags: new Set(['new']) } });
  expect(await client.query('balance')).toBe(2);
});

const cyclic = (): object => {
  const error = Object.assign(new Error('cyclic'), { code: 7, links: [] as unknown[] });
  error.links.push(error.links);
  return error;
};
const brokenGetter = (): object =>
  Object.defineProperty(new Error('getter'), 'broken', { enumerable: true, get: () => expect.unreachable() });

test.each<[string, () => unknown, object | undefined]>([
  ['a string', () => 'sold out', { name: 'Error', message: 'sold out' }],
  ['undefined', () => undefined, { message: 'undefined' }],
  ['a plain object', () => ({ code: 'SOLD_OUT', left: 0 }), { code: 'SOLD_OUT', left: 0 }],
  ['an error with a cyclic property', cyclic, { message: 'cyclic', code: 7 }],
  ['a huge error', () => Object.assign(new Error('x'.repeat(1e6)), { rows: 'y'.repeat(1e6), id: 1 }), { message: 'x'.repeat(4096), id: 1 }],
  ['an error whose getter throws', brokenGetter, undefined],
])('a command may throw %s', async (_, thrown, cause) => {
  const value = replicated({
    initial: {},
    commands: {
      fail: () => {
        throw thrown();
      },
    },
    reads: {},
  });
  const calls = (await startSingleNode(value)).of(value);
  const error = (await calls.fail().catch((caught) => caught)) as Error;
  expect({ code: Reflect.get(error, 'code'), cause: error.cause }).toMatchObject({ code: 'COMMAND_THREW', cause });
});

test('each command of a batch runs once, and errors that do not fit in the reply lose only their details', async () => {
  const accounts = group('bank', multiPaxos({ resultBytes: 4096 }), bank());
  const client = (await startSingleNode(accounts)).of(accounts);
  await client.submit(100);
  executions.count = 0;
  const { stackTraceLimit } = Error;
  const outcomes = await Promise.all(Array.from({ length: 200 }, () => outcomeOf(client.submit(-1))));
  expect(outcomes).toEqual([...Array.from({ length: 100 }, (_, i) => 99 - i), ...new Array(100).fill('COMMAND_THREW')]);
  expect([executions.count, Error.stackTraceLimit]).toEqual([200, stackTraceLimit]);
});

test('a throw undoes only its own command in partitions that share a log', async () => {
  const accounts = partitioned('bank', { partitions: 2, logs: 1 }, multiPaxos(), bank());
  const client = (await startSingleNode(accounts)).of(accounts);
  const calls = [0, 1, 0, 1, 0].map((partition, i) => outcomeOf(client.all[partition]!.submit(i === 2 || i === 3 ? -9 : 1)));
  expect(await Promise.all(calls)).toEqual([1, 1, 'COMMAND_THREW', 'COMMAND_THREW', 2]);
});

test('throws take no time and no log entry while a node is down, and replay after a crash', async () => {
  const accounts = group('bank', multiPaxos(), bank());
  const cluster = new VirtualCluster({ topology: colocated(['a', 'b', 'c']) }).autoAdvance();
  const start = (id: string) => cluster.startAsync(id, { parts: [accounts] });
  const [a] = await Promise.all([start('a'), start('b'), start('c')]);
  await a.of(accounts).submit(1);
  cluster.crash('c');
  await a.of(accounts).submit(1, { deadline: 30_000 });
  const applied = (): number => a.status().groups.bank?.applied as number;
  await a.of(accounts).query('balance');
  const before = applied();
  for (let i = 0; i < 20; i++) expect(await outcomeOf(a.of(accounts).submit(-9, { deadline: 100 }))).toBe('COMMAND_THREW');
  await a.of(accounts).query('balance');
  expect(applied() - before).toBe(20);
  for (const id of ['a', 'b']) cluster.crash(id);
  const nodes = await Promise.all([start('a'), start('b'), start('c')]);
  expect(await Promise.all(nodes.map((node) => node.of(accounts).query('balance', { deadline: 30_000 })))).toEqual([2, 2, 2]);
});

test('in log format 11, a node whose writes differ is repaired although the value is large, and results always differ', async () => {
  const program = (fee: number) =>
    replicated({
      initial: { ballast: 'x'.repeat(2 << 20), balance: 1000 },
      protocol: multiPaxos({ format: 11 }),
      commands: { stamp: () => Math.random(), charge: (value) => void (value.balance -= fee) },
      reads: {},
    });
  const cluster = new VirtualCluster({ mayFail: true }).autoAdvance();
  const right = program(1);
  const nodes = await Promise.all([right, right, program(2)].map((part, i) => cluster.startAsync('abc'[i] as string, { parts: [part] })));
  for (const command of ['stamp', 'charge'] as const) {
    await nodes[0]?.of(right)[command]();
    await cluster.sleep(5000);
  }
  expect(cluster.log.join('\n')).toMatch(/differently from [ab].*has replaced its state/s);
});

test('in log format 11, the writes of a node from before it joined are compared', async () => {
  const program = (fee: number) =>
    replicated({
      initial: { ballast: 'x'.repeat(100_000), balance: 9 },
      protocol: multiPaxos({ format: 11 }),
      commands: { charge: (value) => void (value.balance -= fee) },
      reads: {},
    });
  const cluster = new VirtualCluster({ mayFail: true }).autoAdvance();
  const right = program(1);
  const [a] = await Promise.all(['a', 'b', 'c'].map((id) => cluster.startAsync(id, { parts: [right] })));
  await a?.of(right).charge();
  await cluster.sleep(3000);
  await cluster.startAsync('d', { parts: [program(2)], joins: true });
  await a?.of(right.group).changeMembers({ add: ['d'] });
  await cluster.sleep(10_000);
  expect(cluster.log.join('\n')).toMatch(/charge.* differently from [ab].*has replaced its state/s);
});

test('in log format 11, a node whose migration of a large value differs is repaired', async () => {
  const protocol = multiPaxos({ format: 11 });
  const v1 = replicated({ protocol, initial: { ballast: 'x'.repeat(100_000), fee: 0 }, commands: { noop: () => {} }, reads: {} });
  const cluster = new VirtualCluster({ mayFail: true }).autoAdvance();
  const before = await Promise.all(['a', 'b', 'c'].map((id) => cluster.startAsync(id, { parts: [v1] })));
  await before[0]?.of(v1).noop();
  await Promise.all(before.map((node) => node.stop()));
  const start = (id: string) =>
    cluster.startAsync(id, { parts: [v1.next({ migrate: (value) => ({ ...value, fee: id === 'c' ? 2 : 1 }) })] });
  await Promise.all(['a', 'b', 'c'].map(start));
  await cluster.sleep(10_000);
  expect(cluster.log.join('\n')).toMatch(/slot \d+ differently from [ab].*has replaced its state/s);
});

test('callers receive their errors once a log in format 9 has switched', async () => {
  const cluster = new VirtualCluster({ topology: colocated(['a']) }).autoAdvance();
  const [old, current] = [group('bank', multiPaxos(settingsFor(9)), bank()), group('bank', multiPaxos(), bank())];
  const before = await cluster.startAsync('a', { parts: [old] });
  expect(await outcomeOf(before.of(old).submit(-1))).toBe('COMMAND_THREW');
  await before.stop();
  endLegacyFormat();
  const client = (await cluster.startAsync('a', { parts: [current] })).of(current);
  await expect(client.submit(-1)).rejects.toMatchObject({ cause: { code: 'NO_FUNDS' } });
});

test('replicas whose error messages differ agree, and count the same bytes towards the limit of the sessions', () => {
  const executed = ['no', 'no such account'].map((message) => {
    const fail = (): never => {
      throw new Error(message);
    };
    const [driver, log] = [new ReplicaDriver(CURRENT, state({ initial: {}, apply: fail, read: () => 0 })), new LogBuilder(CURRENT)];
    const results = [log.barrier(10), log.open(), log.batch([1, 2])].map((entry) => driver.execute(entry).results).at(-1) as Uint8Array;
    return { length: results.length, replicated: [replicatedSizeOf(results), driver.replica.lastDigest] };
  });
  expect(executed[0]?.length).not.toBe(executed[1]?.length);
  expect(executed[0]?.replicated).toEqual(executed[1]?.replicated);
});
