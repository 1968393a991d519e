import { colocated, type Group, group, MemoryStorage, memoryStorage, multiPaxos, type RunningNode, restoreNode, state } from '@synod/core';
import { firstValueFrom } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { backupOf } from '../../support/backup.js';
import { follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

type Claim = { readonly kind: 'claim' | 'release'; readonly tenant: string; readonly owner: string };
type Transfer = { readonly kind: 'transfer'; readonly tenant: string; readonly owner: string };

const first = state({
  initial: { owners: {} as Record<string, string> },
  apply: (value, { kind, tenant, owner }: Claim) => {
    if (kind === 'claim') value.owners[tenant] = owner;
    else delete value.owners[tenant];
    return kind as string;
  },
  read: (value, tenant: string) => value.owners[tenant] ?? null,
});

/** Adds a command and a counter. */
const second = state({
  version: 2,
  before: first,
  migrate: (old) => ({ ...old, changes: 0 }),
  isNew: ({ kind }: Claim | Transfer) => kind === 'transfer',
  apply: (value, { kind, tenant, owner }: Claim | Transfer) => {
    value.changes++;
    if (kind === 'release') delete value.owners[tenant];
    else value.owners[tenant] = owner;
    return `${kind} ${value.changes}`;
  },
  read: (value, tenant: string) => value.owners[tenant] ?? null,
});

const old = group('ledger', multiPaxos(), first);
const now = group('ledger', multiPaxos(), second);

/** Three nodes, each of which runs its own program. */
const deployed = () => {
  const cluster = new VirtualCluster().autoAdvance();
  const nodes = new Map<string, RunningNode>();
  const versions = () => [...nodes.values()].map((node) => node.status().groups.ledger?.version);
  return {
    cluster,
    versions,
    node: (id: string) => nodes.get(id) as RunningNode,
    run: async (program: Group<unknown>, ...ids: string[]) => {
      await Promise.all(
        ids.map(async (id) => {
          await nodes.get(id)?.stop();
          nodes.set(id, await cluster.startAsync(id, { parts: [program] }));
        }),
      );
    },
    until: (version: number) => cluster.until(() => versions().every((each) => each === version)),
    /** Starts a node, and returns the error with which it fails during or after its startup. */
    failureOf: (id: string, program: Group<unknown>): Promise<Error> => {
      const node = cluster.create(id, { parts: [program] });
      follow(node.start$());
      return firstValueFrom(node.failure$);
    },
  };
};

describe('a new version of a state machine', () => {
  test('takes effect once all nodes have it; until then, its new commands are refused and the others keep their behaviour', async () => {
    const { run, node, versions, until } = deployed();
    await run(old, 'a', 'b', 'c');
    await node('a').of(old).submit({ kind: 'claim', tenant: 't', owner: 'ada' });
    await run(now, 'c');
    const transfer = { kind: 'transfer', tenant: 't', owner: 'bob' } as const;
    await expect(node('c').of(now).submit(transfer)).rejects.toMatchObject({ name: 'RefusedError', code: 'NEWER_VERSION' });
    expect(await node('c').of(now).submit({ kind: 'claim', tenant: 'u', owner: 'eve' })).toBe('claim');
    expect(await Promise.all([node('a').of(old).query('t'), node('c').of(now).query('t')])).toEqual(['ada', 'ada']);
    await run(now, 'b');
    // A rollback is possible until the switch.
    await run(old, 'c');
    expect(versions()).toEqual([1, 1, 1]);
    await run(now, 'a', 'c');
    await until(2);
    expect(await node('a').of(now).submit(transfer)).toBe('transfer 1');
    expect(await Promise.all(['a', 'b', 'c'].map((id) => node(id).of(now).query('t')))).toEqual(['bob', 'bob', 'bob']);
  });

  test('is active from the start in a new cluster', async () => {
    const { run, node } = deployed();
    await run(now, 'a', 'b', 'c');
    expect(await node('b').of(now).submit({ kind: 'transfer', tenant: 't', owner: 'bob' })).toBe('transfer 1');
  });

  test('stops a node with the old program, with an error that gives the remedy', async () => {
    const { run, node, until, failureOf } = deployed();
    await run(now, 'a', 'b', 'c');
    await node('a').of(now).submit({ kind: 'claim', tenant: 't', owner: 'ada' });
    await until(2);
    await node('c').stop();
    expect(await failureOf('c', old)).toMatchObject({
      code: 'OLDER_PROGRAM',
      message: expect.stringMatching(/version 2 .* supports version 1 at most.*Start this node with/),
    });
    await run(now, 'c');
    expect(await node('c').of(now).query('t')).toBe('ada');
  });

  test('stops a node whose program lacks the active version, although it has a later one', async () => {
    const { run, node, until, failureOf } = deployed();
    await run(now, 'a', 'b', 'c');
    await node('a').of(now).submit({ kind: 'claim', tenant: 't', owner: 'ada' });
    await until(2);
    await node('c').stop();
    const third = state({ version: 3, before: first, migrate: (value) => value, apply: () => 'third', read: () => null });
    expect(await failureOf('c', group('ledger', multiPaxos(), third))).toMatchObject({
      code: 'MISSING_VERSION',
      message: expect.stringMatching(/has version 2 .* supports only 1, 3.*"before"/),
    });
    await run(now, 'c');
    expect(await node('c').of(now).query('t')).toBe('ada');
  });

  test.each([
    ['small', 10],
    ['large', 1_000_000],
  ])('is not activated while the migration of a %s state throws, and no node stops', async (_, size) => {
    const { cluster, run, node, versions, until } = deployed();
    await run(old, 'a', 'b', 'c');
    for (const tenant of ['t', 'u', 'v'])
      await node('a')
        .of(old)
        .submit({ kind: 'claim', tenant, owner: 'x'.repeat(size) });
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
          read: (value, tenant: string) => value.owners[tenant]?.length ?? 0,
        }),
      );
    let tries = 0;
    const failing = migrating((owner) => {
      if (owner === undefined) return;
      tries++;
      throw new Error('an owner that nobody expected');
    });
    await run(failing, 'a', 'b', 'c');
    await cluster.until(() => tries >= 3);
    expect(
      await node('a')
        .of(failing)
        .query('t' as never),
    ).toBe('x'.repeat(size));
    expect(versions()).toEqual([1, 1, 1]);
    const working = migrating(() => {});
    await run(working, 'a', 'b', 'c');
    await until(2);
    expect(
      await node('a')
        .of(working)
        .query('t' as never),
    ).toBe(size);
  });

  test('stays active after a restore from a backup, which the old program cannot read', async () => {
    const { run, node, until } = deployed();
    await run(now, 'a', 'b', 'c');
    await until(2);
    await node('a').of(now).submit({ kind: 'transfer', tenant: 't', owner: 'bob' });
    const backup = await backupOf(node('b'));
    const alone = colocated(['x']);
    const identity = { self: 'x', cluster: alone, name: 'restored' };
    await expect(restoreNode(identity, [backup], memoryStorage(new MemoryStorage()), old)).rejects.toMatchObject({ code: 'OLDER_PROGRAM' });
    const disk = new MemoryStorage();
    await restoreNode(identity, [backup], memoryStorage(disk), now);
    const restored = await new VirtualCluster({ seed: 2 })
      .autoAdvance()
      .startAsync('x', { ...identity, parts: [memoryStorage(disk), now] });
    expect(await restored.of(now).submit({ kind: 'transfer', tenant: 't', owner: 'eve' })).toBe('transfer 2');
  });
});
