import {
  type CallError,
  colocated,
  isCallError,
  logOf,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  replicated,
  startNode,
} from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { expect, test } from 'vitest';
import { LONG_DEADLINE } from '../../support/single-node.js';

const ledger = {
  initial: { total: 0, notes: [] as string[] },
  commands: {
    add: (value: { total: number }, by: number) => (value.total += by),
    note: (value: { notes: string[] }, text: string) => value.notes.push(text) > 0,
    clear: (value: { total: number }) => void (value.total = 0),
  },
  reads: { total: (value: { readonly total: number }) => value.total },
};

test('the change feed of a replicated value yields each command with its name and a typed argument', async () => {
  const value = replicated(ledger);
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage()];
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts, value);
  await node.of(value).add(2, LONG_DEADLINE);
  await node.of(value).note('two', LONG_DEADLINE);
  await node.of(value).clear(undefined, LONG_DEADLINE);
  const heard: string[] = [];
  for await (const { command, result } of node.of(logOf(value)).changes()) {
    const told: number | boolean | undefined = result ?? undefined;
    switch (command?.[0]) {
      case 'add':
        heard.push(`${command[1].toFixed(1)} ${told}`);
        break;
      case 'note':
        heard.push(command[1].toUpperCase());
        break;
      case 'clear':
        heard.push(`${command.length}`);
        break;
    }
    if (heard.length === 3) break;
  }
  expect(heard).toEqual(['2.0 2', 'TWO', '1']);
  // As before: any call by name.
  expect(await node.of(value.group).submit(['add', 1], LONG_DEADLINE)).toBe(1);
  await node.stop();
});

test('a replicated value may be one of EPaxos, whose keys are those of its calls', async () => {
  const shop = replicated({
    initial: {} as Record<string, number>,
    commands: { add: (value, [article, count]: readonly [string, number]) => (value[article] = (value[article] ?? 0) + count) },
    reads: { count: (value, article: string) => value[article] ?? 0 },
    protocol: epaxos({
      command: ([, argument]) => (argument as readonly [string])[0],
      query: ([, article]) => article as string,
    }),
  });
  const plain = replicated({ ...ledger, name: 'plain', protocol: epaxos() });
  const network = new MemoryNetwork();
  const start = (self: string) =>
    startNode({ self, cluster: colocated(['a', 'b']) }, memoryTransport(network), memoryStorage(), shop, plain);
  const [a, b] = await Promise.all([start('a'), start('b')]);
  expect(await a.of(shop).add(['tea', 2], LONG_DEADLINE)).toBe(2);
  expect(await b.of(shop).count('tea', LONG_DEADLINE)).toBe(2);
  expect(await b.of(plain).add(3, LONG_DEADLINE)).toBe(3);
  expect(a.status().groups.replicated?.protocol).toBe('epaxos/1');
  await Promise.all([a.stop(), b.stop()]);
});

/** Compiles: an unknown outcome has a `retry`, and others have none. */
export const typed = async (error: CallError | Error): Promise<unknown> => {
  if (!isCallError(error)) throw error;
  if (error.code === 'UNKNOWN_OUTCOME') return error.retry({ deadline: 1_000 });
  // @ts-expect-error
  return error.retry;
};
