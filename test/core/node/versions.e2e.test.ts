import {
  backupCopy,
  colocated,
  createNode,
  type Group,
  group,
  LOGGER,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type Node,
  type RunningNode,
  restoreNode,
  silentLogger,
  startNode,
  state,
} from '@synod/core';
import { ContainerModule } from 'inversify';
import { firstValueFrom, lastValueFrom } from 'rxjs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { LONG_DEADLINE } from '../../support/single-node.js';

type Claim = { readonly kind: 'claim' | 'release'; readonly tenant: string; readonly owner: string };
type Transfer = { readonly kind: 'transfer'; readonly tenant: string; readonly owner: string };

const first = state({
  initial: { owners: {} as Record<string, string> },
  apply: (value, { kind, tenant, owner }: Claim) => {
    if (kind === 'claim') value.owners[tenant] = owner;
    else delete value.owners[tenant];
    return kind as string;
  },
  query: (value, tenant: string) => value.owners[tenant] ?? null,
});

/** Knows one more command, and counts. */
const second = state({
  version: 2,
  before: first,
  migrate: (old) => ({ ...old, changes: 0 }),
  isNew: ({ kind }) => kind === 'transfer',
  apply: (value, { kind, tenant, owner }: Claim | Transfer) => {
    value.changes++;
    if (kind === 'release') delete value.owners[tenant];
    else value.owners[tenant] = owner;
    return `${kind} ${value.changes}`;
  },
  query: (value, tenant: string) => value.owners[tenant] ?? null,
});

const old = group('ledger', multiPaxos(), first);
const now = group('ledger', multiPaxos(), second);

const silence = new ContainerModule(({ bind }) => {
  bind(LOGGER).toConstantValue(silentLogger);
});
const cluster = colocated(['a', 'b', 'c']);

/** Whether it cannot start, or stops soon after. */
const failureOf = async (node: Node): Promise<Error> => {
  const failure = firstValueFrom(node.failure$);
  await lastValueFrom(node.start$(), { defaultValue: undefined }).catch(() => {});
  return failure;
};

/** Three nodes, each of which runs a program of its own. */
const deployed = () => {
  const network = new MemoryNetwork();
  const disks = new Map(cluster.nodes.map((node) => [node, new MemoryStorage()]));
  const nodes = new Map<string, RunningNode>();
  onTestFinished(async () => {
    await Promise.all([...nodes.values()].map((node) => node.stop()));
  });
  const partsOf = (self: string, program: Group<unknown>) =>
    [{ self, cluster }, memoryTransport(network), memoryStorage(disks.get(self)), program, silence] as const;
  return {
    partsOf,
    node: (id: string) => nodes.get(id) as RunningNode,
    run: async (program: Group<unknown>, ...ids: string[]) => {
      await Promise.all(
        ids.map(async (id) => {
          await nodes.get(id)?.stop();
          nodes.delete(id);
          nodes.set(id, await startNode(...partsOf(id, program)));
        }),
      );
    },
    versions: () => [...nodes.values()].map((node) => node.status().groups.ledger?.version),
    until: async (version: number) => {
      await expect
        .poll(() => [...nodes.values()].map((node) => node.status().groups.ledger?.version), { timeout: 30_000 })
        .toEqual([version, version, version]);
    },
  };
};

