import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { launcherIn } from '../support/launcher.js';
import { ProcessCluster } from '../support/process-cluster.js';

const ON_FEW_CORES = availableParallelism() <= 2 ? ['--no-parallel-scavenge'] : [];

const flagsSetWith = async (...given: string[]): Promise<unknown> => {
  const processes = await ProcessCluster.open();
  const main = launcherIn(processes.directory, fileURLToPath(new URL('./large-heap-program.mjs', import.meta.url)));
  const command = [process.execPath, '--expose-gc', ...given, main];
  const [code, output] = await processes.spawn(command, { SYNOD_OPERATOR: '127.0.0.1:0' }, processes.directory).ending();
  // V8 only prints that it does not know a flag or its value.
  expect([code, output]).toEqual([0, expect.not.stringMatching(/unrecognized flag|illegal value/)]);
  return JSON.parse(/^flags: (.*)$/m.exec(output)?.[1] ?? 'null');
};

test('runNode stops pretenuring at once, and makes full collections rare only once the heap is large', async () => {
  expect(await flagsSetWith()).toEqual({
    small: ['--no-allocation-site-pretenuring'],
    large: ['--heap-growing-percent=300', '--external-memory-accounted-in-global-limit', '--memory-reducer-gc-count=0', ...ON_FEW_CORES],
  });
});

test('runNode keeps the flags of the command line', async () => {
  const given = [
    '--allocation-site-pretenuring',
    '--heap_growing_percent=50',
    '--memory-reducer',
    '--external-memory-accounted-in-global-limit',
    '--parallel-scavenge',
  ];
  expect(await flagsSetWith(...given)).toEqual({ small: [], large: [] });
});
