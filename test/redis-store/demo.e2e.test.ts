import { expect, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';
import { byTier } from '../support/tier.js';

test('the demo passes its checks, and ignores the password of another store in the environment', async () => {
  const cluster = await ProcessCluster.open();
  const load = ['--seconds', '0.2', '--writers', byTier('2', '8')];
  const demo = cluster.programWith({ SYNOD_REDIS_PASSWORD: 'of another' }, 'demo.js', ...load);
  expect(await demo.ending()).toEqual([0, expect.stringContaining('all replicas hold the same state      yes')]);
  expect(demo.output).toContain('every acknowledged write is there     yes');
});
