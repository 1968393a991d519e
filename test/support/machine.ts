import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { firstValueFrom, ReplaySubject, timeout } from 'rxjs';
import { filter } from 'rxjs/operators';
import { onTestFinished } from 'vitest';
import { isFree } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { WAIT_TIMEOUT_MS } from './probe.js';

export { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';

/** Resolves once the port is free. A library may close its sockets shortly after it reports that it has. */
export const portFree = async (port: number): Promise<void> => {
  while (!(await isFree(port)));
};

/** Creates a directory that is removed when the test ends. */
export const directory = async (): Promise<string> => {
  const path = await mkdtemp(join(tmpdir(), 'synod-test-'));
  onTestFinished(() => rm(path, { recursive: true, force: true }));
  return path;
};

export interface Program {
  readonly process: ChildProcess;
  /** Resolves when the program has printed the line. */
  printed(line: string): Promise<void>;
  readonly exited: Promise<number | null>;
}

/** Runs source code against the built packages, in a process that is killed when the test ends. */
export const run = (program: string, ...flags: readonly string[]): Program => {
  const child = spawn(process.execPath, [...flags, '--input-type=module', '--eval', program], {
    cwd: fileURLToPath(new URL('..', import.meta.url)),
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const lines$ = new ReplaySubject<string>();
  let rest = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop()!;
    for (const line of lines) lines$.next(line);
  });
  const exited = new Promise<number | null>((done) => child.once('exit', done));
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await exited;
  });
  return {
    process: child,
    exited,
    printed: async (line) => {
      await firstValueFrom(
        lines$.pipe(
          filter((printed) => printed === line),
          timeout(WAIT_TIMEOUT_MS),
        ),
      );
    },
  };
};
