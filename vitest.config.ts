import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

const source = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/**
 * What a test is, its name says:
 *
 * - `x.test.ts` starts no process, changes nothing global and does not take long: a process runs such files one after another, and loads the sources
 *   once;
 * - `x.apart.test.ts` has a process to itself;
 * - `x.long.test.ts`, and all in `test/long`, takes long, or needs the npm registry or other versions of anything: `npm run test:long` runs it, and
 *   `npm test` does not;
 * - `x.more.test.ts` and `x.apart.more.test.ts` are run by both, and go further in the long run (`test/support/histories.ts`).
 */
const ALL = ['test/**/*.test.ts'];
const APART = ['test/**/*.apart.test.ts', 'test/**/*.apart.more.test.ts'];
const LONG = ['test/long/**/*.test.ts', 'test/**/*.long.test.ts'];
const AGAIN = ['test/**/*.more.test.ts'];
/**
 * Long tests that only `npm run test:deep` runs, so that CI stays within its time limit on two cores. They cover parts that rarely change. `npm test`
 * still runs the short form of each `.more` file.
 */
const DEEP = [
  // Explorations of specifications, which run no production code.
  'test/core/specification/*.more.test.ts',
  'test/core/specification/formation.long.test.ts',
  'test/*/specification.more.test.ts',
  // Other package managers, benchmarks, and the figures in the manual.
  'test/long/package-managers.test.ts',
  'test/bench/bench.long.test.ts',
  'test/docs/choose-a-protocol.long.test.ts',
  'test/epaxos/load.long.test.ts',
  'test/examples/scale.long.test.ts',
  // Longer forms of what other tests cover.
  'test/conformance/swapping.apart.more.test.ts',
  'test/conformance/storages.apart.more.test.ts',
  'test/core/replication/values/tracked-values.more.test.ts',
  'test/docs/simulation.apart.more.test.ts',
  'test/epaxos/wander.more.test.ts',
  'test/examples/topologies.apart.more.test.ts',
  'test/storage-file/crash-points.more.test.ts',
  // The client settings in the store's README, under node failures. No other test covers them.
  'test/long/recipes.test.ts',
];
const SETUP = ['test/support/nats-setup.ts', 'test/support/programs-setup.ts'];
/** What needs a browser: `npm run test:browser`. */
const BROWSER = ['test/browser/**/*.test.ts'];
const NEVER = ['**/node_modules/**', '**/dist/**'];
const MINUTE = 60_000;

/**
 * With `--mode built`, as `npm test` and `npm run test:long` have it, tests load what was built instead of the sources. Node loads that by itself:
 * Vitest takes seconds for the sources, and makes each use of an import a call.
 */
const BUILT = [
  { find: '@synod/example-custom-transport/testing', replacement: source('examples/custom-transport/dist/testing/index.js') },
  { find: '@synod/example-custom-transport', replacement: source('examples/custom-transport/dist/index.js') },
  { find: /^@synod\/core\/(multi-paxos|synod)$/, replacement: source('packages/core/dist/consensus/$1/index.js') },
  { find: /^@synod\/([^/]+)\/([^/]+)$/, replacement: source('packages/$1/dist/$2/index.js') },
  { find: /^@synod\/([^/]+)$/, replacement: source('packages/$1/dist/index.js') },
  // These parts of the playground import sources of the operator: Node cannot load them.
  {
    find: /^(?:\.\.\/)+packages\/(?!playground\/src\/(?:live|traces))([\w-]+)\/(?:dist|src)\/(.+)\.js$/,
    replacement: source('packages/$1/dist/$2.js'),
  },
];

export default defineConfig(({ mode }) => ({
  resolve: {
    // Either way, a unit test may reach behind a package's exports and still see one copy of it.
    alias: [
      ...(mode === 'built' ? BUILT : []),
      { find: '@synod/example-custom-transport/testing', replacement: source('examples/custom-transport/src/testing/index.ts') },
      { find: '@synod/example-custom-transport', replacement: source('examples/custom-transport/src/index.ts') },
      // Its threads load what was built.
      { find: '@synod/threads', replacement: source('packages/threads/dist/index.js') },
      { find: /^@synod\/core\/(multi-paxos|synod)$/, replacement: source('packages/core/src/consensus/$1/index.ts') },
      { find: /^@synod\/([^/]+)\/([^/]+)$/, replacement: source('packages/$1/src/$2/index.ts') },
      { find: /^@synod\/([^/]+)$/, replacement: source('packages/$1/src/index.ts') },
      // What the tools in test/ use of the store, besides what it exports.
      { find: /^(?:\.\.\/)+packages\/([\w-]+)\/dist\/(.+)\.js$/, replacement: source('packages/$1/src/$2.ts') },
      // The list of protocols that the build has found for the playground.
      { find: /^\.\.\/([\w-]+)\/dist\/(.+)\.js$/, replacement: source('packages/$1/src/$2.ts') },
    ],
  },
  test: {
    ...(mode === 'built' && { server: { deps: { external: [/\/(?:packages|examples)\/[\w-]+\/dist\//] } } }),
    // Only what hangs comes to that: tests wait for events, however busy the machine is.
    testTimeout: 4 * MINUTE,
    hookTimeout: 4 * MINUTE,
    expect: { poll: { timeout: 3 * MINUTE } },
    pool: 'forks',
    // More than there are cores, since many tests wait most of the time.
    maxWorkers: 3,
    // In the order of their names: the short files come last, and keep both workers busy to the end. A project does not inherit `mode`.
    projects: [
      {
        extends: true,
        mode,
        test: {
          name: 'apart',
          include: APART,
          exclude: NEVER,
          globalSetup: SETUP,
        },
      },
      { extends: true, mode, test: { name: 'together', include: ALL, exclude: [...APART, ...LONG, ...BROWSER, ...NEVER], isolate: false } },
      { extends: true, test: { name: 'browser', include: BROWSER, exclude: NEVER, globalSetup: ['test/browser/site-setup.ts'] } },
      {
        extends: true,
        mode,
        test: {
          name: 'long',
          include: [...LONG, ...AGAIN],
          env: { SYNOD_TESTS: process.env.SYNOD_TESTS ?? 'long' },
          exclude: process.env.SYNOD_TESTS === 'deep' ? NEVER : [...DEEP, ...NEVER],
          globalSetup: [...SETUP, 'test/support/servers-setup.ts'],
          testTimeout: 10 * MINUTE,
          hookTimeout: 10 * MINUTE,
        },
      },
    ],
  },
}));
