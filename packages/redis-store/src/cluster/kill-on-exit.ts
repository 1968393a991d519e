import { type ChildProcess, spawn } from 'node:child_process';

/**
 * Kills `child`, which only this process owns, when this process ends in any way. A watchdog shell detects that when its pipe closes.
 * `child` must have started.
 */
export const killOnExit = (child: ChildProcess): void => {
  const guard = spawn('sh', ['-c', 'read -r _; kill -9 "$0"', `${child.pid}`], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  // If the watchdog cannot start, the `exit` handler below still kills the child on a normal exit.
  guard.on('error', () => {});
  guard.unref();
  const end = (): void => void child.kill('SIGKILL');
  process.once('exit', end);
  child.once('exit', () => {
    process.off('exit', end);
    guard.kill('SIGKILL');
  });
};
