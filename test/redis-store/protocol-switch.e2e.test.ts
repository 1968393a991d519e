import { expect, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';

test('"startedAs" in the file switches the store, INFO shows the active protocol, and --restore uses the key', async () => {
  const cluster = await ProcessCluster.start({ ids: ['a'] });
  const keys = { protocol: 'fast-paxos', startedAs: 'multi-paxos' };
  const info = () => cluster.call('a', 'INFO', 'synod');
  const increment = (count: number) => expect(cluster.call('a', 'INCR', 'count')).resolves.toBe(count);
  await increment(1);
  await cluster.stop('a');
  await cluster.start('a', '--config', cluster.writeConfig('fast.json', keys));
  // The fast path gains nothing on one node.
  await expect.poll(info).toMatch(/synod_fast:no.*synod_protocol:fast-paxos/s);
  await increment(2);
  await cluster.kill('a');

  const restored = cluster.writeConfig('restored.json', { ...keys, protocol: 'multi-paxos', cluster: 'restored', data: 'restored' });
  const [code, output] = await cluster.program('main.js', '--node', 'a', '--config', restored, '--restore', cluster.dataOf('a')).ending();
  expect(code, output).toBe(0);
  await cluster.start('a', '--config', restored);
  await increment(3);
  expect(await info()).toContain('synod_protocol:multi-paxos\r\nsynod_holds_fast_votes:no');
});
