import { join } from 'node:path';
import * as core from '@synod/core';
import * as storage from '@synod/storage-file';
import * as transport from '@synod/transport-tcp';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ORIGINAL, VerifiedList } from '../core/node/divergence/verified-list.js';
import { directory, freePorts } from '../support/machine.js';
import { ReleasedBuild } from './released-build.js';

const IDS = ['a', 'b', 'c'];
const LONG_DEADLINE = { deadline: 120_000 };
const CURRENT = { ...core, ...storage, ...transport };

const loadRelease = async (commit: string): Promise<typeof CURRENT> => {
  const build = ReleasedBuild.of(commit);
  const packages = ['core', 'storage-file', 'transport-tcp'].map((name) => import(build.url(`packages/${name}/dist/index.js`).href));
  return Object.assign({}, ...(await Promise.all(packages)));
};

test.each([
  ['sends no checksums', 'd4863737'],
  ['verifies writes too', '10b70c20'],
  ['counts a copied state as a vote', 'b13e0776'],
])('a node with verification answers while its peers run a release that %s', async (_, commit) => {
  const [released, place, ports] = [await loadRelease(commit), await directory(), await freePorts(IDS.length)];
  const peers = Object.fromEntries(IDS.map((id, i) => [id, `127.0.0.1:${ports[i]}`]));
  const start = async (self: string, synod: typeof CURRENT) => {
    const list = synod.group(
      'list',
      synod.multiPaxos(),
      synod.stateMachine(() => new VerifiedList(ORIGINAL)),
    );
    const node = await synod.startNode(
      { self, cluster: synod.colocated(IDS) },
      synod.tcpTransport({ listen: peers[self] as string, peers }),
      synod.fileStorage({ directory: join(place, self) }),
      synod.logger(synod.silentLogger),
      list,
    );
    onTestFinished(() => node.stop());
    return { node, list: node.of(list) };
  };
  const [old, other, upgraded] = await Promise.all([start('a', released), start('b', released), start('c', CURRENT)]);
  await old.list.submit('first', LONG_DEADLINE);
  // The leader's learner sends the results, so the upgraded node must lead.
  await vi.waitFor(
    async () => {
      await Promise.allSettled([old.node.handOver({ to: 'c' }), other.node.handOver({ to: 'c' })]);
      expect(upgraded.node.status().groups.list?.leader).toBe('c');
    },
    { timeout: LONG_DEADLINE.deadline },
  );

  await upgraded.list.submit('second', LONG_DEADLINE);
  expect(await upgraded.list.query(null, LONG_DEADLINE)).toEqual(['first', 'second']);
});
