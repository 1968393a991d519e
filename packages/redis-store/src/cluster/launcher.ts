import { fork } from 'node:child_process';
import { constants } from 'node:os';
import { parseArgs } from 'node:util';
import { heapFlags } from '../memory/heap-size.js';
import { NODE_FLAGS } from './node-flags.js';

/**
 * Implements `redis-store node`. V8's heap can be sized only when a process starts, so with `maxmemory` the node runs in a child process,
 * whose exit status becomes that of this one. The child stops if this process dies.
 */
export const launchNode = async (): Promise<void> => {
  const args = process.argv.slice(2);
  const { config } = parseArgs({ args, options: { config: { type: 'string' } }, strict: false }).values;
  const flags = heapFlags(typeof config === 'string' ? config : undefined, process.env);
  if (flags.length === 0) return void (await import('../main.js'));
  const child = fork(process.argv[1]!, ['node', ...args], { execArgv: [...NODE_FLAGS, ...process.execArgv, ...flags] });
  // Ctrl-C reaches both processes, and a second SIGINT would abort the node's clean stop.
  const stop = (): void => void child.kill('SIGTERM');
  process.on('SIGINT', stop).on('SIGTERM', stop);
  child.on('exit', (code, signal) => {
    process.off('SIGINT', stop).off('SIGTERM', stop);
    if (signal === null) process.exit(code);
    // As PID 1 of a container, this process cannot signal itself. It then exits with the status that a shell would report.
    process.exitCode = 128 + constants.signals[signal];
    process.kill(process.pid, signal);
  });
};
