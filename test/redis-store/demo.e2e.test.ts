import { expect, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';

test('the demo passes its checks, and ignores the password of another store in the environment', async () => {
  const cluster = await ProcessCluster.open();
  const demo = cluster.programWith({ SYNOD_REDIS_PASSWORD: 'of another' }, 'demo.js', '--seconds', '0.2', '--writers', '2');
  expect(await demo.ending()).toEqual([0, expect.stringContaining('all replicas hold the same state      yes')]);
  expect(demo.output).toContain('every acknowledged write is there     yes');
});
