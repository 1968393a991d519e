import { group, multiPaxos, type Part, replicated, stateMachine } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { epaxos } from '@synod/epaxos';
import { describe, expect, test } from 'vitest';
import { bugLocationOf } from '../../../packages/core/src/replication/bug-stacks.js';
import { encodeThrown } from '../../../packages/core/src/replication/thrown-errors.js';
import { startSingleNode, VirtualCluster } from '../../support/virtual-cluster.js';

interface Shop {
  readonly missing?: { readonly items: readonly number[] };
}

// The bugs have the same message, so only their frames distinguish them.
const DEFINITION = {
  initial: {} as Shop,
  commands: {
    addItem: (shop: Shop) => shop.missing!.items.concat(1),
    dropItem: (shop: Shop) => shop.missing!.items.slice(1),
    reject: (): void => {
      throw new Error('the shop is closed');
    },
  },
  reads: { firstItem: (shop: Shop) => shop.missing!.items[0], lastItem: (shop: Shop) => shop.missing!.items.at(-1) },
};

const frameOf = (name: string): RegExp => new RegExp(`at \\S*${name} \\(.*bug-stacks\\.test\\.ts:\\d+:\\d+\\)`);
const errorsOf = (calls: readonly Promise<unknown>[]) => Promise.all(calls.map((call) => call.catch((error) => error) as Promise<Error>));
const topFrameOf = (error: unknown): string | undefined => (error as Error).stack?.split('\n')[1];

const start = async (...parts: Part[]) => {
  const cluster = new VirtualCluster({ parts }).startAll().autoAdvance();
  await cluster.sleep(2000);
  return cluster;
};

