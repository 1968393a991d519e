import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { EarlyFailureReporter } from './test/support/early-failure-reporter.js';
import { LongestFirstSequencer } from './test/support/longest-first-sequencer.js';
import { RunJournal } from './test/support/run-journal.js';
import { byTier, isDeep } from './test/support/tier.js';

const source = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/**
 * The name of a test file selects its project:
 *
 * - `x.test.ts` (`quick`) is the only kind that `npm test` runs;
 * - `x.slow.test.ts` (`slow`, or `simulated` in the folders of `SIMULATED`) computes for seconds or minutes;
 * - `x.e2e.test.ts` (`e2e`, or `release` if `RELEASE` lists it) uses processes, servers or a browser, or changes global state.
 *
 * Each `x.e2e.test.ts` has its own process. The other files share processes, which saves loading the packages for each of them.
 */
const SLOW = 'test/**/*.slow.test.ts';
/** These files only compute. `.ci/run` runs them at a low priority, so they must not wait in real time. */
const SIMULATED = [
  '{coordination,epaxos,operator-week,playground,simulation,speculative-paxos}/**/*',
  'core/{consensus,simulation,specification,wiring}/**/*',
  'core/{cluster,memory,node,operations,replicated,threads}/**/*',
  'core/replication/{replica,versioned-machine,values/lossless-encoding,values/tracked-value}',
  '{core/transport/frame-codec,docs/choose-a-protocol,released/values}',
  'durable-actors/**/!(blocking-turns|on-disk|lmdb-directory|row-files|scratch-files|scrubber)',
  'examples/{audited-acceptor,chat,custom-protocol,fast-paxos-plugin,ring-paxos}',
  'fast-paxos/**/!(products|sockets)',
  'operator/{backlog-readiness,full-memory,joining-readiness}',
  '{redis-store/store,redis-store/unordered,storage-file/log}/**/*',
].map((pattern) => `test/${pattern}.slow.test.ts`);
const E2E = 'test/**/*.e2e.test.ts';
/** `npm run test:release` runs these files. CI keeps a shorter test of each kind. */
const RELEASE = [
  // Packaging, the website, and the programs of the last release.
  'packaging/{installing,node-versions,package-managers,prepare,publish}',
  '{platforms/*,docs/website,released/comparison/*}',
  // Deployments and their monitoring.
  'deploy/{chart,chart-values,image,processes,kubernetes/**/*}',
  '{matrix/secured-transports,operator/monitoring/alerts,operator/outages/outages}',
  'run/{full-memory,lost-leader,roles,secret,swap-transport}',
  'redis-store/{changing-members,environment,recovery/restore,start}',
  '{examples/protocol-switch,sqlite/bookings-example,browser/chat}',
  // Third-party clients and servers.
  'redis-store/{bee-queue,recipes,sentinel-clients,transfer/transfer-cli}',
  'sqlite/adapters/versions',
  'examples/{hosted-redis,job-queue,outbox,postgres-storage,redis-transport}',
  // The command lines of the demo, the benchmarks and the simulator.
  '{examples/demo,examples/simulation,bench/bench}',
  'simulation/{command,explore-command,soak,trial-runner}',
].map((pattern) => `test/${pattern}.e2e.test.ts`);
const GENERATED = ['**/node_modules/**', '**/dist/**'];
const MINUTE_MS = 60_000;
/** Only a hung test reaches these timeouts: tests wait for events, however busy the machine is. */
const QUICK_TIMEOUT_MS = 4 * MINUTE_MS;
const POLL_TIMEOUT_MS = 3 * MINUTE_MS;
const LONG_TIMEOUT_MS = byTier(10, 120) * MINUTE_MS;
const LONG_RUN = { exclude: GENERATED, testTimeout: LONG_TIMEOUT_MS, hookTimeout: LONG_TIMEOUT_MS };
/** At their low priority, simulations may get almost no CPU time for minutes. */
const SIMULATED_TIMEOUT_MS = Math.max(LONG_TIMEOUT_MS, 30 * MINUTE_MS);
const SIMULATED_RUN = { ...LONG_RUN, testTimeout: SIMULATED_TIMEOUT_MS, hookTimeout: SIMULATED_TIMEOUT_MS };
const REPORTS_FAILURES_EARLY =
  isDeep ||
  ['test:long:built', 'test:release'].includes(process.env.npm_lifecycle_event ?? '') ||
  process.env.SYNOD_TESTS_EARLY_FAILURES === '1';
