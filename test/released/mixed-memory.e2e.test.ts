import * as core from '@synod/core';
import * as tcp from '@synod/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { constantPart } from '../support/part.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { freePeers } from '../support/sockets.js';
import { ReleasedBuild } from './released-build.js';

const CURRENT = { ...core, ...tcp };
type Synod = typeof CURRENT;

const build = ReleasedBuild.of('eec9f61d');
const packages = ['core', 'transport-tcp'].map((name) => build.url(`packages/${name}/dist/index.js`));
const RELEASE_0_10: Synod = Object.assign({}, ...(await Promise.all(packages.map(({ href }) => import(href)))));

const NODES = ['a', 'b', 'c'] as const;
const EVENTUALLY = { timeout: 60_000 };

test('members of 0.10 count towards the majority with room, and its clients keep their own rule', async () => {
  const peers = await freePeers();
  const full = new Set(['a']);
  const start = async (synod: Synod, self: string) => {
    const counter = synod.replicated({ name: 'counter', initial: { total: 0 }, commands: { add: (value) => ++value.total } });
    const listen = peers[self as (typeof NODES)[number]];
    const parts = [counter, constantPart(synod.MEMORY, { isShort: () => full.has(self) }), synod.logger(synod.silentLogger)];
    const node = await (listen === undefined
      ? synod.startNode({ self, join: [peers.a] }, synod.tcpTransport({}), ...parts)
      : synod.startNode({ self, cluster: synod.colocated(NODES) }, synod.tcpTransport({ listen, peers }), synod.memoryStorage(), ...parts));
    onTestFinished(() => node.stop());
    const write = async () => node.of(counter).submit(['add'], LONG_DEADLINE);
    return {
      node,
      outcome: () =>
        write().then(
          () => 'done',
          (error: core.SynodError) => error.code,
        ),
    };
  };
  const [, , { node: c }] = await Promise.all([start(RELEASE_0_10, 'a'), start(RELEASE_0_10, 'b'), start(CURRENT, 'c')]);
  const [web, oldWeb] = await Promise.all([start(CURRENT, 'web'), start(RELEASE_0_10, 'old')]);
  await expect.poll(oldWeb.outcome, EVENTUALLY).toBe('OVERLOADED');
  await expect.poll(web.outcome, EVENTUALLY).toBe('done');
  full.add('b');
  await expect.poll(web.outcome, EVENTUALLY).toBe('OVERLOADED');
  await expect.poll(() => c.status().groups.counter?.clientsRefusedBy, EVENTUALLY).toEqual(['a', 'b']);
  full.delete('b');
  await expect.poll(web.outcome, EVENTUALLY).toBe('done');
});
