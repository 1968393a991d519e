import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { initialMembers, memoryTransport, type Part, readData, replicated } from '@synod/core';
import { encrypted } from '@synod/encryption';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { expect, onTestFinished, test, vi } from 'vitest';
import { deploymentIn } from '../../packages/run/src/node-settings.js';
import { peersProblemOf } from '../../packages/run/src/restore-peers.js';
import { restoreProgramIfRequested } from '../../packages/run/src/restore-program.js';
import { restoreSourcesOf } from '../../packages/run/src/restore-sources.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';

const totalsOn = (...parts: Part[]) =>
  replicated(
    {
      name: 'totals',
      initial: { sum: 0 },
      commands: { add: (value, by: number) => (value.sum += by) },
      reads: { sum: ({ sum }) => sum },
    },
    ...parts,
  );

/** Runs the nodes a, b and c, and stops them. Their sum is 7 in the backup, and 12 in the directories. */
const oldCluster = async (totals = totalsOn(), wrap = (storage: Part) => storage, change = async (_: RealTimeNodes) => {}) => {
  const root = await directory();
  const nodes = new RealTimeNodes({
    name: 'shop',
    parts: (self, network) => [memoryTransport(network), wrap(fileStorage({ directory: join(root, self) })), totals],
  });
  await nodes.startAll();
  await nodes.node('a').of(totals).add(7);
  await change(nodes);
  await writeFile(join(root, 'shop.backup'), nodes.node('a').backup());
  await nodes.node('a').of(totals).add(5);
  await nodes.stopAll();
  const [log, warn] = [vi.spyOn(console, 'log').mockReturnValue(), vi.spyOn(console, 'warn').mockReturnValue()];
  onTestFinished(() => [log, warn].forEach((spy) => void spy.mockRestore()));
  let restores = 0;
  /** Returns the restored sum. */
  const restore = async (sources: readonly string[], variables = {}) => {
    const SYNOD_DATA = join(root, `new-${++restores}`);
    const SYNOD_RESTORE = sources.map((name) => join(root, name)).join(', ');
    const env = { SYNOD_CLUSTER: 'shop-2', SYNOD_NODE: 'c', SYNOD_PEERS: 'c,a,b', SYNOD_DATA, SYNOD_RESTORE, ...variables };
    const deployment = deploymentIn(env);
    await restoreProgramIfRequested(deployment, env, [totals]).catch((error) => {
      expect(existsSync(SYNOD_DATA)).toBe(false);
      throw error;
    });
    return (await readData(fileCopy(deployment.settings), totals)).queryOf(totals)('sum');
  };
  return { root, restore, warn };
};

test('only directories that may lack acknowledged writes need a confirmation', async () => {
  const { root, restore } = await oldCluster();
  expect(await restore(['shop.backup'])).toBe(7);
  expect(await restore(['b', 'c'])).toBe(12);
  for (const sources of [['a'], ['a', 'a'], ['shop.backup', 'a']]) {
    await expect(restore(sources)).rejects.toThrow(/^SYNOD_RESTORE_CONFIRM is not set.*SYNOD_RESTORE_CONFIRM=shop-2$/);
    expect(await restore(sources, { SYNOD_RESTORE_CONFIRM: 'shop-2' })).toBe(12);
  }
  await expect(restore(['a'], { SYNOD_RESTORE_CONFIRM: 'shop' })).rejects.toThrow('SYNOD_RESTORE_CONFIRM: found "shop"');
  // Repeating the second restore changes nothing.
  expect(await restore(['b', 'c'], { SYNOD_DATA: join(root, 'new-2') })).toBe(12);
  await expect(restore(['b', 'c'], { SYNOD_DATA: root })).rejects.toThrow('Set SYNOD_DATA to a new, empty directory');
});

test('after a replacement, a restore with the founders prints the current members on a founder and on the added node', async () => {
  const { restore } = await oldCluster(totalsOn(), undefined, async (nodes) => {
    await nodes.start('d');
    await nodes.node('a').members.change({ add: ['d'], remove: ['b'] });
  });
  await expect(restore(['shop.backup'])).rejects.toThrow(/would wait for b\..* SYNOD_PEERS=c,a,d with/);
  await expect(restore(['shop.backup'], { SYNOD_AUTO_JOIN: 'true' })).rejects.toThrow('would wait for b.');
  await expect(restore(['shop.backup'], { SYNOD_NODE: 'd', SYNOD_PEERS: 'a,b,c' })).rejects.toThrow(/^SYNOD_PEERS=d,a,c$/m);
  expect(await restore(['shop.backup'], { SYNOD_PEERS: 'c,a,d' })).toBe(7);
  expect(await restore(['shop.backup'], { SYNOD_AUTO_JOIN: 'true', KUBERNETES_SERVICE_HOST: '127.0.0.1' })).toBe(7);
  expect(await restore(['shop.backup'], { SYNOD_RESTORE_ON_FOUNDERS: 'true' })).toBe(7);
  // Neither confirmation implies the other.
  await expect(restore(['a'], { SYNOD_RESTORE_ON_FOUNDERS: 'true' })).rejects.toThrow('SYNOD_RESTORE_CONFIRM is not set');
  await expect(restore(['a'], { SYNOD_RESTORE_CONFIRM: 'shop-2' })).rejects.toThrow('SYNOD_RESTORE_ON_FOUNDERS=true');
});

