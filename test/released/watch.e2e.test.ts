import * as core from '@synod/core';
import * as tcp from '@synod/transport-tcp';
import { expect, onTestFinished, test, vi } from 'vitest';
import { record } from '../support/record.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { freePeers } from '../support/sockets.js';
import { ReleasedBuild } from './released-build.js';

const CURRENT = { ...core, ...tcp };
const build = ReleasedBuild.of('43ee0f5f');
const packages = ['core', 'transport-tcp'].map((name) => import(build.url(`packages/${name}/dist/index.js`).href));
const RELEASE_0_11: typeof CURRENT = Object.assign({}, ...(await Promise.all(packages)));

test('a server of 0.11 serves the watch of a current client, and logs no warning', async () => {
  const { a } = await freePeers();
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const start = async (synod: typeof CURRENT, self: string, ...parts: core.Part[]) => {
    const counters = synod.replicated({
      initial: { total: 7 },
      commands: { add: (value, by: number) => (value.total += by) },
      reads: { total: (value) => value.total },
    });
    const node = await synod.startNode(
      { self, cluster: synod.colocated(['a']) },
      counters,
      synod.logger({ ...synod.silentLogger, warn }),
      ...parts,
    );
    onTestFinished(() => node.stop());
    return node.of(counters);
  };
  const server = await start(RELEASE_0_11, 'a', RELEASE_0_11.tcpTransport({ listen: a, peers: { a } }), RELEASE_0_11.memoryStorage());
  const { values } = record(core.watch$(await start(CURRENT, 'web', tcp.tcpTransport({ peers: { a } })), 'total'));
  await vi.waitUntil(() => values.length > 0, LONG_DEADLINE.deadline);
  for (const by of [2, 0, 3]) {
    const total = await server.add(by, LONG_DEADLINE);
    await vi.waitUntil(() => values.includes(total), LONG_DEADLINE.deadline);
  }
  expect([values, warnings]).toEqual([[7, 9, 12], []]);
});
