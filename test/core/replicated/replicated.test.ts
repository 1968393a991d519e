import { colocated, group, multiPaxos, RefusedError, type Replicated, replicated, state } from '@synod/core';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { startSingleNode, VirtualCluster } from '../../support/virtual-cluster.js';

interface Claim {
  readonly tenant: string;
  readonly owner: string;
}

const tenants = () =>
  replicated({
    name: 'tenants',
    initial: { owners: {} as Record<string, string>, drawn: [] as number[] },
    commands: {
      claim: (state, { tenant, owner }: Claim) => (state.owners[tenant] ??= owner),
      draw: (state, _: undefined, { random }) => state.drawn.push(random()),
      reset: (state) => {
        state.owners = {};
      },
    },
    reads: {
      ownerOf: (state, tenant: string) => state.owners[tenant],
      count: (state) => Object.keys(state.owners).length,
      drawn: (state) => state.drawn,
    },
  });

const three = <Client>(part: Replicated<Client>): readonly Client[] => {
  const cluster = new VirtualCluster({ parts: [part] }).startAll().autoAdvance();
  return cluster.running.map((id) => cluster.node(id).of(part));
};

test('commands and queries are called by their names, with the types of their functions', async () => {
  const [a, b, c] = three(tenants());
  expect(await a!.claim({ tenant: 't1', owner: 'ada' })).toBe('ada');
  expect(await b!.claim({ tenant: 't1', owner: 'bob' })).toBe('ada');
  expect(await c!.ownerOf('t1')).toBe('ada');
  expect(await c!.count(undefined, { consistency: 'sequential' })).toBe(1);
  await a!.reset();
  expect(await b!.ownerOf('t1')).toBeUndefined();
  expectTypeOf(a!.claim).parameter(0).toEqualTypeOf<Claim>();
  expectTypeOf(a!.count).returns.resolves.toEqualTypeOf<number>();
  expectTypeOf(a!.ownerOf).returns.resolves.toEqualTypeOf<string | undefined>();
});

test('random numbers are the same on every replica, and differ between commands', async () => {
  const clients = three(tenants());
  await Promise.all(Array.from({ length: 30 }, (_, i) => clients[i % 3]!.draw()));
  // A linearizable read brings each replica up to date.
  const drawn = await Promise.all(
    clients.map(async (client) => {
      await client.count();
      return client.drawn(undefined, { consistency: 'local' });
    }),
  );
  expect(drawn[0]).toHaveLength(30);
  expect(new Set(drawn[0]).size).toBe(30);
  expect(drawn[0]!.every((number) => number >= 0 && number < 1)).toBe(true);
  expect(drawn[1]).toEqual(drawn[0]);
  expect(drawn[2]).toEqual(drawn[0]);
});

describe('replicated({ … }) refuses', () => {
  test('a command that this node does not know, before anything is sent', async () => {
    const part = tenants();
    const node = await startSingleNode(part);
    await expect(node.of(part.group).submit(['toString'])).rejects.toThrow('there is no command "toString"; there are claim, draw, reset');
    await expect(node.of(part.group).query(['claim'])).rejects.toThrow('there is no query "claim"; there are ownerOf, count, drawn');
    await expect(node.of(part).claim((() => {}) as never)).rejects.toBeInstanceOf(RefusedError);
    expect(() => node.of('tenants' as never)).toThrow('node.of was given "tenants". Pass the same part');
    expect(() => node.of(part.group).changes('x/tenants/5.0' as never)).toThrow('Pass an options object, such as { after: position }');
  });

  test.each<[string, object, string]>([
    ['an immutable initial value', { initial: 1, commands: {} }, 'initial is number'],
    ['a command that is not a function', { initial: {}, commands: { add: 1 } }, 'commands.add is number; it must be a function'],
    ['a command named "then"', { initial: {}, commands: Object.fromEntries([['then', () => 1]]) }, 'cannot be called "then"'],
    [
      'a command and a read with the same name',
      { initial: {}, commands: { get: () => 1 }, reads: { get: () => 1 } },
      'get is both a command and a read',
    ],
    [
      'the former name of reads',
      { initial: {}, commands: {}, queries: {} },
      'Use "reads". If the group has a log below format 7, also set legacyInitial: true',
    ],
    ['a legacyInitial that is no boolean', { initial: {}, commands: {}, legacyInitial: 'yes' }, 'legacyInitial is string'],
    ['a definition without commands', { initial: {} }, 'commands is undefined'],
    ['a later version without the one before', { version: 2, commands: {} }, 'version is 2, but "before" is missing'],
    ['a migration without a previous version', { migrate: () => ({}), commands: {} }, '"migrate" is set, but "before" is missing'],
    ['an undefined previous version', { version: 2, before: undefined, migrate: () => ({}), commands: {} }, 'before is undefined'],
    [
      'a version that is a string',
      { version: '2', before: tenants(), migrate: () => ({}), commands: {} },
      'version is "2", and the previous version is 1',
    ],
    [
      'the former name of activation',
      { version: 2, inForce: 'by call', before: tenants(), migrate: () => ({}), commands: {} },
      'has no option "inForce". Use "activation"',
    ],
  ])('%s', (_, options, message) => {
    expect(() => replicated(options as never)).toThrow(message);
  });
});

