/** Vitest setup file. Measures each test file, including its imports, for `RunJournal`. */
import { readFileSync } from 'node:fs';
import { afterAll } from 'vitest';

const TICKS_PER_SECOND = 100;

/** Returns the CPU seconds of this process. On Linux, it includes the child processes that have exited. */
const cpuSeconds = (): number => {
  if (process.platform !== 'linux') {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  }
  // utime, stime, cutime and cstime: see proc_pid_stat(5).
  const ticks = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ').slice(11, 15);
  return ticks.reduce((sum, field) => sum + Number(field), 0) / TICKS_PER_SECOND;
};

const start = { wall: process.uptime(), cpu: cpuSeconds() };

// biome-ignore lint/correctness/noEmptyPattern: Vitest parses the first parameter for the names of fixtures.
afterAll(({}, file) => {
  Object.assign(file.meta, { wallSeconds: process.uptime() - start.wall, cpuSeconds: cpuSeconds() - start.cpu });
});
