import { type ChildProcess, spawn } from 'node:child_process';
import { basename } from 'node:path';
import { StorageError } from '@synod/core';
import type { FileLock } from './file-lock-types.js';

/**
 * Returns the source of the helper process that holds a file lock with SQLite. The helper exits when its standard input closes, which
 * happens however its parent terminates. It waits briefly for the lock, because the previous helper may only just have noticed that its
 * parent is gone.
 */
const programFor = (path: string): string => `
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
  const { read, writeSync } = process.getBuiltinModule('node:fs');
  process.umask(0o77);
  process.title = 'synod: keeps ' + ${JSON.stringify(path)};
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
  try {
    globalThis.database = new DatabaseSync(${JSON.stringify(path)});
    database.exec('PRAGMA busy_timeout = 500; PRAGMA journal_mode = MEMORY; PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE');
    writeSync(1, 'locked');
  } catch (error) {
    writeSync(1, error.message.includes('database is locked') ? 'taken' : error.message);
  }
  read(0, new Uint8Array(1), 0, 1, null, () => process.exit());`;

/**
 * Returns the arguments that make this runtime evaluate inline code. Returns undefined for an application with an embedded runtime, where
 * spawning the executable would start the application again.
 */
const evalArguments = (): readonly string[] | undefined => {
  const [, runtime] = /^(node|bun|deno)(js)?[-\d.]*(\.exe)?$/.exec(basename(process.execPath)) ?? [];
  const sea = process.getBuiltinModule('node:sea') as { isSea?(): boolean } | undefined;
  if (runtime === undefined || sea?.isSea?.()) return undefined;
  return runtime === 'deno' ? ['eval'] : runtime === 'bun' ? ['-e'] : ['--no-warnings', '-e'];
};

const startKeeper = (path: string, args: readonly string[]): ChildProcess => {
  const { PATH, HOME, LD_LIBRARY_PATH } = process.env;
  // Use a separate process group, so that a signal such as Ctrl+C does not release the lock before this process has closed its files.
  return spawn(process.execPath, [...args, programFor(path)], {
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore'],
    env: { PATH, HOME, LD_LIBRARY_PATH },
  });
};

/** Resolves to the first text that the lock helper process writes to stdout, or undefined if it fails or exits without output. */
const firstOutputOf = (keeper: ChildProcess): Promise<string | undefined> =>
  new Promise((resolve) => {
    keeper.stdout?.once('data', (output) => resolve(String(output)));
    keeper.once('error', () => resolve(undefined)).once('close', () => resolve(undefined));
  });

const lockLostError = (path: string): StorageError =>
  new StorageError(
    'NO_LOCK',
    `${path} is no longer locked: the helper process "synod: keeps ${path}", which held the lock, was terminated. The node is stopping, because another ` +
      'process may have taken its directory. Start it again',
  );

/**
 * Locks a file from a helper process. SQLite only has POSIX `fcntl` locks, and one held by this process would be dropped silently as soon
 * as any code here closed a descriptor of that file, for example while copying the directory.
 *
 * Returns undefined if the file is already locked, and `'impossible'` if no helper can be started. `onLost` is called if the helper exits
 * before the lock is released.
 */
export const lockByKeeper = async (path: string, onLost: (error: StorageError) => void): Promise<FileLock | 'impossible' | undefined> => {
  const args = evalArguments();
  if (args === undefined) return 'impossible';
  let keeper: ChildProcess;
  try {
    keeper = startKeeper(path, args);
  } catch {
    // Deno requires permission to spawn a process.
    return 'impossible';
  }
  const ended = new Promise<void>((resolve) => {
    keeper.once('exit', () => resolve()).once('error', () => resolve());
  });
  const end = (): Promise<void> => {
    keeper.ref();
    keeper.kill('SIGKILL');
    return ended;
  };
  const answer = await firstOutputOf(keeper);
  if (answer === undefined) return 'impossible';
  if (answer !== 'locked') {
    await end();
    if (answer === 'taken') return undefined;
    throw new StorageError('NO_LOCK', `${path} cannot be locked: ${answer}`);
  }
  keeper.stdin?.on('error', () => {});
  // Do not let the helper or its pipes keep this process alive.
  keeper.stdout?.destroy();
  (keeper.stdin as unknown as { unref?(): void } | null)?.unref?.();
  keeper.unref();
  let isReleased = false;
  ended.then(() => isReleased || onLost(lockLostError(path)));
  return {
    add: () => true,
    release: () => {
      isReleased = true;
      return end();
    },
  };
};
