/** The Vitest configuration of `npm run guards`. */
import { relative, resolve } from 'node:path';
import { mergeConfig, type Plugin } from 'vite';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import config from '../vitest.config.js';
import { readPlan } from './simulator/src/guards/journal.js';
import { instrument } from './simulator/src/guards/switches.js';

const { mutants, tests } = readPlan();
const mutatedFiles = new Set(mutants.map(({ file }) => resolve(file)));

const switches: Plugin = {
  name: 'mutant-switches',
  enforce: 'pre',
  transform: (source, id) => {
    if (!mutatedFiles.has(id)) return undefined;
    const file = relative('.', id);
    return instrument(
      source,
      mutants.filter((mutant) => mutant.file === file),
    );
  },
};

class PlannedOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const position = ({ moduleId }: TestSpecification): number => tests.indexOf(relative('.', moduleId));
    return files.toSorted((a, b) => position(a) - position(b));
  }
}

export default mergeConfig(config({ command: 'serve', mode: 'test' }), {
  plugins: [switches],
  test: {
    runner: './test/support/without-guards.ts',
    silent: true,
    sequence: { sequencer: PlannedOrder },
  },
});
