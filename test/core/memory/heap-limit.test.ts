import { expect, test } from 'vitest';
import { oldSpaceLimit } from '../../../packages/core/src/memory/heap-limit.js';

const MB = 1024 * 1024;

/** The young generation takes up to 96 MB of the limit that V8 reports. */
test.each([
  [4192, [], 4096],
  [560, [], 512],
  [2144, [], 2048],
  [352, ['--max-old-space-size=256'], 256],
  [304, ['--min-semi-space-size=16', '--max_old_space_size=256'], 256],
  [352, ['--max-old-space-size=128', '--max-old-space-size=256'], 256],
  [578, ['--max-old-space-size-percentage=10', '--max-old-space-size=256'], 482],
  [4192, ['--max-semi-space-size=20'], 4096],
])('a heap limit of %i MB with flags %j leaves %i MB of old space', (limit, flags, old) => {
  expect(oldSpaceLimit({ limit: limit * MB, flags, memoryBytes: 4825 * MB }) / MB).toBe(old);
});
