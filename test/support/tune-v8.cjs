/**
 * Preloaded into the processes of the e2e tests: makes Node 20 wait longer before it optimizes a function.
 *
 * Most of these processes live for seconds. With the default threshold, the optimizing compiler costs them more CPU time than it saves,
 * until they have computed for about a minute. Newer versions of Node lack this flag.
 */

/** Any changed flag invalidates the compiled code that Node ships for its own modules, so the common ones are loaded first. */
const COMMON_MODULES = ['child_process', 'crypto', 'dns/promises', 'fs/promises', 'https', 'os', 'perf_hooks', 'readline', 'zlib'];

if (process.versions.node.startsWith('20.') && require('node:worker_threads').isMainThread) {
  for (const name of COMMON_MODULES) require(`node:${name}`);
  require('node:v8').setFlagsFromString('--interrupt-budget=800000');
}
