/** The Vitest configuration of `npm run guards`. */
import { relative } from 'node:path';
import { mergeConfig } from 'vite';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import config from '../vitest.config.js';
import { readPlan } from './simulator/src/guards/journal.js';

const { tests } = readPlan();

class PlannedOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const position = ({ moduleId }: TestSpecification): number => tests.indexOf(relative('.', moduleId));
    return files.toSorted((a, b) => position(a) - position(b));
  }
}

export default mergeConfig(config({ command: 'serve', mode: 'built' }), {
  test: {
    runner: './test/support/without-guards.ts',
    silent: true,
    sequence: { sequencer: PlannedOrder },
  },
});
