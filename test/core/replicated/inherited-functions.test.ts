import { Replicated, replicated, watch$ } from '@synod/core';
import { expect, expectTypeOf, test } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { part } from '../../support/part.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const v1 = replicated({
  name: 'account',
  initial: { total: 0 },
  commands: { add: (value, by: number) => (value.total += by), reset: (value) => void (value.total = 0) },
  reads: { total: (value) => value.total, isEmpty: (value) => value.total === 0 },
});

const v2 = v1.next({ commands: { add: (value, by: number) => (value.total += Math.abs(by)) } });

const v3 = v2.next({
  migrate: (old) => ({ ...old, notes: [`opened with ${old.total}`] }),
  commands: { note: (value, text: string) => value.notes.push(text) },
  reads: { notes: (value) => value.notes },
  remove: ['reset', 'isEmpty'],
});

const versions = (cluster: VirtualCluster): unknown[] => cluster.running.map((id) => cluster.node(id).status().groups.account?.version);

const deploy = (cluster: VirtualCluster, value: Replicated<unknown>, ids = cluster.running): void => {
  for (const id of ids) {
    cluster.restart(id, { parts: [value] });
    cluster.run(5000);
  }
};

test('a replaced command takes effect once every node has it, and the value and the other functions are inherited', async () => {
  const cluster = new VirtualCluster({ parts: [v1] }).startAll();
  deploy(cluster, v2, ['a', 'b']);
  const account = cluster.node('a').of(v2);
  expect(await cluster.settle(account.add(-1))).toBe(-1);

  deploy(cluster, v2, ['c']);
  expect(versions(cluster)).toEqual([2, 2, 2]);
  expect(await cluster.settle(account.add(-5))).toBe(4);
  await cluster.settle(account.reset());
  expect(await cluster.settle(account.isEmpty())).toBe(true);
});

test('a version can migrate the value, add functions and remove functions, and its types follow', async () => {
  const cluster = new VirtualCluster({ parts: [v1] }).startAll();
  await cluster.settle(cluster.node('a').of(v1).add(7));
  deploy(cluster, v3, ['a']);
  const account = cluster.node('a').of(v3);
  await expect(cluster.settle(account.note('early'))).rejects.toMatchObject({ code: 'NEWER_VERSION' });

  deploy(cluster, v3, ['b', 'c']);
  expect(versions(cluster)).toEqual([3, 3, 3]);
  await cluster.settle(account.note('late'));
  expect(await cluster.settle(account.notes())).toEqual(['opened with 7', 'late']);
  expect(await cluster.settle(account.add(-1))).toBe(8);
  expect(Object.keys(account).sort()).toEqual(['add', 'note', 'notes', 'total']);
  expectTypeOf(account.notes).returns.toEqualTypeOf<Promise<string[]>>();
  expectTypeOf(account.add).parameter(0).toEqualTypeOf<number>();
  expectTypeOf(account).not.toHaveProperty('reset');
});

test('a version can choose its number and wait for the operator', async () => {
  const v10 = v1.next({ version: 10, activation: 'manual' });
  const cluster = new VirtualCluster({ parts: [v1] }).startAll();
  deploy(cluster, v10);
  expect(versions(cluster)).toEqual([1, 1, 1]);
  await cluster.settle(cluster.node('a').of(v10).upgrade());
  expect(versions(cluster.run(1000))).toEqual([10, 10, 10]);

  deploy(cluster, v10.next({}));
  expect(versions(cluster)).toEqual([11, 11, 11]);
});

test('a version inherits the name, the protocol and the further parts', () => {
  const [protocol, further] = [fastPaxos(), part(() => {})];
  const next = replicated({ name: 'fast', protocol, initial: {}, commands: {} }, further).next({}).next({});
  expect(next.group.name).toBe('fast');
  expect(next.protocol).toBe(protocol);
  expect(next.group.parts).toContain(further);
});

test('reads are inherited, and a read may replace a command', async () => {
  const old = replicated({ initial: { total: 3 }, commands: { get: (value) => value.total }, reads: { total: (value) => value.total } });
  const next = old.next({ changed: ['get'], reads: { get: (value) => String(value.total) } });
  const cluster = new VirtualCluster({ parts: [next] }).startAll();
  const client = cluster.node('a').of(next);
  expect(next.commands).toEqual([]);
  expect(await cluster.settle(Promise.all([client.total(), client.get()]))).toEqual([3, '3']);
});

test('the compiler rejects a version that the inherited functions do not suit', () => {
  // @ts-expect-error: the inherited commands need `total`.
  v1.next({ migrate: () => ({ sum: 0 }) });
  // @ts-expect-error: without `migrate`, the value has no `notes`.
  v1.next({ commands: { note: (value: { total: number; notes: string[] }) => value.notes.length } });
  // @ts-expect-error: a read cannot modify the value.
  v1.next({ reads: { clear: (value) => (value.total = 0) } });
  // @ts-expect-error: a command cannot be async.
  expect(() => v1.next({ commands: { later: async () => 1 } })).toThrow('is async');
});

