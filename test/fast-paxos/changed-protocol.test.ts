import { colocated, group, multiPaxos, quorums, state, synod } from '@synod/core';
import { fastMajority, fastSynod } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const singleNode = (): VirtualCluster => new VirtualCluster({ topology: colocated(['a']) }).autoAdvance();

const adder = state({ initial: { n: 0 }, apply: (value) => ++value.n, read: (value) => value.n });

const DEPLOYMENTS = {
  'Multi-Paxos': group('adder', multiPaxos(), adder),
  'Multi-Paxos with the quorums of Fast Paxos': group('adder', multiPaxos(), adder, quorums(fastMajority)),
  'Fast Paxos': group('adder', fastPaxos(), adder),
} as const;
type Deployment = keyof typeof DEPLOYMENTS;

test.each<[before: Deployment, after: Deployment]>([
  ['Multi-Paxos', 'Fast Paxos'],
  ['Multi-Paxos with the quorums of Fast Paxos', 'Fast Paxos'],
  ['Fast Paxos', 'Multi-Paxos'],
  ['Fast Paxos', 'Multi-Paxos with the quorums of Fast Paxos'],
])('a node that has voted under %s refuses to start under %s, and leaves its data intact', async (before, after) => {
  const cluster = singleNode();
  const start = (deployment: Deployment) => cluster.startAsync('a', { parts: [DEPLOYMENTS[deployment]] });
  const first = await start(before);
  await first.of(DEPLOYMENTS[before]).submit({});
  await first.stop();
  await expect(start(after)).rejects.toMatchObject({
    name: 'ConfigurationError',
    code: 'CHANGED_ACCEPTORS',
    message: expect.stringMatching(
      /^node a has voted in group adder under .+, but is now configured with .+ Restore the previous protocol, acceptors/,
    ),
  });
  const again = await start(before);
  expect(await again.of(DEPLOYMENTS[before]).query({})).toBe(1);
  await again.stop();
});

test('a node that has voted under single-decree Fast Paxos refuses to start under the Synod, even with the same quorums', async () => {
  const cluster = singleNode();
  const quick = group('decree', fastSynod<string>());
  const slow = group('decree', synod<string>(), quorums(fastMajority));
  const start = (decree: typeof quick) => cluster.startAsync('a', { parts: [decree] });
  const first = await start(quick);
  await first.of(quick).propose('one');
  await first.stop();
  await expect(start(slow)).rejects.toMatchObject({ code: 'CHANGED_ACCEPTORS' });
  const again = await start(quick);
  expect(await again.of(quick).learn()).toBe('one');
  await again.stop();
});
