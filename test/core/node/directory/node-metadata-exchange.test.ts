import { expect, test } from 'vitest';
import { counters } from '../../../support/counters.js';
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

test('a remark of more than 1,000 characters is refused', () => {
  const cluster = new VirtualCluster({ parts: [counters] });
  expect(() => cluster.start('a', { remark: 'x'.repeat(1_001) })).toThrow('"remark" must be a string of at most 1000 characters');
});
