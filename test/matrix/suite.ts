import { backupCopy, colocated, restoreNode } from '@synod/core';
import { ENVIRONMENT } from '@synod/core/internal';
import { decryptedStream, encryptedStream } from '@synod/encryption';
import { ContainerModule } from 'inversify';
import { firstValueFrom } from 'rxjs';
import { expect, vi } from 'vitest';
import { CLOCK_OFFSET_MS, type Cluster, echo, GROUPS, KEYS, LONG_DEADLINE, type Observed, SHOP } from './cluster.js';

type Step = (cluster: Cluster) => Promise<void>;

const eventually = <T>(check: () => T | Promise<T>): Promise<T> => vi.waitFor(check, { timeout: LONG_DEADLINE.deadline, interval: 100 });

/** EPaxos and Speculative Paxos have no leader, versions, change feed, backups or membership changes. The suite checks how they refuse. */
const hasAllFeatures = ({ row }: Cluster): boolean => row.protocol === 'multiPaxos' || row.protocol === 'fastPaxos';

const ledgerStatus = (cluster: Cluster, name: string) => cluster.node(name).status().groups.ledger;

const expectTotalEverywhere = async (cluster: Cluster): Promise<void> => {
  const names = [...cluster.running.keys()];
  expect(await Promise.all(names.map((name) => cluster.read(name)))).toEqual(names.map(() => cluster.total));
  for (const name of names) await eventually(async () => expect(await cluster.read(name, { consistency: 'local' })).toBe(cluster.total));
};

const expectOtherLogs = async (cluster: Cluster, name: string): Promise<void> => {
  if (cluster.row.groups === 'one') return;
  const node = cluster.node(name);
  expect(await node.of(GROUPS.orders).query('ada', 'total', LONG_DEADLINE)).toBe(5);
  expect((await node.of(SHOP).execute('SELECT * FROM seats', [], LONG_DEADLINE)).values).toEqual([['12A']]);
  expect(await node.of(GROUPS.locks).lock('door', async () => 'opened')).toBe('opened');
  expect(await node.of(GROUPS.actors).Tally('t', LONG_DEADLINE).read()).toBe(1);
};

const calls: Step = async (cluster) => {
  const totals = await Promise.all(cluster.ids.map((name) => cluster.pay(name)));
  expect(totals.toSorted()).toEqual(cluster.ids.map((_, i) => i + 1));
  if (cluster.row.groups === 'one') return;
  const node = cluster.node('a');
  expect(await node.of(GROUPS.orders).submit('ada', { id: 0, amount: 5 }, LONG_DEADLINE)).toBe(5);
  await node.of(SHOP).execute("CREATE TABLE seats AS SELECT '12A' AS seat", [], LONG_DEADLINE);
  expect(await node.of(GROUPS.actors).Tally('t', LONG_DEADLINE).add()).toBe(1);
  expect(await node.of(GROUPS.cells).setOnce('key', 'value', LONG_DEADLINE)).toMatchObject({ value: 'value' });
  await expectOtherLogs(cluster, 'b');
};

const reads: Step = async (cluster) => {
  const total = await cluster.pay('b');
  expect(await cluster.read('b', { consistency: 'sequential' })).toBe(total);
  await expectTotalEverywhere(cluster);
};

const parts: Step = async (cluster) => {
  const [node, observed] = [cluster.node('b'), cluster.observed.get('b') as Observed];
  expect(await node.of(cluster.ledger).query('time', LONG_DEADLINE)).toBeGreaterThan(Date.now() + CLOCK_OFFSET_MS / 2);
  expect(observed.log).toContainEqual(expect.stringContaining(`acceptor runs in ${cluster.row.threads ? 'a worker' : 'the main thread'}`));
  expect(observed.log.filter((line) => line.includes('the main thread runs'))).toEqual([]);
  expect(await node.of(echo).ask({ kind: 'ping' }, LONG_DEADLINE)).toEqual({ kind: 'pong' });
  await Promise.all([firstValueFrom(node.trace$), cluster.pay('b')]);
  expect([...observed.metrics]).toEqual(expect.arrayContaining(['turn', 'sync']));
  await eventually(async () => expect((await fetch(`${observed.operatorUrl}/readyz`)).status).toBe(200));
  expect((await fetch(`${observed.operatorUrl}/metrics`)).status).toBe(200);
};

const changes: Step = async (cluster) => {
  const client = cluster.node('b').of(cluster.ledger);
  if (!hasAllFeatures(cluster)) return expect(client.changes).toBeUndefined();
  const feed = client.changes({ begin: 'state' });
  expect((await feed.next()).value?.state?.query('total')).toBe(cluster.total);
  const total = await cluster.pay('a');
  expect((await feed.next()).value).toMatchObject({ command: { amount: 1 }, result: total });
  await feed.return();
};

