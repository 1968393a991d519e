/**
 * Preloaded into the processes of the e2e tests: makes Node 20 wait longer before it optimizes a function.
 *
 * Most of these processes live for seconds. With the default threshold, the optimizing compiler costs them more CPU time than it saves,
 * until they have computed for about a minute. Newer versions of Node lack this flag.
 */
if (process.versions.node.startsWith('20.')) require('node:v8').setFlagsFromString('--interrupt-budget=800000');