test.each([
  ['no options', undefined, 'BAD_STATE_MACHINE', 'not an object'],
  ['a misspelled option', { command: {} }, 'BAD_STATE_MACHINE', 'no option "command"'],
  ['an initial value', { initial: {} }, 'BAD_STATE_MACHINE', 'no option "initial"'],
  ['a function as commands', { commands: () => {} }, 'BAD_STATE_MACHINE', 'must be objects'],
  ['a command that is not a function', { commands: { add: null } }, 'BAD_STATE_MACHINE', 'commands.add'],
  ['a name as both a command and a read', { commands: { x: () => 1 }, reads: { x: () => 1 } }, 'BAD_STATE_MACHINE', 'both a command'],
  ['a migrate that is not a function', { migrate: {} }, 'BAD_STATE_MACHINE', 'migrate is not a function'],
  ['a single name as remove', { remove: 'reset' }, 'BAD_STATE_MACHINE', 'not an array'],
  ['the removal of an unknown name', { remove: ['rest'] }, 'BAD_STATE_MACHINE', 'cannot remove "rest"'],
  ['a name that is removed and defined', { remove: ['add'], commands: { add: () => 1 } }, 'BAD_STATE_MACHINE', 'both removed and defined'],
  ['a version number that does not increase', { version: 1 }, 'BAD_VERSION', 'higher integer'],
])('next refuses %s', (_, changes, code, problem) => {
  expect(() => v1.next(changes as never)).toThrow(expect.objectContaining({ code, message: expect.stringContaining(problem) }));
});

test('next refuses a value that was not defined with replicated', () => {
  const constructed = new Replicated(v1.group, [], [], v1.protocol, v1.machine);
  expect(() => constructed.next({})).toThrow(expect.objectContaining({ code: 'BAD_VERSION' }));
});

const reshaped = replicated({
  version: 2,
  before: v1,
  migrate: ({ total }) => ({ total, reasons: [] as string[] }),
  commands: { add: (value, { by, reason }: { by: number; reason: string }) => value.reasons.push(reason) && (value.total += by) },
  reads: { total: ({ total, reasons }) => ({ total, reasons }), count: (value) => value.reasons.length },
  changed: ['add', 'total'],
  keep: ['isEmpty'],
});

test('until the switch, new and changed functions are refused, and kept ones run', async () => {
  const cluster = new VirtualCluster({ parts: [v1] }).startAll();
  deploy(cluster, reshaped, ['a']);
  const account = cluster.node('a').of(reshaped);
  const calls = [() => account.add({ by: 1, reason: 'early' }), account.count, () => account.total(undefined, { consistency: 'local' })];
  for (const call of calls) await expect(cluster.settle<unknown>(call())).rejects.toMatchObject({ code: 'NEWER_VERSION' });
  expect(await cluster.settle(account.isEmpty())).toBe(true);
  const seen: unknown[] = [];
  watch$(account, 'total').subscribe((total) => seen.push(total));

  deploy(cluster, reshaped, ['b', 'c']);
  expect(seen).toEqual([{ total: 0, reasons: [] }]);
  await cluster.settle(account.add({ by: 2, reason: 'late' }));
  expect(await cluster.settle(account.total())).toEqual({ total: 2, reasons: ['late'] });
  expect(await cluster.settle(account.isEmpty())).toBe(false);
  expect(Object.keys(account).sort()).toEqual(['add', 'count', 'isEmpty', 'total']);
  expectTypeOf(account).not.toHaveProperty('reset');
});

test('the compiler demands the declaration of each changed signature', () => {
  const old = replicated({ initial: { n: 0 }, commands: { set: (value, { n }: { n: number }) => (value.n = n) } });
  const withOption = (value: { n: number }, { n, max = n }: { n: number; max?: number }) => (value.n = Math.min(n, max));
  old.next({ commands: { set: (value, given: { n: number }) => (value.n = -given.n) } });
  old.next({ commands: { set: withOption }, changed: ['set'] });
  // @ts-expect-error: the old function would ignore `max`.
  old.next({ commands: { set: withOption } });
  // @ts-expect-error: the result differs.
  old.next({ commands: { set: (value, { n }: { n: number }) => String((value.n = n)) } });
  // @ts-expect-error: the argument differs.
  replicated({ version: 2, before: old, migrate: (value) => value, commands: { set: (value, n: number) => (value.n = n) } });
  // @ts-expect-error: the name is misspelled.
  expect(() => old.next({ changed: ['sett'] })).toThrow('changed names "sett"');
  // @ts-expect-error: the name is misspelled.
  expect(() => replicated({ version: 2, before: old, migrate: (value) => value, commands: {}, keep: ['sett'] })).toThrow(
    'keep names "sett"',
  );
});
