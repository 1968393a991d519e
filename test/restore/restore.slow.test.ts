import { cpSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  decorate,
  group,
  memoryTransport,
  multiPaxos,
  type ProtocolPart,
  type ReplicatesStateMachine,
  type RestoreResult,
  readData,
  restoreNode,
} from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { levelCopy, levelStorage } from '@synod/storage-level';
import { filter, firstValueFrom } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { cluster, counter } from '../support/counters.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';

const NODES = ['a', 'b', 'c'] as const;

interface Kind {
  readonly storage: (place: { readonly directory: string }) => ReturnType<typeof fileStorage>;
  readonly copy: (place: { readonly directory: string }) => DataCopy;
}
const file: Kind = { storage: (place) => fileStorage({ ...place, segmentBytes: 1 << 16 }), copy: fileCopy };
const level: Kind = { storage: levelStorage, copy: levelCopy };

/** Snapshots are frequent, so a copy has some commands only as votes, and others only in its snapshot. */
const LOG = { snapshot: { slots: 8 }, tail: 2 };

/** The nodes of one cluster, each with its own data directory on a real disk. */
class Machines extends RealTimeNodes {
  constructor(
    readonly name: string,
    readonly place: string,
    kind: Kind,
    readonly counters = countersBy(multiPaxos(LOG)),
  ) {
    super({ name, parts: (self, network) => [memoryTransport(network), kind.storage({ directory: join(place, self) }), counters] });
  }

  async stopOneByOne(): Promise<void> {
    for (const node of NODES) await this.stop(node);
  }

  async add(node: string, times: number): Promise<void> {
    for (let i = 0; i < times; i++) await this.client(node).submit({ add: 1 }, { deadline: 30_000 });
  }

  total(node: string): Promise<number> {
    return this.client(node).query('total', { deadline: 30_000 });
  }

  client(node: string) {
    return this.node(node).of(this.counters);
  }
}

const countersBy = (protocol: ProtocolPart<ReplicatesStateMachine>) => group('counters', protocol, counter);

/** An acceptor that joins the cluster but receives no ballots. */
const neverVotes = decorate('acceptor', (actor) => (mailbox$, context) => {
  const ignored = ['prepare', 'accept', 'heartbeat', 'probe', 'any', 'fastPropose'];
  return actor(mailbox$.pipe(filter(({ message }) => !ignored.includes(message.kind))), context);
});

/** Stops, copies and restarts each node in turn, while the others keep serving. */
const copiedOneByOne = async (machines: Machines): Promise<string[]> => {
  await machines.startAll();
  await machines.add('a', 20);
  const copies: string[] = [];
  for (const [i, node] of NODES.entries()) {
    await machines.stop(node);
    const copy = join(machines.place, `copy-${node}`);
    cpSync(join(machines.place, node), copy, { recursive: true });
    copies.push(copy);
    await machines.start(node);
    await machines.add(NODES[(i + 1) % 3] as string, 3);
  }
  await machines.stopOneByOne();
  return copies;
};

/** Lists the attributes that any change to the files of a directory would alter. */
const stateOf = (place: string): string[] =>
  readdirSync(place).map((name) => {
    const { size, mtimeNs, ino } = statSync(join(place, name), { bigint: true });
    return `${name} ${ino} ${size} ${mtimeNs}`;
  });

describe.each([
  ['files, with Multi-Paxos', file, multiPaxos(LOG)],
  ['LevelDB, with Fast Paxos', level, fastPaxos(LOG)],
])('copies of all nodes, taken at different times, in %s', (_, kind, protocol) => {
  test('restore the first node of a new cluster, from which empty nodes catch up', async () => {
    const place = await directory();
    const old = new Machines('shop', join(place, 'old'), kind, countersBy(protocol));
    const copies = await copiedOneByOne(old);
    const before = copies.map(stateOf);
    const next = new Machines('shop-2', join(place, 'new'), kind, old.counters);
    const restored = await restoreNode(
      { self: 'a', name: next.name, cluster, confirm: () => true },
      copies.map((copy) => kind.copy({ directory: copy })),
      kind.storage({ directory: join(next.place, 'a') }),
      old.counters,
    );
    expect(copies.map(stateOf)).toEqual(before);
    expect(restored).toMatchObject({ cluster: 'shop', nodes: [...NODES] });
    expect(restored.groups.get('counters')).toMatchObject({ isQuorum: true, missing: 0 });

    // The two empty nodes form the quorum, and must not start again at the first slot.
    await Promise.all([next.startAll(['b', 'c']), next.start('a', neverVotes)]);
    const total = await next.total('c');
    expect(total).toBeGreaterThanOrEqual(20);
    expect(total).toBeLessThanOrEqual(29);
    await next.add('b', 1);
    expect(await next.total('b')).toBe(total + 1);
    await next.stop('a');
    expect(await next.total('c')).toBe(total + 1);
  });
});

describe('the data of one node', () => {
  test('can be read up to its last vote without starting the node, and is not modified', async () => {
    const place = await directory();
    const old = new Machines('shop', place, file);
    await old.startAll();
    await old.add('a', 20);
    await expect(readData(fileCopy({ directory: join(place, 'a') }), old.counters)).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
    const applied = (node: string): unknown => old.running.get(node)?.status().groups.counters?.applied;
    await firstValueFrom(old.node('c').status$.pipe(filter(() => applied('c') === applied('a'))));
    await old.stopOneByOne();
    const before = stateOf(join(place, 'c'));
    const data = await readData(fileCopy({ directory: join(place, 'c') }), old.counters);
    expect(data).toMatchObject({ cluster: 'shop', nodes: ['c'] });
    expect(data.extractOf(old.counters)).toMatchObject({ missing: 0, leftOut: 0 });
    expect(data.queryOf(old.counters)('total')).toBe(20);
    expect(stateOf(join(place, 'c'))).toEqual(before);
  });
});

