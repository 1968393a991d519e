import { join } from 'node:path';
import * as core from '@synod/core';
import { whyNotReady } from '@synod/operator';
import * as file from '@synod/storage-file';
import * as tcp from '@synod/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { directory } from '../support/machine.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { freePeers } from '../support/sockets.js';
import { ReleasedBuild } from './released-build.js';

const CURRENT = { ...core, ...file, ...tcp };
type Synod = typeof CURRENT;

const load = (name: string) => import(ReleasedBuild.last().url(`packages/${name}/dist/index.js`).href);
const LAST: Synod = Object.assign({}, ...(await Promise.all(['core', 'storage-file', 'transport-tcp'].map(load))));
const MEMBERS = ['a', 'b', 'c'];

test('a group switches its protocol beside a member and a client of the last release, which also rolls the switch back', async () => {
  const [peers, data]: [Record<string, string>, string] = [await freePeers(), await directory()];
  const running = new Map<string, { readonly node: core.RunningNode; add(): Promise<number> }>();
  onTestFinished(async () => void (await Promise.all([...running.values()].map(({ node }) => node.stop()))));

  const start = async (self: string, synod: Synod, protocol = synod.multiPaxos()): Promise<void> => {
    await running.get(self)?.node.stop();
    running.delete(self);
    const counter = synod.replicated({ name: 'counter', protocol, initial: { count: 0 }, commands: { add: (value) => ++value.count } });
    const listen = peers[self];
    const parts = listen === undefined ? [] : [synod.fileStorage({ directory: join(data, self) })];
    const transport = synod.tcpTransport({ peers, ...(listen && { listen }) });
    const node = await synod.startNode({ self, cluster: synod.colocated(MEMBERS) }, transport, counter, ...parts);
    running.set(self, { node, add: () => node.of(counter).add(undefined, LONG_DEADLINE) });
  };
  const statuses = () => MEMBERS.map((id) => running.get(id)!.node.status().groups.counter!);
  let count = 0;
  const expectServed = async (): Promise<void> => {
    await expect.poll(() => MEMBERS.flatMap((id) => whyNotReady(running.get(id)!.node.status()) ?? [])).toEqual([]);
    for (const { add } of running.values()) expect(await add()).toBe(++count);
  };
  const roll = async (ids: string, synod: Synod, protocol?: ReturnType<typeof fastPaxos>): Promise<void> => {
    for (const id of ids) await start(id, synod, protocol).then(expectServed);
  };
  const switching = fastPaxos({ startedAs: 'multiPaxos' });

  await Promise.all([...MEMBERS, 'web'].map((id) => start(id, LAST)));
  await expectServed();

  await roll('ab', CURRENT, switching);
  const waitsFor = async () => {
    if (statuses()[2]?.leader === 'c') await running.get('c')!.node.transferLeadership({ to: 'a' });
    return statuses().flatMap(({ switchWaitsFor = [] }) => switchWaitsFor);
  };
  await expect.poll(waitsFor).toEqual(['c']);
  expect(statuses()[0]?.activeProtocol).toBe('multiPaxos');

  await roll('c', CURRENT, switching);
  const holdsFastVotes = async () => {
    await expectServed();
    return statuses().map((status) => status.holdsFastVotes);
  };
  await expect.poll(holdsFastVotes).toEqual([true, true, true]);

  await roll('cab', LAST);
  await expect.poll(holdsFastVotes).not.toContain(true);
});
