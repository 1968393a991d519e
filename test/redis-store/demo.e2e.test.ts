import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { Workshop } from './support/program.js';

let workshop: Workshop;

beforeEach(async () => {
  workshop = await Workshop.open();
});

afterEach(() => workshop.close());

// By other protocols, transports and storages: npm run test:long.
test('npm run demo ends well, whatever guards the environment has for another store', async () => {
  vi.stubEnv('SYNOD_REDIS_PASSWORD', 'of another');
  onTestFinished(() => void vi.unstubAllEnvs());
  const demo = workshop.program('demo.js', '--seconds', '0.2', '--writers', '8');
  expect([await demo.code, demo.output]).toEqual([0, expect.stringContaining('all replicas hold the same state      yes')]);
  expect(demo.output).toContain('every acknowledged write is there     yes');
});
