import { expect, test } from 'vitest';
import { oldSpaceLimit } from '../../../packages/core/src/memory/heap-limit.js';

const MB = 1024 * 1024;
const [NODE_20, NODE_24] = ['11.3.244.8-node.38', '13.6.233.17-node.53'];

/** The limits that these versions of Node report on machines with 1 to 24 GB. */
test.each([
  [NODE_20, 4144, [], 4096],
  [NODE_24, 4288, [], 4096],
  [NODE_20, 524, [], 512],
  [NODE_24, 560, [], 512],
  [NODE_24, 2240, [], 2048],
  [NODE_20, 304, ['--max-old-space-size=256'], 256],
  [NODE_24, 448, ['--max-old-space-size=256'], 256],
  [NODE_24, 304, ['--min-semi-space-size=16', '--max_old_space_size=256'], 256],
  [NODE_24, 448, ['--max-old-space-size=128', '--max-old-space-size=256'], 256],
  [NODE_24, 4192, ['--max-semi-space-size=20'], 4096],
])('V8 %s with a heap limit of %i MB and flags %j has %i MB of old space', (version, limit, flags, old) => {
  expect(oldSpaceLimit({ limit: limit * MB, version, flags }) / MB).toBe(old);
});
