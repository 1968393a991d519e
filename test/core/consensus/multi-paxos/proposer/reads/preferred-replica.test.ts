import { group, logger, memoryTransport, multiPaxos, SCHEDULER, silentLogger, state, topology } from '@synod/core';
import { connect } from '@synod/run';
import { expect, onTestFinished, test } from 'vitest';
import { part } from '../../../../../support/part.js';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

/** A group whose reads return the node that answers them. */
const groupAt = (node: string) =>
  group('names', multiPaxos(), state({ initial: {}, apply: (_, __: null) => 1, read: (_, __: null) => node }));

const start = (readFrom: string) => {
  const nodes = topology({ a: ['proposer', 'leader', 'acceptor', 'learner'], near: ['proposer', 'learner'] });
  const cluster = new VirtualCluster({ topology: nodes, parts: (id) => [groupAt(id)] }).startAll();
  const names = groupAt('web');
  const client = cluster.start('web', { readFrom, parts: [names] }).of(names);
  cluster.run(2000).outcome(client.submit$(null));
  const read = (consistency: 'local' | 'sequential' | 'linearizable') => cluster.outcome(client.query$(null, { consistency }));
  return { cluster, read };
};

test('the named replica answers only the local reads', () => {
  const { read } = start('near');
  expect([read('local'), read('sequential'), read('linearizable')]).toEqual(['near', 'a', 'a']);
});

test('only one read waits for a named replica that is down, and reads return to it later', () => {
  const { cluster, read } = start('near');
  cluster.crash('near');
  expect(read('local')).toBe('a');
  const before = cluster.scheduler.now();
  expect(read('local')).toBe('a');
  expect(cluster.scheduler.now() - before).toBeLessThan(10);
  cluster.startAll(['near']).run(4000);
  expect(read('local')).toBe('near');
});

test('a node without a replica causes one warning, and an address is refused', () => {
  const { cluster, read } = start('naer');
  expect([read('local'), read('local')]).toEqual(['a', 'a']);
  expect(cluster.log.filter((line) => line.includes('readFrom is naer'))).toHaveLength(1);
  expect(() => cluster.create('web2', { readFrom: 'near:7101' })).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
});

test('connect takes the option too', async () => {
  const cluster = start('a').cluster.autoAdvance();
  const names = groupAt('client');
  const scheduler = part(({ bind }) => void bind(SCHEDULER).toConstantValue(cluster.scheduler));
  const parts = [names, memoryTransport(cluster.memoryNetwork), scheduler, logger(silentLogger)];
  const node = await connect(parts, { env: { SYNOD_PEERS: 'a' }, readFrom: 'near' });
  onTestFinished(() => node.stop());
  await node.of(names).submit(null);
  expect(await node.of(names).query(null, { consistency: 'local' })).toBe('near');
});