describe('a new version of a state machine', () => {
  test('comes node by node: until all have it, its commands are refused, and the others executed as before', async () => {
    const { run, node, versions, until } = deployed();
    await run(old, 'a', 'b', 'c');
    await node('a').of(old).submit({ kind: 'claim', tenant: 't', owner: 'ada' }, LONG_DEADLINE);
    await run(now, 'c');
    const transfer = { kind: 'transfer', tenant: 't', owner: 'bob' } as const;
    await expect(node('c').of(now).submit(transfer, LONG_DEADLINE)).rejects.toMatchObject({ name: 'RefusedError', code: 'NEWER_VERSION' });
    expect(await node('c').of(now).submit({ kind: 'claim', tenant: 'u', owner: 'eve' }, LONG_DEADLINE)).toBe('claim');
    expect(await Promise.all([node('a').of(old).query('t', LONG_DEADLINE), node('c').of(now).query('t', LONG_DEADLINE)])).toEqual([
      'ada',
      'ada',
    ]);
    await run(now, 'b');
    // Going back works until then.
    await run(old, 'c');
    expect(versions()).toEqual([1, 1, 1]);
    await run(now, 'a', 'c');
    await until(2);
    expect(await node('a').of(now).submit(transfer, LONG_DEADLINE)).toBe('transfer 1');
    expect(await Promise.all(['a', 'b', 'c'].map((id) => node(id).of(now).query('t', LONG_DEADLINE)))).toEqual(['bob', 'bob', 'bob']);
  });

  test('is in force in a new cluster from the beginning', async () => {
    const { run, node } = deployed();
    await run(now, 'a', 'b', 'c');
    expect(await node('b').of(now).submit({ kind: 'transfer', tenant: 't', owner: 'bob' }, LONG_DEADLINE)).toBe('transfer 1');
  });

  test('stops a node with the old program, with an error that gives the remedy', async () => {
    const { run, node, until, partsOf } = deployed();
    await run(now, 'a', 'b', 'c');
    await node('a').of(now).submit({ kind: 'claim', tenant: 't', owner: 'ada' }, LONG_DEADLINE);
    await until(2);
    await node('c').stop();
    expect(await failureOf(createNode(...partsOf('c', old)))).toMatchObject({
      code: 'OLDER_PROGRAM',
      message: expect.stringMatching(/version 2 .* supports version 1 at most.*Start this node with/),
    });
    await run(now, 'c');
    expect(await node('c').of(now).query('t', LONG_DEADLINE)).toBe('ada');
  });

  test('does not run on a node whose program leaves out the version in force, though it knows a later one', async () => {
    const { run, node, until, partsOf } = deployed();
    await run(now, 'a', 'b', 'c');
    await node('a').of(now).submit({ kind: 'claim', tenant: 't', owner: 'ada' }, LONG_DEADLINE);
    await until(2);
    await node('c').stop();
    const third = state({ version: 3, before: first, migrate: (value) => value, apply: () => 'third', query: () => null });
    expect(await failureOf(createNode(...partsOf('c', group('ledger', multiPaxos(), third))))).toMatchObject({
      code: 'MISSING_VERSION',
      message: expect.stringMatching(/has version 2 .* supports only 1, 3.*"before"/),
    });
    await run(now, 'c');
    expect(await node('c').of(now).query('t', LONG_DEADLINE)).toBe('ada');
  });

  test.each([
    ['small', 10],
    ['large', 1_000_000],
  ])('does not come while the migration of a %s state throws, and no node stops', async (_, size) => {
    const { run, node, versions, until } = deployed();
    await run(old, 'a', 'b', 'c');
    for (const tenant of ['t', 'u', 'v'])
      await node('a')
        .of(old)
        .submit({ kind: 'claim', tenant, owner: 'x'.repeat(size) }, LONG_DEADLINE);
    const migrating = (migrate: (tenant: string | undefined) => void) =>
      group(
        'ledger',
        multiPaxos(),
        state({
          version: 2,
          before: first,
          migrate: (value) => {
            migrate(value.owners.t);
            return value;
          },
          apply: () => 'second',
          query: (value, tenant: string) => value.owners[tenant]?.length ?? 0,
        }),
      );
    let tries = 0;
    const failing = migrating((owner) => {
      if (owner === undefined) return;
      tries++;
      throw new Error('an owner that nobody expected');
    });
    await run(failing, 'a', 'b', 'c');
    await expect.poll(() => tries, { timeout: 30_000 }).toBeGreaterThanOrEqual(3);
    expect(
      await node('a')
        .of(failing)
        .query('t' as never, LONG_DEADLINE),
    ).toBe('x'.repeat(size));
    expect(versions()).toEqual([1, 1, 1]);
    const working = migrating(() => {});
    await run(working, 'a', 'b', 'c');
    await until(2);
    expect(
      await node('a')
        .of(working)
        .query('t' as never, LONG_DEADLINE),
    ).toBe(size);
  });

  test('goes on in a cluster that is made of a backup, and the old program cannot read that', async () => {
    const { run, node, until } = deployed();
    await run(now, 'a', 'b', 'c');
    await until(2);
    await node('a').of(now).submit({ kind: 'transfer', tenant: 't', owner: 'bob' }, LONG_DEADLINE);
    const pieces: Uint8Array[] = [];
    for await (const piece of node('b').backup()) pieces.push(piece);
    const backup = backupCopy('backup', () => pieces);
    const alone = colocated(['x']);
    const identity = { self: 'x', cluster: alone, name: 'restored' };
    await expect(restoreNode(identity, [backup], memoryStorage(new MemoryStorage()), old)).rejects.toMatchObject({ code: 'OLDER_PROGRAM' });
    const disk = new MemoryStorage();
    await restoreNode(identity, [backup], memoryStorage(disk), now);
    const restored = await startNode(identity, memoryTransport(new MemoryNetwork()), memoryStorage(disk), now, silence);
    onTestFinished(() => restored.stop());
    expect(await restored.of(now).submit({ kind: 'transfer', tenant: 't', owner: 'eve' }, LONG_DEADLINE)).toBe('transfer 2');
  });
});
