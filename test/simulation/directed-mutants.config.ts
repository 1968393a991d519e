/** The Vitest configuration with which `mutants.e2e.test.ts` runs each directed test against its mutant. */
import { defineConfig } from 'vitest/config';
import config from '../../vitest.config.js';
import { DIRECTED_TESTS } from '../simulator/src/mutants/directed-tests.js';

const { resolve = {}, test: { server = {}, testTimeout = 0 } = {} } = config({ command: 'serve', mode: 'built' });

export default defineConfig({
  resolve,
  test: {
    server,
    testTimeout,
    include: DIRECTED_TESTS.map(({ file }) => `test/${file}`),
    testNamePattern: DIRECTED_TESTS.map(({ title }) => title).join('|'),
    setupFiles: ['test/simulation/plant-directed-mutants.ts'],
    maxWorkers: 1,
    isolate: false,
  },
});
