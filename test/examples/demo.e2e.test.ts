import { expect, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';
import { byTier } from '../support/tier.js';

/** Every protocol, transport and storage at least once. */
const DEMOS = [
  ['multi-paxos', 'zmq', 'level'],
  ['fast-paxos', 'nats', 'level'],
  ['epaxos', 'tcp', 'file'],
];
const DEEP_DEMOS = [
  ['multi-paxos', 'tcp', 'file'],
  ['multi-paxos', 'nats', 'file'],
  ['fast-paxos', 'zmq', 'file'],
  ['epaxos', 'zmq', 'level'],
];

test.each([...DEMOS, ...byTier([], DEEP_DEMOS)])(
  'npm run demo passes its checks with %s over %s and %s storage',
  async (protocol, transport, storage) => {
    const parts = ['--protocol', protocol, '--transport', transport, '--storage', storage];
    const demo = (await ProcessCluster.open()).program('demo.js', '--seconds', byTier('1', '2'), ...parts);
    expect(await demo.ending()).toEqual([0, expect.stringMatching(/all replicas hold the same state +yes/)]);
    expect(demo.output).toMatch(/every acknowledged write is there +yes/);
  },
);
