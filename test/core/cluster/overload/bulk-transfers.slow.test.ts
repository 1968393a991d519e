import { multiPaxos, replicated } from '@synod/core';
import { expect, test } from 'vitest';
import { LoadedCluster } from '../../../support/loaded-cluster.js';

const FILE_BYTES = 100_000;
const FILES = 60;

const files = (protocol = multiPaxos()) =>
  replicated({
    protocol,
    initial: { files: [] as Uint8Array[] },
    commands: { add: (value, file: Uint8Array) => value.files.push(file) },
    reads: { head: (value, bytes: number) => new Uint8Array(bytes).fill(value.files.length + 1) },
  });

test.each([
  ['the log', multiPaxos(), 0],
  ['a snapshot', multiPaxos({ snapshot: { slots: 10, bytes: 500_000 }, tail: 2 }), 1],
])('a follower fetches %s at 5 Mbit/s with few copies', async (_, protocol, snapshots) => {
  const cluster = new LoadedCluster({ part: () => files(protocol), clients: 1 });
  const follower = cluster.follower();
  cluster.crash(follower);
  await cluster.offer({ perSecond: 10, seconds: FILES / 10 }, (node, part) => node.of(part).add(new Uint8Array(FILE_BYTES).fill(7)));
  await cluster.runAsync(3000);
  const appliedBy = (id: string): number => Object.values(cluster.node(id).status().groups)[0]?.applied ?? 0;
  const [target, sentBefore] = [appliedBy(cluster.leader()), cluster.network.sentBytes];
  cluster.network.bandwidthOf = () => ({ mbitPerSecond: 5, overtaking: true });
  let transfers = 0;
  cluster.start(follower).events$.subscribe(({ event }) => (transfers += Number(event === 'snapshot transfer')));
  cluster.runUntil(() => appliedBy(follower) >= target, 20_000, 500);
  expect([transfers, cluster.elections]).toEqual([snapshots, 0]);
  expect(cluster.network.sentBytes - sentBefore).toBeLessThan(1.5 * FILES * FILE_BYTES);
});

test.each([[[100_000]], [[100, 400_000, 20_000]]])('results of %j bytes cross a link of 20 Mbit/s with few copies', async (sizes) => {
  const cluster = new LoadedCluster({ part: () => files(), clients: 1, mbitPerSecond: 20 });
  await cluster.warmUp((node, part) => node.of(part).head(1));
  let necessaryBytes = 0;
  await cluster.offer({ perSecond: 240, seconds: 0.25 }, (node, part, i) => {
    const bytes = sizes[i % sizes.length] as number;
    necessaryBytes += bytes;
    return node.of(part).head(bytes);
  });
  await cluster.drain();
  expect(cluster.failuresByCode()).toEqual({});
  expect(cluster.network.sentBytes).toBeLessThan(1.5 * necessaryBytes);
});

test('the large results of simultaneous reads cross a link of 20 Mbit/s with few copies', async () => {
  const cluster = new LoadedCluster({ part: () => files(), clients: 1, mbitPerSecond: 20 });
  await cluster.warmUp((node, part) => node.of(part).head(1));
  cluster.burst(FILES, (node, part) => node.of(part).head(FILE_BYTES));
  await cluster.drain();
  expect(cluster.failuresByCode()).toEqual({});
  expect(cluster.network.sentBytes).toBeLessThan(1.5 * FILES * FILE_BYTES);
});