describe.each([
  ['Multi-Paxos', multiPaxos()],
  ['EPaxos', epaxos(undefined, { confirm: false })],
])('under %s', (name, protocol) => {
  const shop = replicated({ ...DEFINITION, protocol });

  test('a caller gets the stack of its own command or read from the local replica', async () => {
    const cluster = await start(shop);
    // Under Multi-Paxos, the leader's replica answers all commands.
    for (const id of name === 'EPaxos' ? cluster.running : [cluster.leader()]) {
      const calls = cluster.node(id).of(shop);
      const [rejected, added, dropped] = await errorsOf([calls.reject(), calls.addItem(), calls.dropItem()]);
      const reads = await errorsOf([calls.firstItem(), calls.lastItem()]);
      expect(topFrameOf(rejected)).toBeUndefined();
      expect([added, added!.cause, dropped!.cause, ...reads].map(topFrameOf)).toEqual(
        ['addItem', 'addItem', 'dropItem', 'firstItem', 'lastItem'].map((name) => expect.stringMatching(frameOf(name))),
      );
      expect(added!.message + reads[0]!.message).not.toContain('bug-stacks');
    }
  });

  test('each node that runs into a bug logs its name, file and line once', async () => {
    const cluster = await start(shop);
    for (const id of [...cluster.running, 'a']) {
      const calls = cluster.node(id).of(shop);
      await errorsOf([calls.reject(), calls.addItem(), calls.firstItem()]);
    }
    await cluster.sleep(1000);
    const count = (line: RegExp, name: string) => cluster.log.filter((each) => line.test(each) && frameOf(name).test(each)).length;
    expect([count(/\(addItem, |command addItem/, 'addItem'), count(/reads.firstItem/, 'firstItem'), count(/closed/, 'reject')]).toEqual([
      name === 'EPaxos' ? 3 : 1,
      3,
      0,
    ]);
  });
});

test('a caller on a follower gets the stack of a local read, and none for a command', async () => {
  const shop = replicated(DEFINITION);
  const cluster = await start(shop);
  const calls = cluster.node(cluster.follower()).of(shop);
  const options = { consistency: 'local' } as const;
  const errors = await errorsOf([calls.addItem(), calls.firstItem(undefined, options), calls.lastItem(undefined, options)]);
  expect(errors.map(topFrameOf)).toEqual([
    undefined,
    expect.stringMatching(frameOf('firstItem')),
    expect.stringMatching(frameOf('lastItem')),
  ]);
});

test('the same error at the same position of another group has its own stack', async () => {
  const one = replicated({ name: 'one', initial: {}, commands: { addItem: DEFINITION.commands.addItem } });
  const other = replicated({ name: 'other', initial: {}, commands: { dropItem: DEFINITION.commands.dropItem } });
  const node = await startSingleNode(one, other);
  const [added, dropped] = await errorsOf([node.of(one).addItem(), node.of(other).dropItem()]);
  expect(added!.message).toBe(dropped!.message);
  expect([added, dropped].map(topFrameOf)).toEqual([expect.stringMatching(frameOf('addItem')), expect.stringMatching(frameOf('dropItem'))]);
});

test('a bug after many throws in one batch has no stack, and is logged again once it has one', async () => {
  const shop = replicated(DEFINITION);
  const cluster = await start(shop);
  const calls = cluster.node(cluster.leader()).of(shop);
  const errors = await errorsOf([...Array.from({ length: 20 }, () => calls.addItem()), calls.dropItem()]);
  expect(topFrameOf(errors.at(-1))).toBeUndefined();
  await errorsOf([calls.dropItem()]);
  await cluster.sleep(1000);
  const located = (name: string) => cluster.log.filter((line) => line.includes(name)).map((line) => frameOf(name).test(line));
  expect([located('addItem'), located('dropItem').sort()]).toEqual([[true], [false, true]]);
});

test('a process without a replica gets the error without the stack', async () => {
  const shop = replicated(DEFINITION);
  const cluster = await start(shop);
  const calls = (await cluster.startAsync('web', { isClient: true })).of(shop);
  const errors = await errorsOf([calls.addItem(), calls.firstItem()]);
  expect(errors).toMatchObject([{ code: 'COMMAND_THREW' }, { code: 'QUERY_FAILED' }]);
  expect(errors.map(({ stack }) => stack).join()).not.toMatch(/addItem|firstItem/);
});

test('a bug in a custom state machine is located', async () => {
  const applyBadly = () => (({}) as Shop).missing!.items;
  const machine = stateMachine(() => ({ apply: () => applyBadly(), query: () => applyBadly(), snapshot: () => [], restore: () => {} }));
  const custom = group('custom', multiPaxos(), machine);
  const cluster = await start(custom);
  const client = cluster.node(cluster.leader()).of(custom);
  for (const error of await errorsOf([client.submit(1), client.query(1)])) expect(topFrameOf(error)).toMatch(frameOf('applyBadly'));
  expect(cluster.log.join('\n')).toMatch(frameOf('applyBadly'));
});

test('testValue throws with the stack of the bug', () => {
  const shop = testValue(replicated(DEFINITION), { logger: { ...console, warn: () => {} } });
  for (const name of ['addItem', 'lastItem'] as const)
    expect(() => shop[name]()).toThrow(expect.objectContaining({ stack: expect.stringMatching(frameOf(name)) }));
});

test('the encoded error does not depend on the stack', () => {
  const stackless = Object.assign(new TypeError('no cart'), { stack: undefined });
  expect(encodeThrown('slot 7', new TypeError('no cart'))).toEqual(encodeThrown('slot 7', stackless));
});

test('a location omits the frames of Node.js and of packages, and those that the message quotes', () => {
  const message = 'no cart\n    at quoted (/other.js:1:2)';
  const frames = [
    'new URL (node:internal/url:8:9)',
    'Array.map (<anonymous>)',
    'get (/node_modules/lib/get.js:1:2)',
    ...[3, 4, 5, 6].map((line) => `add (/shop.js:${line}:7)`),
  ];
  const stack = `TypeError: ${message}${frames.map((frame) => `\n    at ${frame}`).join('')}`;
  expect(bugLocationOf({ name: 'TypeError', message, stack })).toBe(
    ', at add (/shop.js:3:7), at add (/shop.js:4:7), at add (/shop.js:5:7)',
  );
});
