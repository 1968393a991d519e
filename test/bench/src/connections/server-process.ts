import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { findProgram } from '../../../../packages/redis-store/dist/cluster/find-program.js';
import { killOnExit } from '../../../../packages/redis-store/dist/cluster/kill-on-exit.js';

/** ms that a server may take until it serves. */
const PATIENCE = 60_000;
/** Of the CPU time that Linux tells, µs: the same on every machine that Node runs on. */
const TICK = 10_000;

/** What is measured beside the store is not on this machine. */
export class NotInstalledError extends Error {}

/** A program that is no part of the store, as a child of this process. */
export class ServerProcess {
  private constructor(private readonly child: ChildProcess) {}

  /** Resolves when it has printed `ready`, or at once without that. Rejects with `NotInstalledError`, saying how to get it, if there is no such program. */
  static async start(program: string, args: readonly string[], ready: RegExp | undefined, howToGet: string): Promise<ServerProcess> {
    const path = findProgram(program);
    if (path === undefined) throw new NotInstalledError(`there is no ${program} on this machine: ${howToGet}`);
    // In a process group of its own: Ctrl-C must not end it before its clients.
    const child = spawn(path, args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
    await once(child, 'spawn');
    killOnExit(child);
    const server = new ServerProcess(child);
    if (ready === undefined) return server;
    const late = setTimeout(() => child.kill('SIGKILL'), PATIENCE);
    try {
      await server.#prints(program, ready);
      return server;
    } finally {
      clearTimeout(late);
    }
  }

  /** µs that it has used since it began; not a number on systems that do not tell. */
  async cpu(): Promise<number> {
    const file = `/proc/${this.child.pid}/stat`;
    if (!existsSync(file)) return Number.NaN;
    // Its name, which may hold blanks, ends with the last bracket.
    const fields = readFileSync(file, 'utf8').split(') ').at(-1)!.split(' ');
    return (Number(fields[11]) + Number(fields[12])) * TICK;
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
      // Not at its exit: its last line may come after that.
      this.child.once('close', () => reject(new Error(`${program} ended before it served: ${last}`)));
    });
  }
}
