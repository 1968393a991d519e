import { expect, test } from 'vitest';
import { checkConvergence } from '../../../packages/redis-store/src/demo/checks.js';
import { freePorts } from '../../support/machine.js';

test('replicas that all fail with the same error have not converged', async () => {
  const [port] = (await freePorts(1)) as [number];
  const down = { host: '127.0.0.1', port };
  expect(await checkConvergence([down, down], 100)).toMatchObject({ ok: false });
});
