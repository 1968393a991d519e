import { join } from 'node:path';
import * as core from '@synod/core';
import { EntryType, emptyEntry } from '@synod/core/consensus';
import * as fast from '@synod/fast-paxos';
import * as file from '@synod/storage-file';
import * as tcp from '@synod/transport-tcp';
import { lastValueFrom } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import * as acceptorLog from '../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { directory } from '../support/machine.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { freePeers } from '../support/sockets.js';
import { ReleasedBuild } from './released-build.js';
import { LAST_RELEASE } from './releases.js';

const CURRENT = { ...core, ...fast, ...file, ...tcp };
type Synod = typeof CURRENT;

const load = (commit: string, name: string, path = 'index.js') =>
  import(ReleasedBuild.of(commit).url(`packages/${name}/dist/${path}`).href);
const loadRelease = async (commit: string): Promise<Synod> =>
  Object.assign({}, ...(await Promise.all(['core', 'fast-paxos', 'storage-file', 'transport-tcp'].map((name) => load(commit, name)))));
const RELEASE_0_11 = '43ee0f5f';
const MEMBERS = ['a', 'b', 'c'];

test('0.11 recovers the same promise, votes and commit index from records and checkpoints with learned entries', async () => {
  const released: typeof acceptorLog = await load(RELEASE_0_11, 'core', 'consensus/multi-paxos/acceptor/acceptor-log.js');
  const ballot = { round: 3, node: 'b' };
  const tick = (time: number) => emptyEntry(EntryType.Tick, time);
  const records = [
    acceptorLog.votesRecord({ ...ballot, step: -1 }, 0, [tick(5), tick(6)], 0),
    acceptorLog.learnedRecord({ first: 0, voted: 1, entries: [tick(7), tick(8)] }, ballot, 3),
  ];
  const state = acceptorLog.recoverAcceptor({ records });
  expect(state.log.decidedFrom(0).entries).toMatchObject([{ time: 5 }, { time: 7 }, { time: 8 }]);
  for (const data of [{ records }, { checkpoint: [...acceptorLog.acceptorCheckpoint(state)], records: [] }]) {
    const { promised, log } = released.recoverAcceptor(data);
    expect([promised, log.commit, log.decidedFrom(0).entries]).toEqual([ballot, 3, []]);
    expect([...log.votes]).toMatchObject([{ entry: { time: 5 } }, { entry: { time: 6 } }]);
  }
});

test('Fast Paxos nodes of this version replay the logs of 0.11, and run beside the last release, which replays theirs', async () => {
  const [peers, data]: [Record<string, string>, string] = [await freePeers(), await directory()];
  const start = async (self: string, synod: Synod) => {
    const counter = synod.replicated(
      { name: 'counter', protocol: synod.fastPaxos({ format: 10 }), initial: { count: 0 }, commands: { add: (value) => ++value.count } },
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
  const [old, last] = [await loadRelease(RELEASE_0_11), await loadRelease(LAST_RELEASE)];
  for (const builds of [
    [old, old, old],
    [CURRENT, CURRENT, CURRENT],
    [last, last, CURRENT],
  ]) {
    const nodes = await Promise.all(MEMBERS.map((id, i) => start(id, builds[i]!)));
    await expect.poll(() => nodes.some(({ status }) => status().fast)).toBe(true);
    for (let round = 0; round < 5; round++) for (const { add } of nodes) expect(await add()).toBe(++count);
    await Promise.all(nodes.map(({ halt }) => halt()));
  }
});
