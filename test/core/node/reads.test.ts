import { group, multiPaxos, replicated, state } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { startSingleNode } from '../../support/virtual-cluster.js';

const initial = { scores: [3, 1, 2] };
const push = (value: typeof initial, score: number): number => value.scores.push(score);
const best = (value: { readonly scores: readonly number[] }): readonly number[] => value.scores.toSorted((a, b) => b - a);

test('"reads" and "queries" of replicated({ … }) are equivalent', async () => {
  const now = replicated({ initial, commands: { push }, reads: { best } });
  const older = replicated({ initial, commands: { push }, queries: { best } });
  for (const part of [now, older]) {
    const client = (await startSingleNode(part)).of(part);
    expect(await client.push(4)).toBe(4);
    expect(await client.best()).toEqual([4, 3, 2, 1]);
  }
});

test('"read" and "query" of state({ … }) are equivalent, also in a later version', async () => {
  const first = state({ initial, apply: push, read: best });
  const migrate = (value: typeof initial): typeof initial => value;
  for (const machine of [
    first,
    state({ initial, apply: push, query: best }),
    state({ version: 2, before: first, migrate, apply: push, read: best }),
    state({ version: 2, before: first, migrate, apply: push, query: best }),
  ]) {
    const scores = group('scores', multiPaxos(), machine);
    const client = (await startSingleNode(scores)).of(scores);
    expect(await client.submit(4)).toBe(4);
    expect(await client.query(undefined)).toEqual([4, 3, 2, 1]);
  }
});

describe('a definition is refused', () => {
  const first = replicated({ initial, commands: { push } });
  const machine = state({ initial, apply: push, read: best });
  const migrate = (value: unknown): unknown => value;
  const late = async (): Promise<void> => {};

  test.each<[string, () => unknown, string]>([
    ['an async command', () => replicated({ initial, commands: { late } }), 'replicated({ … }): commands.late is async'],
    ['an async query', () => replicated({ initial, commands: {}, queries: { late } }), 'replicated({ … }): queries.late is async'],
    ['an async read', () => replicated({ initial, commands: {}, reads: { late } } as never), 'replicated({ … }): reads.late is async'],
    [
      'an async command in a later version',
      () => replicated({ version: 2, before: first, migrate, commands: { late } } as never),
      'replicated({ … }): commands.late is async',
    ],
    [
      'a read that is an async generator',
      () => replicated({ initial, commands: {}, reads: { async *each() {} } } as never),
      'replicated({ … }): reads.each is async',
    ],
    ['an async apply', () => state({ initial, apply: late, query: best }), 'state({ … }): apply is async'],
    ['an async query', () => state({ initial, apply: push, query: late }), 'state({ … }): query is async'],
    ['an async read', () => state({ initial, apply: push, read: late } as never), 'state({ … }): read is async'],
    [
      'an async apply in a later version',
      () => state({ version: 2, before: machine, migrate, apply: late, read: best } as never),
      'state({ … }): apply is async',
    ],
    [
      'a command that is a generator',
      () => replicated({ initial, commands: { *each() {} }, reads: {} }),
      'replicated({ … }): commands.each is a generator, which does nothing when it is called',
    ],
    [
      'a misnamed option, which would be ignored',
      () => replicated({ initial, commands: { push }, read: { best } } as never),
      'has no option "read". Use "reads"',
    ],
    ['"read" beside "query"', () => state({ initial, apply: push, read: best, query: best } as never), 'has both "read" and "query"'],
    ['a "read" that is no function', () => state({ initial, apply: push, read: 'best' } as never), 'read is string'],
  ])('for %s', (_, define, message) => {
    expect(define).toThrow(expect.objectContaining({ code: 'BAD_STATE_MACHINE', message: expect.stringContaining(message) }));
  });
});

test.each(['reads', 'queries'])(
  'a function in "%s" that returns a promise fails with its name, and the node keeps running',
  async (kind) => {
    const late = (): Promise<never> => Promise.reject(new Error('too late'));
    const part = replicated({ initial, commands: { push }, [kind]: { late } });
    const node = await startSingleNode(part);
    const calls = node.of(part) as unknown as { late(): Promise<unknown> };
    await expect(calls.late()).rejects.toThrow(`replicated({ … }): ${kind}.late returned a promise`);
    expect(await node.of(part).push(4)).toBe(4);
  },
);

test.each(['read', 'query'])('a "%s" that returns a promise fails with its name', async (kind) => {
  const scores = group('scores', multiPaxos(), state({ initial, apply: push, [kind]: () => Promise.resolve(1) } as never));
  const node = await startSingleNode(scores);
  await expect(node.of(scores).query(undefined as never)).rejects.toThrow(`state({ … }): ${kind} returned a promise`);
});

test('a state machine without "read" accepts commands, and rejects queries with the reason', async () => {
  const scores = group('scores', multiPaxos(), state({ initial, apply: push } as never));
  const node = await startSingleNode(scores);
  expect(await node.of(scores).submit(4 as never)).toBe(4);
  await expect(node.of(scores).query(undefined as never)).rejects.toThrow('state({ … }) has no function "read", so it cannot be queried');
});
