import type { ChildProcess } from 'node:child_process';

/** The signals with which a user or a terminal asks a process to stop. Only Windows has SIGBREAK. */
export const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGBREAK'] as const;

/**
 * Returns a function that asks a forked node to stop gracefully. Call `gracefulStopper` right after the fork.
 *
 * On Windows, every signal to a child kills it, so a node that serves is stopped by closing its IPC channel. A node that is still starting
 * would not notice that, and has no clients to finish, so it gets SIGTERM.
 */
export const gracefulStopper = (child: ChildProcess): (() => void) => {
  let hasListened = false;
  child.on('message', (message) => {
    hasListened ||= message === 'listening';
  });
  return () => {
    if (!hasListened) child.kill('SIGTERM');
    else if (child.connected) child.disconnect();
  };
};
