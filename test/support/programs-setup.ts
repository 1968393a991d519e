import { bundlePrograms } from './bundle.js';
import { bundleModules } from './bundled-modules.js';
import { BUNDLED, built, builtBench, FREQUENT_BUNDLES, FREQUENT_PROGRAMS } from './program.js';

const PROGRAMS = ['cli', 'command', 'demo', 'main', 'members', 'start'];
const BENCH = { main: 'main.js', worker: 'worker.js', 'job-worker': 'queue/job-worker.js', 'large-node': 'sqlite/large-node.js' };

/**
 * Global setup: bundles the built packages and programs. Loading their modules one by one takes most of the time of a short-lived process,
 * and the tests start hundreds of them.
 */
export const setup = async (): Promise<void> => {
  const input = Object.fromEntries([
    ...PROGRAMS.map((name) => [name, built(`${name}.js`)]),
    ...Object.entries(BENCH).map(([name, file]) => [`bench/${name}`, builtBench(file)]),
  ]);
  await Promise.all([bundlePrograms(input, BUNDLED), bundlePrograms(FREQUENT_PROGRAMS, FREQUENT_BUNDLES), bundleModules()]);
};
