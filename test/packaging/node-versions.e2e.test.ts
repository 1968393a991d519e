import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { FILLING } from '../restore/filling.js';
import { nodeExecutable, OLDEST_NODE } from './artifacts.js';

const run = promisify(execFile);
const TESTS = fileURLToPath(new URL('..', import.meta.url));

/** Versions of V8 account for memory differently. */
test.each([OLDEST_NODE])(
  'on Node %s, a node whose heap is nearly full refuses writes that grow it, and does not crash',
  async (version) => {
    const node = nodeExecutable(version);
    for (const megabytes of [64, 256]) {
      const args = [`--max-old-space-size=${megabytes}`, '--input-type=module', '--eval', FILLING];
      const { stdout } = await run(node, args, { cwd: TESTS });
      expect(stdout).toBe('OVERLOADED\nreads continue\nthere is room again\n');
    }
    await run(node, ['--input-type=module', '--eval', "await import('@synod/storage-level')"], { cwd: TESTS });
  },
);

const START = `
  import { colocated, memoryStorage, memoryTransport, MemoryNetwork, startNode } from '@synod/core';
  await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage());`;

/** Node.js 20 lacks `Iterator`, and fails while it loads the package. */
test.each(['22.24.0', '24.24.1', '26.0.0'])('on Node %s, a node refuses to start, and names the step', async (version) => {
  // The hooks that the tests preload need a newer version.
  const options = { cwd: TESTS, env: {} };
  await expect(run(nodeExecutable(version), ['--input-type=module', '--eval', START], options)).rejects.toMatchObject({
    stderr: expect.stringMatching(/Upgrade it to 26\.1 or newer.*code: 'OLD_RUNTIME'/s),
  });
});
