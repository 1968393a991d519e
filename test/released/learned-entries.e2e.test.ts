import { join } from 'node:path';
import * as core from '@synod/core';
import * as fast from '@synod/fast-paxos';
import * as file from '@synod/storage-file';
import * as tcp from '@synod/transport-tcp';
import { lastValueFrom } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { directory } from '../support/machine.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { freePeers } from '../support/sockets.js';
import { ReleasedBuild } from './released-build.js';

const CURRENT = { ...core, ...fast, ...file, ...tcp };
type Synod = typeof CURRENT;

const load = (name: string) => import(ReleasedBuild.last().url(`packages/${name}/dist/index.js`).href);
const LAST: Synod = Object.assign({}, ...(await Promise.all(['core', 'fast-paxos', 'storage-file', 'transport-tcp'].map(load))));
const MEMBERS = ['a', 'b', 'c'];

test("Fast Paxos nodes of this version and of the last release replay each other's logs, and run beside each other", async () => {
  const [peers, data]: [Record<string, string>, string] = [await freePeers(), await directory()];
  const start = async (self: string, synod: Synod) => {
    const counter = synod.replicated(
      { name: 'counter', protocol: synod.fastPaxos(), initial: { count: 0 }, commands: { add: (value) => ++value.count } },
      synod.fastMode(() => ({ reasonToClose: () => undefined, decided() {}, closed() {} })),
    );
    const parts = [synod.tcpTransport({ peers, listen: peers[self]! }), synod.fileStorage({ directory: join(data, self) })];
    const node = await synod.startNode({ self, cluster: synod.colocated(MEMBERS) }, counter, ...parts);
    // Unlike `stop`, this writes no snapshot.
    const halt = () => lastValueFrom(node.stop$(), { defaultValue: undefined });
    onTestFinished(async () => void (await halt()));
    return { halt, status: () => node.status().groups.counter!, add: () => node.of(counter).add(undefined, LONG_DEADLINE) };
  };
  let count = 0;
  for (const builds of [
    [LAST, LAST, LAST],
    [CURRENT, CURRENT, CURRENT],
    [LAST, LAST, CURRENT],
  ]) {
    const nodes = await Promise.all(MEMBERS.map((id, i) => start(id, builds[i]!)));
    await expect.poll(() => nodes.some(({ status }) => status().fast)).toBe(true);
    for (let round = 0; round < 5; round++) for (const { add } of nodes) expect(await add()).toBe(++count);
    await Promise.all(nodes.map(({ halt }) => halt()));
  }
});