test('commands that a node missed are on its disk soon after it restarts, as are later commands', async () => {
  const shop = new Machines('shop', await directory(), file, countersBy(multiPaxos()));
  await shop.startAll();
  await shop.add('a', 5);
  await shop.stop('c');
  await shop.add('a', 5);
  const log = (node: string): Record<string, unknown> => shop.running.get(node)?.status().groups.counters ?? {};
  const missed = Number(log('a').applied);
  await shop.start('c');
  await firstValueFrom(shop.node('c').status$.pipe(filter(() => Number(log('c').snapshot) >= missed)));
  await shop.add('c', 5);
  await shop.stopOneByOne();
  const data = await readData(fileCopy({ directory: join(shop.place, 'c') }), shop.counters);
  expect(data.extractOf(shop.counters)).toMatchObject({ missing: 0, leftOut: 0 });
  expect(data.queryOf(shop.counters)('total')).toBe(15);
});

describe('a restore', () => {
  test('refuses invalid sources and targets with the reason, and leaves the target usable for a retry', async () => {
    const place = await directory();
    const counters = countersBy(multiPaxos(LOG));
    const [shop, bank] = [
      new Machines('shop', join(place, 'shop'), file, counters),
      new Machines('bank', join(place, 'bank'), file, counters),
    ];
    for (const machines of [shop, bank]) {
      await machines.startAll();
      await machines.add('a', 3);
      await machines.stopOneByOne();
    }
    const copies = NODES.map((node) => fileCopy({ directory: join(shop.place, node) }));
    const target = join(place, 'target');
    const restore = (from: readonly DataCopy[], name = 'shop-2', into = target, given = counters) =>
      restoreNode({ self: 'a', name, cluster }, from, fileStorage({ directory: into }), given);

    await expect(restore(copies, 'shop')).rejects.toMatchObject({ code: 'SAME_CLUSTER' });
    await expect(restore([...copies, fileCopy({ directory: join(bank.place, 'a') })])).rejects.toMatchObject({ code: 'FOREIGN_STORAGE' });
    await expect(restore([fileCopy({ directory: place })])).rejects.toMatchObject({ code: 'NO_DATA' });
    await expect(restore(copies, 'shop-2', target, group('others', multiPaxos(), counter))).rejects.toMatchObject({
      code: 'UNKNOWN_GROUP',
    });
    await expect(restore(copies, 'shop-2', target, countersBy(fastPaxos(LOG)))).rejects.toMatchObject({ code: 'CHANGED_ACCEPTORS' });
    await expect(restore(copies, 'shop-2', join(shop.place, 'a'))).rejects.toMatchObject({ code: 'FOREIGN_STORAGE' });
    const confirm = ({ groups }: RestoreResult): boolean => groups.get('counters')?.isQuorum === false;
    const options = { self: 'a', name: 'shop-2', cluster, confirm };
    await expect(restoreNode(options, copies, fileStorage({ directory: target }), counters)).rejects.toMatchObject({
      code: 'NOT_CONFIRMED',
    });
    await restore(copies);
    await expect(restore(copies)).rejects.toMatchObject({ code: 'NOT_EMPTY' });
  });

  test('does not count nodes that had lost their data towards a quorum', async () => {
    const place = await directory();
    const machines = new Machines('shop', place, file);
    await machines.startAll();
    await machines.add('a', 3);
    await machines.stopOneByOne();
    for (const lost of ['b', 'c']) rmSync(join(place, lost), { recursive: true });
    await machines.startAll();
    await machines.stopOneByOne();
    const copies = NODES.map((node) => fileCopy({ directory: join(place, node) }));
    const target = file.storage({ directory: join(place, 'restored') });
    const options = { self: 'a', name: 'shop-2', cluster };
    await expect(restoreNode(options, copies, target, machines.counters)).rejects.toMatchObject({
      code: 'NOT_CONFIRMED',
      message: expect.stringContaining('may lack acknowledged writes'),
    });
    const { groups } = await restoreNode({ ...options, confirm: (_, mayLackWrites) => mayLackWrites }, copies, target, machines.counters);
    expect(groups.get('counters')).toMatchObject({ isQuorum: false });
  });

  test('that was interrupted leaves data that a node refuses, and can be repeated', async () => {
    const place = await directory();
    const shop = new Machines('shop', join(place, 'shop'), file);
    await shop.startAll();
    await shop.add('a', 3);
    await shop.stopOneByOne();
    const copies = NODES.map((node) => fileCopy({ directory: join(shop.place, node) }));
    const next = new Machines('shop-2', join(place, 'new'), file, shop.counters);
    const restore = (onProgress: (progress: object) => void) =>
      restoreNode(
        { self: 'a', name: next.name, cluster, onProgress },
        copies,
        fileStorage({ directory: join(next.place, 'a') }),
        shop.counters,
      );
    const interrupt = (progress: object): void => {
      if ('writing' in progress && progress.writing === 'counters/acceptor') throw new Error('the power failed');
    };
    await expect(restore(interrupt)).rejects.toThrow('the power failed');
    await expect(next.start('a')).rejects.toMatchObject({ code: 'HALF_RESTORED' });
    await restore(() => {});
    await next.startAll();
    expect(await next.total('b')).toBe(3);
  });
});