test('missing initial members refuse directories, but a backup is restored with a warning', async () => {
  const { restore, warn } = await oldCluster(totalsOn(initialMembers(['a', 'b', 'c'])));
  const variables = { SYNOD_PEERS: 'c,x,y' };
  await expect(restore(['b', 'c'], variables)).rejects.toThrow(/lacks a, b.*\nSYNOD_PEERS=c,a,b\nNothing was written/s);
  expect(await restore(['shop.backup'], variables)).toBe(7);
  expect(warn).toHaveBeenCalledWith(expect.stringMatching(/lacks a, b.*\nSYNOD_PEERS=c,a,b$/s));
});

test('directories of other storages are refused with the name of restoreNode', async () => {
  const { root, restore } = await oldCluster(totalsOn(), (storage) =>
    encrypted(storage, { current: 'k', keys: { k: Buffer.alloc(32, 7) } }),
  );
  await expect(restore(['b', 'c'])).rejects.toThrow(/ENCRYPTED.*restoreNode.*decryptedCopy/);
  mkdirSync(join(root, 'other'));
  await expect(restore(['other'])).rejects.toThrow('other storages need restoreNode');
  writeFileSync(join(root, 'other/CURRENT'), '');
  await expect(restore(['other'])).rejects.toThrow(/LevelDB.*restoreNode.*levelCopy/);
});

test('a single path may have a comma, and is refused if it has both backups and data', async () => {
  const root = await directory();
  const [data, target] = [join(root, 'old,1/c'), join(root, 'new/c')];
  mkdirSync(data, { recursive: true });
  writeFileSync(join(data, 'IDENTITY'), '');
  expect(await restoreSourcesOf(data, target)).toEqual([data]);
  await expect(restoreSourcesOf(join(root, 'old,1'), target)).rejects.toThrow(`such as ${data}`);
  await expect(restoreSourcesOf(',', target)).rejects.toThrow('names no path');
  symlinkSync(data, join(root, 'link'));
  await expect(restoreSourcesOf(data, join(root, 'link/new/c'))).rejects.toThrow('SYNOD_DATA: the restore would write');

  writeFileSync(join(data, 'shop.backup'), '');
  await expect(restoreSourcesOf(data, target)).rejects.toThrow(`has both backups and data directories`);
  expect(await restoreSourcesOf(join(data, 'shop.backup'), target)).toEqual([join(data, 'shop.backup')]);
});

test.each<[situation: string, variables: object, groups: string[], advice: string]>([
  ['the first list is still set', {}, ['def'], 'SYNOD_NODE=d.*SYNOD_PEERS=d=d:1,e=e:1,f=f:1$'],
  ['an added node restores', { SYNOD_NODE: 'f', SYNOD_ADDRESS: 'new:1' }, [], 'lacks f.*SYNOD_PEERS=f=new:1,d=d:1,e=e:1$'],
  ['a group began on removed nodes', { SYNOD_NODE: 'd', SYNOD_PEERS: 'd=d:1,e=e:1,f=f:1' }, ['abd'], 'SYNOD_PEERS=d=d:1,a=e:1,b=f:1$'],
  ['groups began at different times', {}, ['abd', 'def'], 'SYNOD_NODE=d.*SYNOD_PEERS=d=d:1,a=a:1,b=b:1,e=e:1,f=f:1$'],
  ['a new node has the address of an old one', { SYNOD_PEERS: 'a=d:1,b=b:1,c=c:1' }, ['abd'], 'SYNOD_PEERS=a=d:1,b=b:1,d=e:1$'],
  ['SYNOD_ROLES names a node', { SYNOD_ROLES: 'c=acceptor' }, ['ad'], 'SYNOD_PEERS=a=a:1,d=d:1,c=c:1$'],
  ['only the order is wrong', {}, ['bc'], 'SYNOD_NODE=b.*SYNOD_PEERS=b=b:1,c=c:1,a=a:1$'],
  ['the groups share no node', {}, ['abc', 'def'], 'call restoreNode with "otherNodes"'],
])('the advice on SYNOD_PEERS works if %s', (_, variables, groups, advice) => {
  const env = { SYNOD_DATA: '/data', SYNOD_NODE: 'a', SYNOD_PEERS: 'a=a:1,b=b:1,c=c:1', ...variables };
  const members = {
    initialMembers: new Map(groups.map((nodes) => [nodes, [...nodes]])),
    addresses: new Map([...'def'].map((node) => [node, `${node}:1`])),
  };
  const text = peersProblemOf(deploymentIn(env), members)?.lines.join(' ') ?? '';
  expect(text).toMatch(new RegExp(advice));
  const [, SYNOD_PEERS, SYNOD_NODE] = /SYNOD_PEERS=((\w)\S+)$/.exec(text) ?? [];
  if (SYNOD_PEERS !== undefined) expect(peersProblemOf(deploymentIn({ ...env, SYNOD_PEERS, SYNOD_NODE }), members)).toBeUndefined();
});
