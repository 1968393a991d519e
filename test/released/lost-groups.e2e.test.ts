import { rmSync } from 'node:fs';
import { join } from 'node:path';
import * as core from '@synod/core';
import * as file from '@synod/storage-file';
import * as tcp from '@synod/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { directory as temporaryDirectory } from '../support/machine.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { freeAddresses } from '../support/sockets.js';
import { ReleasedBuild } from './released-build.js';

const CURRENT = { ...core, ...file, ...tcp };
type Synod = typeof CURRENT;

const build = ReleasedBuild.of('eec9f61d');
const packages = ['core', 'storage-file', 'transport-tcp'].map((name) => build.url(`packages/${name}/dist/index.js`));
const RELEASE_0_10: Synod = Object.assign({}, ...(await Promise.all(packages.map(({ href }) => import(href)))));

/** An emptied node adopts the cluster id from a majority of the others, so two nodes keep their data. */
const NODES = ['a', 'b', 'c', 'd'] as const;

test('emptied nodes record their groups beside 0.10, which opens their data after a rollback, and keeps the record', async () => {
  const [addresses, root] = await Promise.all([freeAddresses(NODES.length), temporaryDirectory()]);
  const peers = Object.fromEntries(NODES.map((id, i) => [id, addresses[i]!]));
  const start = async (synod: Synod, self: (typeof NODES)[number]) => {
    const counterOn = (name: string, ...members: string[]) =>
      synod.replicated(
        { name, initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } },
        synod.initialMembers(members),
      );
    const [east, west] = [counterOn('east', 'a'), counterOn('west', 'b', 'c')];
    const parts = [synod.tcpTransport({ listen: peers[self]!, peers }), synod.fileStorage({ directory: join(root, self) }), east, west];
    const node = await synod.startNode({ self, cluster: synod.colocated(NODES), foundWith: NODES }, ...parts);
    onTestFinished(() => node.stop());
    return { node, add: (group: 'east' | 'west') => node.of({ east, west }[group]).submit(['add', 3], LONG_DEADLINE) };
  };
  const startWest = () => Promise.all([start(CURRENT, 'b'), start(CURRENT, 'c')]);
  const expectLostAndStop = async (running: Awaited<ReturnType<typeof startWest>>): Promise<void> => {
    for (const { node, add } of running) {
      // The other group serves once the node has adopted the cluster id.
      await add('east');
      await expect
        .poll(() => node.status().groups.west)
        .toMatchObject({ admitted: false, obstacleDiagnosis: { code: 'VOTERS_LOST_DATA' } });
    }
    await Promise.all(running.map(({ node }) => node.stop()));
  };

  const [first] = await Promise.all([startWest(), start(RELEASE_0_10, 'a'), start(RELEASE_0_10, 'd')]);
  for (const [i, { add }] of first.entries()) expect([await add('east'), await add('west')]).toEqual([3 * i + 3, 3 * i + 3]);
  await Promise.all(first.map(({ node }) => node.stop()));
  for (const id of ['b', 'c']) rmSync(join(root, id), { recursive: true });
  await expectLostAndStop(await startWest());

  const rolledBack = await start(RELEASE_0_10, 'b');
  expect(await rolledBack.add('east')).toBe(15);
  await rolledBack.node.stop();
  await expectLostAndStop(await startWest());
});
