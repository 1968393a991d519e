import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Files that run for more than a minute, as `.ci/run` lists them. */
const LONGEST_FILES = [
  'sqlite/changed-replay.slow',
  'simulation/campaign.slow',
  'core/specification/multi-paxos/specification.slow',
  'core/node/divergence/write-verification.slow',
  'packaging/installing.e2e',
  'simulation/mutants.e2e',
  'durability/power-failure.e2e',
  'matrix/matrix.e2e',
  'examples/demo.e2e',
  'examples/job-queue.e2e',
  'examples/simulation.e2e',
  'examples/topologies.e2e',
  'redis-store/bee-queue.e2e',
].map((name) => `/test/${name}.test.ts`);

/** On a new machine, the first of these files compiles SQLite's driver. The others would hold their workers while they wait for it. */
const NEEDS_DRIVER = /\/test\/sqlite\/.*\.slow\.test\.ts$/;

const rankOf = ({ moduleId }: TestSpecification): number => {
  const index = LONGEST_FILES.findIndex((path) => moduleId.endsWith(path));
  return index < 0 ? LONGEST_FILES.length + Number(NEEDS_DRIVER.test(moduleId)) : index;
};

/**
 * Starts the longest files of each project first, so that no core idles while one of them finishes alone. In a new clone, Vitest has no
 * timings, and orders the files by their size.
 */
export class LongestFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort((a, b) => a.project.name.localeCompare(b.project.name) || rankOf(a) - rankOf(b));
  }
}
