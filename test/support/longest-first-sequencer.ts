import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** The files that run longest, as `.ci/run` and the journal of the deep tier list them. */
const LONGEST_FILES = [
  'released/data.slow',
  'fast-paxos/switch/products.slow',
  'simulation/campaign.slow',
  'operator-week/operator-week.slow',
  'core/specification/multi-paxos/specification.slow',
  'core/specification/register/specification.slow',
  'speculative-paxos/specification/specification.slow',
  'fast-paxos/specification/specification.slow',
  'simulation/elections.slow',
  ...['failed-releases-helm-3', 'failed-releases-helm-4', 'programs', 'updates', 'members', 'installs'].map(
    (topic) => `deploy/kubernetes/scenarios/${topic}.e2e`,
  ),
  'packaging/installing.e2e',
  'released/upgraded-actors.e2e',
  'matrix/secured-transports.e2e',
  'simulation/mutants.e2e',
  'durability/power-failure.e2e',
  'released/mixed-versions.e2e',
  'browser/playground.e2e',
  'bench/bench.e2e',
  'matrix/matrix.e2e',
  'run/swap-transport.e2e',
  'run/run-node.e2e',
  'redis-store/main.e2e',
  'operator/monitoring/alerts.e2e',
  'redis-store/memory/fuzzer.e2e',
  'browser/regions.e2e',
  'docs/code.e2e',
  'redis-store/changing-members.e2e',
  'browser/live.e2e',
  'docs/website.e2e',
  'examples/demo.e2e',
  'browser/welcome.e2e',
  'deploy/image.e2e',
  'packaging/package-managers.e2e',
  'conformance/swapping.e2e',
  'simulation/command.e2e',
  'packaging/node-versions.e2e',
  'conformance/storages.e2e',
  'conformance/transports.e2e',
  'operator/outages/outages.e2e',
  'bench/work-per-command.e2e',
  'simulation/explore-command.e2e',
  'examples/simulation.e2e',
  'examples/job-queue.e2e',
  'packaging/unused-code.e2e',
  'conformance/planted/transports.e2e',
  'redis-store/bee-queue.e2e',
  'simulation/soak.e2e',
  'redis-store/demo.e2e',
  'examples/outbox.e2e',
].map((name) => `/test/${name}.test.ts`);

/** The e2e files come last, because a failed simulation explains a bug sooner and better than a failed process. */
const PROJECTS = ['quick', 'simulated', 'slow', 'e2e', 'release'];

const projectRankOf = ({ project }: TestSpecification): number => PROJECTS.indexOf(project.name);

const rankOf = ({ moduleId }: TestSpecification): number => {
  const index = LONGEST_FILES.findIndex((path) => moduleId.endsWith(path));
  return index < 0 ? LONGEST_FILES.length : index;
};

/**
 * Starts the longest files of each project first, so that no core idles while one of them finishes alone. In a new clone, Vitest has no
 * timings, and orders the files by their size.
 */
export class LongestFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort((a, b) => projectRankOf(a) - projectRankOf(b) || rankOf(a) - rankOf(b));
  }
}
