import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempDisposableSync, openSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { byTier, seeds } from '../support/tier.js';

const MAX_HEAP_MB = 192;
const MAX_RUN_MS = byTier(300_000, 1_800_000);
const [SHORT_INPUTS, LONG_INPUTS] = [byTier(150, 5000), byTier(4, 200)];

test.each(seeds(1))('every parser returns or throws its own error, within a cap on memory and time (seed %i)', (seed) => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'synod-fuzz-'));
  const log = join(directory.path, 'inputs');
  const descriptor = openSync(log, 'w');
  const args = [`--max-old-space-size=${MAX_HEAP_MB}`, join(import.meta.dirname, 'fuzz.ts'), seed, SHORT_INPUTS, LONG_INPUTS].map(String);
  const { status, stderr } = spawnSync(process.execPath, args, { stdio: ['ignore', descriptor, 'pipe'], timeout: MAX_RUN_MS });
  closeSync(descriptor);
  const inputs = readFileSync(log, 'utf8').trimEnd().split('\n');
  expect(status, `${inputs.at(-1)}\n${stderr}`).toBe(0);
  expect(inputs.length).toBeGreaterThan(SHORT_INPUTS + LONG_INPUTS);
});