test.each<[string, (old: { owners: Record<string, string> }) => unknown, string]>([
  ['returns nothing', (old) => void Object.assign(old, { changes: 0 }), 'returned undefined'],
  ['is async', async (old) => old, 'returned a Promise'],
])('a migration that %s does not take effect, because the state would be lost', async (_, migrate, message) => {
  const first = tenants();
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [first] }).startAll().autoAdvance();
  await cluster.node('a').of(first).claim({ tenant: 't1', owner: 'ada' });
  const second = replicated({ version: 2, before: first, migrate, commands: {} } as never);
  const upgrade = cluster
    .restart('a', { parts: [second] })
    .of(second.group)
    .upgrade();
  await expect(upgrade).rejects.toMatchObject({ code: 'NEWER_VERSION' });
  expect(cluster.log).toEqual([expect.stringContaining(message)]);
  const again = cluster.restart('a', { parts: [first] });
  expect(await again.of(first).ownerOf('t1')).toBe('ada');
});

describe('reads', () => {
  const initial = { scores: [3, 1, 2] };
  const push = (value: typeof initial, score: number): number => value.scores.push(score);
  const best = (value: { readonly scores: readonly number[] }): readonly number[] => value.scores.toSorted((a, b) => b - a);

  test('"read" of state({ … }) answers queries, also in a later version', async () => {
    const first = state({ initial, apply: push, read: best });
    const migrate = (value: typeof initial): typeof initial => value;
    for (const machine of [first, state({ version: 2, before: first, migrate, apply: push, read: best })]) {
      const scores = group('scores', multiPaxos(), machine);
      const client = (await startSingleNode(scores)).of(scores);
      expect(await client.submit(4)).toBe(4);
      expect(await client.query(undefined)).toEqual([4, 3, 2, 1]);
    }
  });

  test('a command may mention async and await in a regular expression', () => {
    const commands = { isKeyword: (_: unknown, word: string) => /^(async|await)$/.test(word) };
    expect(() => replicated({ initial, commands })).not.toThrow();
  });

  describe('a definition is refused', () => {
    const first = replicated({ initial, commands: { push } });
    const machine = state({ initial, apply: push, read: best });
    const migrate = (value: unknown): unknown => value;
    const late = async (): Promise<void> => {};

    test.each<[string, () => unknown, string]>([
      ['an async command', () => replicated({ initial, commands: { late } } as never), 'replicated({ … }): commands.late is async'],
      [
        'a command with an async callback',
        () => replicated({ initial, commands: { each: (_, items: number[]) => void items.map(async (item) => await item) } }),
        'replicated({ … }): commands.each contains an async function',
      ],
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
      ['an async apply', () => state({ initial, apply: late, read: best } as never), 'state({ … }): apply is async'],
      ['an async read', () => state({ initial, apply: push, read: late } as never), 'state({ … }): read is async'],
      [
        'an async apply in a later version',
        () => state({ version: 2, before: machine, migrate, apply: late, read: best } as never),
        'state({ … }): apply is async',
      ],
      [
        'a command that is a generator',
        () => replicated({ initial, commands: { *each(): unknown {} }, reads: {} }),
        'replicated({ … }): commands.each is a generator, which does nothing when it is called',
      ],
      [
        'a misnamed option, which would be ignored',
        () => replicated({ initial, commands: { push }, read: { best } } as never),
        'has no option "read". Use "reads"',
      ],
      ['the former name of read', () => state({ initial, apply: push, query: best } as never), 'Use "read". If the group has a log below'],
      [
        'a misspelled option of state',
        () => state({ initial, apply: push, read: best, validte() {} } as never),
        'Did you mean "validate"?',
      ],
      [
        'an unknown option of state',
        () => state({ initial, apply: push, read: best, protocol: multiPaxos() } as never),
        'no option "protocol". The options are apply',
      ],
      ['a "read" that is no function', () => state({ initial, apply: push, read: 'best' } as never), 'read is string'],
    ])('for %s', (_, define, message) => {
      expect(define).toThrow(expect.objectContaining({ code: 'BAD_STATE_MACHINE', message: expect.stringContaining(message) }));
    });
  });

  test('a function in "reads" that returns a promise fails with its name, and the node keeps running', async () => {
    const late = (): unknown => Promise.reject(new Error('too late'));
    const part = replicated({ initial, commands: { push }, reads: { late } });
    const node = await startSingleNode(part);
    await expect(node.of(part).late()).rejects.toThrow('replicated({ … }): reads.late returned a promise');
    expect(await node.of(part).push(4)).toBe(4);
  });

  test('a "read" that returns a promise fails with its name', async () => {
    const scores = group('scores', multiPaxos(), state({ initial, apply: push, read: (): unknown => Promise.resolve(1) }));
    const node = await startSingleNode(scores);
    await expect(node.of(scores).query(undefined)).rejects.toThrow('state({ … }): read returned a promise');
  });

  test('a new value without "reads" follows the current rules', async () => {
    expect(() => replicated({ initial: { run() {} } as object, commands: {} })).toThrow('initial.run is a function');
    const part = replicated({ initial: { tags: new Set(['a']) }, commands: { tag: (value, tag: string) => value.tags.add(tag) } });
    expect(await (await startSingleNode(part)).of(part).tag('b')).toEqual(new Set(['a', 'b']));
  });

  test('a state machine without "read" accepts commands, and rejects queries with the reason', async () => {
    const scores = group('scores', multiPaxos(), state({ initial, apply: push } as never));
    const node = await startSingleNode(scores);
    expect(await node.of(scores).submit(4 as never)).toBe(4);
    await expect(node.of(scores).query(undefined as never)).rejects.toThrow('state({ … }) has no function "read", so it cannot be queried');
  });
});