const E2E_ENVIRONMENT = {
  NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --require "${source('test/support/load-bundled-modules.cjs')}"`,
  // See `withRegistryAccess`.
  ...(process.env.NODE_EXTRA_CA_CERTS && { NODE_EXTRA_CA_CERTS: '', REGISTRY_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS }),
};
const E2E_RUN = {
  ...LONG_RUN,
  env: E2E_ENVIRONMENT,
  // Most polls send requests to nodes, and take CPU time from the steps that the test waits for.
  expect: { poll: { timeout: POLL_TIMEOUT_MS, interval: 125 } },
  globalSetup: ['test/support/programs-setup.ts', 'test/support/servers-setup.ts', 'test/support/build-once-setup.ts'],
};

/**
 * With `--mode built`, which `npm test` and `npm run test:long` use, Node loads the build output directly. Vitest needs seconds to transform
 * the sources, and turns each use of an import into a call.
 */
const BUILT = [
  { find: /^synod$/, replacement: source('packages/core/dist/index.js') },
  { find: /^@?synod\/core\/(multi-paxos|synod)$/, replacement: source('packages/core/dist/consensus/$1/index.js') },
  { find: /^@synod\/([^/]+)\/internal\/(.+)$/, replacement: source('packages/$1/dist/internal/$2.js') },
  { find: /^@?synod\/([^/]+)\/([^/]+)$/, replacement: source('packages/$1/dist/$2/index.js') },
  { find: /^@?synod\/([^/]+)$/, replacement: source('packages/$1/dist/index.js') },
  { find: /^(?:\.\.\/)+packages\/([\w-]+)\/(?:dist|src)\/(.+)\.js$/, replacement: source('packages/$1/dist/$2.js') },
];

export default defineConfig(({ mode }) => ({
  resolve: {
    // Either way, a unit test may reach behind a package's exports and still see one copy of it.
    alias: [
      ...(mode === 'built' ? BUILT : []),
      { find: /^synod$/, replacement: source('packages/core/src/index.ts') },
      // Its worker threads load the build output.
      { find: /^@?synod\/threads$/, replacement: source('packages/threads/dist/index.js') },
      { find: /^@?synod\/core\/(multi-paxos|synod)$/, replacement: source('packages/core/src/consensus/$1/index.ts') },
      { find: /^@synod\/([^/]+)\/internal\/(.+)$/, replacement: source('packages/$1/src/internal/$2.ts') },
      { find: /^@?synod\/([^/]+)\/([^/]+)$/, replacement: source('packages/$1/src/$2/index.ts') },
      { find: /^@?synod\/([^/]+)$/, replacement: source('packages/$1/src/index.ts') },
      // Internals that the tools in test/ import.
      { find: /^(?:\.\.\/)+packages\/([\w-]+)\/dist\/(.+)\.js$/, replacement: source('packages/$1/src/$2.ts') },
      // The list of protocols that the build has found for the playground.
      { find: /^\.\.\/([\w-]+)\/dist\/(.+)\.js$/, replacement: source('packages/$1/src/$2.ts') },
    ],
  },
  test: {
    ...(mode === 'built' && { server: { deps: { external: [/\/(?:packages|examples)\/[\w-]+\/dist\//] } } }),
    testTimeout: byTier(QUICK_TIMEOUT_MS, LONG_TIMEOUT_MS),
    hookTimeout: QUICK_TIMEOUT_MS,
    expect: { poll: { timeout: POLL_TIMEOUT_MS } },
    pool: 'forks',
    // More than there are cores, since many tests wait most of the time.
    maxWorkers: 3,
    sequence: { sequencer: LongestFirstSequencer },
    setupFiles: ['test/support/file-timer.ts', 'test/support/property-seed.ts', 'test/support/yield-between-tests.ts'],
    // `minimal` prints only failures and the summary. `default` adds a line per file, as progress.
    reporters: [
      process.env.npm_lifecycle_event === 'test' ? 'minimal' : 'default',
      ...(REPORTS_FAILURES_EARLY ? [new EarlyFailureReporter()] : []),
      new RunJournal(process.env.SYNOD_TESTS_JOURNAL ?? source('.synod/test-times.tsv')),
    ],
    silent: 'passed-only',
    coverage: {
      include: [mode === 'built' ? 'packages/*/dist/**/*.js' : 'packages/*/src/**/*.{ts,tsx}'],
      reporter: ['text-summary', 'html', 'json-summary'],
    },
    // A project does not inherit `mode`.
    projects: [
      { extends: true, mode, test: { name: 'quick', include: ['test/**/*.test.ts'], exclude: [SLOW, E2E, ...GENERATED], isolate: false } },
      { extends: true, mode, test: { ...SIMULATED_RUN, name: 'simulated', include: SIMULATED, isolate: false } },
      { extends: true, mode, test: { ...LONG_RUN, name: 'slow', include: [SLOW], exclude: [...SIMULATED, ...GENERATED], isolate: false } },
      { extends: true, mode, test: { ...E2E_RUN, name: 'e2e', include: [E2E], exclude: [...RELEASE, ...GENERATED] } },
      { extends: true, mode, test: { ...E2E_RUN, name: 'release', include: RELEASE } },
    ],
  },
}));
