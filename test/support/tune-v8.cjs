/**
 * Preloaded into the processes of the tests: makes Node 20 wait longer before it optimizes a function. Newer versions lack this flag.
 *
 * The tests run much code for a short time each. With the default threshold, the optimizing compiler takes a fifth of the CPU time of a
 * long-lived worker, and more of a process that lives for seconds.
 */
const { V8_INTERRUPT_BUDGET = 800_000 } = process.env;

if (process.versions.node.startsWith('20.')) require('node:v8').setFlagsFromString(`--interrupt-budget=${V8_INTERRUPT_BUDGET}`);
