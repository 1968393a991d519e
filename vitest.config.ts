import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

const source = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/**
 * The name of a test file determines how it runs:
 *
 * - `x.test.ts` is quick, starts no process and changes nothing global, so it can share a worker process with other files;
 * - `x.apart.test.ts` has its own process;
 * - `x.long.test.ts`, like every file in `test/long`, is slow or needs the npm registry. Only `npm run test:long` runs it;
 * - `x.more.test.ts` and `x.apart.more.test.ts` run in both suites, with more cases in the long one (`test/support/histories.ts`).
 */
const ALL = ['test/**/*.test.ts'];
const APART = ['test/**/*.apart.test.ts', 'test/**/*.apart.more.test.ts'];
const LONG = ['test/long/**/*.test.ts', 'test/**/*.long.test.ts'];
const MORE = ['test/**/*.more.test.ts'];
/**
 * Long tests that only `npm run test:deep` runs, so that CI stays within its time limit on two cores. They cover parts that rarely change.
 * `npm test` still runs the short form of each `.more` file.
 */
const DEEP = [
  'test/core/specification/formation.long.test.ts',
  'test/long/package-managers.test.ts',
  'test/bench/bench.long.test.ts',
  'test/docs/choose-a-protocol.long.test.ts',
  'test/docs/simulation.more.test.ts',
  'test/epaxos/load.long.test.ts',
  'test/examples/scale.long.test.ts',
  // The client settings in the store's README, under node failures. No other test covers them.
  'test/long/recipes.test.ts',
];
const SETUP = ['test/support/nats-setup.ts', 'test/support/programs-setup.ts'];
/** Tests that need a browser: `npm run test:browser`. */
const BROWSER = ['test/browser/**/*.test.ts'];
const NEVER = ['**/node_modules/**', '**/dist/**'];
const MINUTE = 60_000;
const LONG_RUN = {
  env: { SYNOD_TESTS: process.env.SYNOD_TESTS ?? 'long' },
  exclude: process.env.SYNOD_TESTS === 'deep' ? NEVER : [...DEEP, ...NEVER],
  testTimeout: 10 * MINUTE,
  hookTimeout: 10 * MINUTE,
};

/**
 * With `--mode built`, which `npm test` and `npm run test:long` use, Node loads the build output directly. Vitest needs seconds to transform
 * the sources, and turns each use of an import into a call.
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
      // Its worker threads load the build output.
      { find: '@synod/threads', replacement: source('packages/threads/dist/index.js') },
      { find: /^@synod\/core\/(multi-paxos|synod)$/, replacement: source('packages/core/src/consensus/$1/index.ts') },
      { find: /^@synod\/([^/]+)\/([^/]+)$/, replacement: source('packages/$1/src/$2/index.ts') },
      { find: /^@synod\/([^/]+)$/, replacement: source('packages/$1/src/index.ts') },
      // Internals that the tools in test/ import.
      { find: /^(?:\.\.\/)+packages\/([\w-]+)\/dist\/(.+)\.js$/, replacement: source('packages/$1/src/$2.ts') },
      // The list of protocols that the build has found for the playground.
      { find: /^\.\.\/([\w-]+)\/dist\/(.+)\.js$/, replacement: source('packages/$1/src/$2.ts') },
    ],
  },
  test: {
    ...(mode === 'built' && { server: { deps: { external: [/\/(?:packages|examples)\/[\w-]+\/dist\//] } } }),
    // Only a hung test reaches this timeout: tests wait for events, however busy the machine is.
    testTimeout: 4 * MINUTE,
    hookTimeout: 4 * MINUTE,
    expect: { poll: { timeout: 3 * MINUTE } },
    pool: 'forks',
    // More than there are cores, since many tests wait most of the time.
    maxWorkers: 3,
    // Projects run in the order of their names, so the short files come last and keep the workers busy. A project does not inherit `mode`.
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
          ...LONG_RUN,
          name: 'long',
          include: [...LONG, 'test/**/*.apart.more.test.ts'],
          globalSetup: [...SETUP, 'test/support/servers-setup.ts'],
        },
      },
      { extends: true, mode, test: { ...LONG_RUN, name: 'more', include: MORE, exclude: [...APART, ...LONG_RUN.exclude], isolate: false } },
    ],
  },
}));