const leadership: Step = async (cluster) => {
  if (!hasAllFeatures(cluster)) return expect(await cluster.node('b').transferLeadership({ groups: ['ledger'] })).toEqual(new Map());
  // On a busy machine an election may intervene, so the step is repeated until it succeeds.
  for (const to of ['b', 'a', 'b'])
    await eventually(async () => {
      const leader = ledgerStatus(cluster, to)?.leader as string;
      if (leader !== to) await cluster.node(leader).transferLeadership({ to, groups: ['ledger'] });
      expect([...(await cluster.node(to).resyncLogTime({ groups: ['ledger'] })).keys()]).toEqual(['ledger']);
    });
};

const snapshots: Step = async (cluster) => {
  await cluster.stop('b');
  for (let i = 0; i < 24; i++) await cluster.pay('a');
  await cluster.start('b');
  await expectTotalEverywhere(cluster);
  if (hasAllFeatures(cluster)) await eventually(() => expect(ledgerStatus(cluster, 'b')?.snapshot).toBeGreaterThan(16));
};

/** Restarts every node with version 2. Where that is refused, version 1 must still find its data. */
const versions: Step = async (cluster) => {
  await cluster.stopAll();
  cluster.version = 2;
  if (hasAllFeatures(cluster)) {
    await cluster.startAll();
    for (const name of cluster.ids) await eventually(() => expect(ledgerStatus(cluster, name)?.version).toBe(2));
    cluster.total *= 100;
  } else {
    await expect(cluster.start('a')).rejects.toMatchObject({
      name: 'ConfigurationError',
      message: expect.stringContaining('has versions'),
    });
    cluster.version = 1;
    await cluster.startAll();
  }
  expect(await cluster.pay('c')).toBe(cluster.total);
  await expectTotalEverywhere(cluster);
  await expectOtherLogs(cluster, 'a');
};

const membership: Step = async (cluster) => {
  const change = () => cluster.node('a').members.change({ add: ['new'], remove: ['c'] }, LONG_DEADLINE);
  if (!hasAllFeatures(cluster)) return expect(change()).rejects.toMatchObject({ code: 'FIXED_MEMBERS' });
  await cluster.start({ self: 'new', join: ['a', 'b'] });
  await change();
  await cluster.stop('c');
  await eventually(() => expect(ledgerStatus(cluster, 'new')?.members?.toSorted()).toEqual([...cluster.running.keys()].toSorted()));
  expect(await cluster.pay('new')).toBe(cluster.total);
  await expectTotalEverywhere(cluster);
  await expectOtherLogs(cluster, 'new');
  if (cluster.row.groups === 'several')
    expect(await cluster.node('new').of(GROUPS.cells).read('key', LONG_DEADLINE)).toMatchObject({ value: 'value' });
};

/** No backup has a group without a log. */
const withoutRegisters = new ContainerModule(({ bind }) => void bind(ENVIRONMENT).toConstantValue({ SYNOD_RETIRED_GROUPS: 'cells' }));

const backupAndRestore: Step = async (cluster) => {
  const { encryption } = cluster.row;
  const groups = [cluster.ledger, ...cluster.otherLogs];
  const takeBackup = async (): Promise<Uint8Array[]> => {
    const [backup, chunks] = [cluster.node('b').backup(...groups), [] as Uint8Array[]];
    for await (const chunk of encryption ? encryptedStream(backup, KEYS) : backup) chunks.push(chunk.slice());
    return chunks;
  };
  if (!hasAllFeatures(cluster)) return expect(takeBackup()).rejects.toMatchObject({ code: 'NO_BACKUP_OF_GROUP' });
  // A backup has a fixed deadline, which a busy machine may miss.
  const chunks = await eventually(takeBackup);
  await cluster.stopAll();
  const options = { self: 'restored', name: 'restored', cluster: colocated(['restored']) };
  const copy = backupCopy('backup', () => (encryption ? decryptedStream(chunks, KEYS) : chunks));
  await restoreNode(options, [copy], cluster.storageOf('restored'), ...groups, withoutRegisters);
  await cluster.start(options);
  expect(await cluster.pay('restored')).toBe(cluster.total);
  await expectOtherLogs(cluster, 'restored');
};

const shutdown: Step = async (cluster) => {
  const nodes = [...cluster.running];
  await cluster.stopAll();
  for (const [name, node] of nodes) {
    expect(node.status().state).toBe('stopped');
    expect(cluster.observed.get(name)?.service).toEqual(['start', 'leave', 'stop']);
    await expect(node.of(cluster.ledger).query('total')).rejects.toMatchObject({ name: 'StoppedError' });
  }
};

/** The behaviour of a node, as steps that run in this order on one started cluster. */
export const SUITE: Readonly<Record<string, Step>> = {
  calls,
  reads,
  parts,
  changes,
  leadership,
  snapshots,
  versions,
  membership,
  backupAndRestore,
  shutdown,
};
