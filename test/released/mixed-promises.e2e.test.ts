import * as core from '@synod/core';
import * as tcp from '@synod/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { LONG_DEADLINE } from '../support/single-node.js';
import { freePeers } from '../support/sockets.js';
import { ReleasedBuild } from './released-build.js';

const CURRENT = { ...core, ...tcp };
type Synod = typeof CURRENT;

const load = async (build: ReleasedBuild): Promise<Synod> => {
  const packages = ['core', 'transport-tcp'].map((name) => build.url(`packages/${name}/dist/index.js`));
  return Object.assign({}, ...(await Promise.all(packages.map(({ href }) => import(href)))));
};
const RELEASE_0_12 = await load(ReleasedBuild.of('ad6dedc4'));
/** The last release that refuses a message with an appended field. */
const RELEASE_0_3 = await load(ReleasedBuild.of('3ac3ade5'));

const REPLICA = ['proposer', 'leader', 'acceptor', 'learner'] as const;
const WRITES = 30;

test.each([
  { candidate: CURRENT, witness: RELEASE_0_12, old: 'witness runs 0.12' },
  { candidate: CURRENT, witness: RELEASE_0_3, old: 'witness runs 0.3' },
  { candidate: RELEASE_0_12, witness: CURRENT, old: 'candidate runs 0.12' },
])('a candidate recovers a promise of several windows from a witness, if the $old', async ({ candidate, witness }) => {
  const peers = await freePeers();
  const start = async (synod: Synod, self: 'a' | 'b' | 'c', storage = new synod.MemoryStorage()) => {
    const bytes = synod.replicated({
      name: 'bytes',
      initial: { total: 0 },
      commands: { add: (value, payload: Uint8Array) => (value.total += payload.length) },
    });
    const cluster = synod.topology({ a: REPLICA, b: REPLICA, c: ['acceptor'] });
    const transport = synod.tcpTransport({ listen: peers[self], peers });
    const node = await synod.startNode({ self, cluster }, transport, synod.memoryStorage(storage), bytes, synod.logger(synod.silentLogger));
    onTestFinished(() => node.stop());
    return { node, storage, add: async (length: number) => node.of(bytes).add(new Uint8Array(length), LONG_DEADLINE) };
  };
  const [a, b] = await Promise.all([start(candidate, 'a'), start(candidate, 'b'), start(witness, 'c')]);
  await b.add(7);
  await b.node.stop();
  for (let i = 0; i < WRITES; i++) await a.add(200_000);
  await a.node.stop();
  const restarted = await start(candidate, 'b', b.storage);
  expect(await restarted.add(5)).toBe(7 + WRITES * 200_000 + 5);
});
