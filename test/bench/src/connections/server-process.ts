import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { findProgram } from '../../../../packages/redis-store/dist/cluster/find-program.js';
import { killOnExit } from '../../../../packages/redis-store/dist/cluster/kill-on-exit.js';

/** The startup timeout of a server, in ms. */
const STARTUP_TIMEOUT_MS = 60_000;
/** The length of a Linux clock tick in µs. It is the same on every platform that Node supports. */
const TICK_MICROSECONDS = 10_000;

/** A rival is not installed on this machine. */
export class NotInstalledError extends Error {}

/** Returns the version of an installed program. */
export const versionOf = (program: string): string | undefined =>
  /\d+\.\d+\.\d+/.exec(spawnSync(findProgram(program)!, ['--version'], { encoding: 'utf8' }).stdout)?.[0];

/** A third-party server, as a child process. */
export class ServerProcess {
  private constructor(private readonly child: ChildProcess) {}

  /** Resolves when the server has printed `ready`, or at once if that is unset. Rejects with `NotInstalledError` if the program is missing. */
  static async start(program: string, args: readonly string[], ready: RegExp | undefined, howToGet: string): Promise<ServerProcess> {
    const path = findProgram(program);
    if (path === undefined) throw new NotInstalledError(`there is no ${program} on this machine: ${howToGet}`);
    // In a process group of its own: Ctrl-C must not end it before its clients.
    const child = spawn(path, args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
    await once(child, 'spawn');
    killOnExit(child);
    const server = new ServerProcess(child);
    if (ready === undefined) return server;
    const late = setTimeout(() => child.kill('SIGKILL'), STARTUP_TIMEOUT_MS);
    try {
      await server.#prints(program, ready);
      return server;
    } finally {
      clearTimeout(late);
    }
  }

  /** Returns its CPU time in µs, or NaN on systems without /proc. */
  async cpu(): Promise<number> {
    const file = `/proc/${this.child.pid}/stat`;
    if (!existsSync(file)) return Number.NaN;
    // The program's name may contain spaces, and ends at the last parenthesis.
    const fields = readFileSync(file, 'utf8').split(') ').at(-1)!.split(' ');
    return (Number(fields[11]) + Number(fields[12])) * TICK_MICROSECONDS;
  }

  /** Suspends the process. Its connections stay open. */
  freeze(): void {
    this.child.kill('SIGSTOP');
  }

  async stop(): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return;
    this.child.kill('SIGKILL');
    await once(this.child, 'exit');
  }

  #prints(program: string, ready: RegExp): Promise<void> {
    return new Promise((resolve, reject) => {
      let last = '';
      for (const stream of [this.child.stdout!, this.child.stderr!])
        createInterface(stream).on('line', (line) => {
          last = line;
          if (ready.test(line)) resolve();
        });
      // Output can still arrive after the `exit` event.
      this.child.once('close', () => reject(new Error(`${program} ended before it served: ${last}`)));
    });
  }
}
