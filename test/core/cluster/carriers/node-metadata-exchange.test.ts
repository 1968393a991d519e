import { ADMIN_ADDRESS } from '@synod/core/internal';
import { always, calm } from '@synod/core/simulation';
import { expect, onTestFinished, test, vi } from 'vitest';
import { metadataWire } from '../../../../packages/core/src/cluster/messages/node-metadata.js';
import { counters } from '../../../support/counters.js';
import { constantPart } from '../../../support/part.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

test('each node learns the remarks that the other nodes publish', () => {
  const cluster = new VirtualCluster({ parts: [counters] });
  const a = cluster.start('a', { remark: 'blue' });
  cluster.start('b', { remark: 'grün' });
  const c = cluster.start('c');
  // A call to `remarks` also requests the missing ones.
  cluster.runUntil(() => a.remarks().size === 2 && c.remarks().size === 2);
  expect(Object.fromEntries(a.remarks())).toEqual({ b: 'grün', c: '' });
  expect(Object.fromEntries(c.remarks())).toEqual({ a: 'blue', b: 'grün' });
});

test('the reply to a request for the remark has no further field, which nodes of 3ac3ade5 would reject', async () => {
  const cluster = new VirtualCluster({ parts: (id) => [counters, constantPart(ADMIN_ADDRESS, () => `${id}:7300`)] }).startAll();
  const write = vi.spyOn(metadataWire.metadataResponse, 'write');
  onTestFinished(() => write.mockRestore());
  cluster.runUntil(() => cluster.node('a').remarks().size === 2);
  expect(write.mock.lastCall?.[0]).toEqual({ kind: 'metadataResponse', text: '' });
  const addresses = await cluster.settle(cluster.node('a').adminAddresses!());
  expect(Object.fromEntries(addresses)).toEqual({ b: 'b:7300', c: 'c:7300' });
});

test('a remark of more than 1,000 characters is refused', () => {
  const cluster = new VirtualCluster({ parts: [counters] });
  expect(() => cluster.start('a', { remark: 'x'.repeat(1_001) })).toThrow('"remark" must be a string of at most 1000 characters');
});

test('the wait for the operator ports ends with the last reply, or after a second', async () => {
  const parts = (id: string) => [counters, constantPart(ADMIN_ADDRESS, () => `${id}:7300`)];
  const cluster = new VirtualCluster({ parts, network: { ...calm, delay: always(2) } }).startAll();
  const durationMs = async (): Promise<number> => {
    const start = cluster.scheduler.now();
    expect((await cluster.settle(cluster.node('a').adminAddresses!())).get('b')).toBe('b:7300');
    return cluster.scheduler.now() - start;
  };
  expect(await durationMs()).toBeCloseTo(4, 0);
  cluster.pause('c', 5000);
  expect(await durationMs()).toBeCloseTo(1000);
});
