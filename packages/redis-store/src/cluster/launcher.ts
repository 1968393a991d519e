import { fork } from 'node:child_process';
import { constants } from 'node:os';
import { parseArgs } from 'node:util';
import { heapFlags } from '../memory/heap-size.js';
import { gracefulStopper, STOP_SIGNALS } from './graceful-stopper.js';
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
  // The signal is not forwarded: Ctrl-C reaches both processes, and a second SIGINT would abort the node's clean stop.
  const stop = gracefulStopper(child);
  for (const name of STOP_SIGNALS) process.on(name, stop);
  child.on('exit', (code, signal) => {
    for (const name of STOP_SIGNALS) process.off(name, stop);
    if (signal === null) process.exit(code);
    // As PID 1 of a container, this process cannot signal itself. It then exits with the status that a shell would report.
    process.exitCode = 128 + constants.signals[signal];
    process.kill(process.pid, signal);
  });
};
