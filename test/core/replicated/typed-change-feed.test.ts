import { type CallError, colocated, isCallError, replicated } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { expect, test } from 'vitest';
import { logOf } from '../../../packages/core/src/replicated/value-client-types.js';
import { startSingleNode, VirtualCluster } from '../../support/virtual-cluster.js';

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
  const node = await startSingleNode(value);
  await node.of(value).add(2);
  await node.of(value).note('two');
  await node.of(value).clear();
  const seen: string[] = [];
  for await (const { command, result } of node.of(logOf(value)).changes()) {
    const typedResult: number | boolean | undefined = result ?? undefined;
    switch (command?.[0]) {
      case 'add':
        seen.push(`${command[1].toFixed(1)} ${typedResult}`);
        break;
      case 'note':
        seen.push(command[1].toUpperCase());
        break;
      case 'clear':
        seen.push(`${command.length}`);
        break;
    }
    if (seen.length === 3) break;
  }
  expect(seen).toEqual(['2.0 2', 'TWO', '1']);
  // The underlying group still accepts any call by name.
  expect(await node.of(value.group).submit(['add', 1])).toBe(1);
  await node.stop();
});

test('a replicated value can run on EPaxos, with conflict keys taken from its calls', async () => {
  const shop = replicated({
    initial: {} as Record<string, number>,
    commands: { add: (value, [article, count]: readonly [string, number]) => (value[article] = (value[article] ?? 0) + count) },
    reads: { count: (value, article: string) => value[article] ?? 0 },
    protocol: epaxos(
      {
        command: ([, argument]) => (argument as readonly [string])[0],
        query: ([, article]) => article as string,
      },
      { confirm: false },
    ),
  });
  const plain = replicated({ ...ledger, name: 'plain', protocol: epaxos(undefined, { confirm: false }) });
  const cluster = new VirtualCluster({ topology: colocated(['a', 'b']), parts: [shop, plain] }).autoAdvance();
  const [a, b] = await Promise.all([cluster.startAsync('a'), cluster.startAsync('b')]);
  expect(await a.of(shop).add(['tea', 2])).toBe(2);
  expect(await b.of(shop).count('tea')).toBe(2);
  expect(await b.of(plain).add(3)).toBe(3);
  expect(a.status().groups.replicated?.protocol).toBe('epaxos/1');
  await Promise.all([a.stop(), b.stop()]);
});

/** Type test: only an unknown outcome has `retry`. */
export const typed = async (error: CallError | Error): Promise<unknown> => {
  if (!isCallError(error)) throw error;
  if (error.code === 'UNKNOWN_OUTCOME') return error.retry({ deadline: 1_000 });
  // @ts-expect-error
  return error.retry;
};
