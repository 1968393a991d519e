import { type ChildProcess, spawn } from 'node:child_process';

/**
 * Kills `child` when this process ends in any way: a watchdog shell waits for its pipe from this process to close. `child` must have
 * started, and belong only to this process.
 */
export const killOnExit = (child: ChildProcess): void => {
  const watchdog = spawn('sh', ['-c', 'read -r _; kill -9 "$0"', `${child.pid}`], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  // If the watchdog cannot start, the `exit` handler below still kills the child on a normal exit.
  watchdog.on('error', () => {});
  watchdog.unref();
  const killChild = (): void => void child.kill('SIGKILL');
  process.once('exit', killChild);
  child.once('exit', () => {
    process.off('exit', killChild);
    watchdog.kill('SIGKILL');
  });
};
