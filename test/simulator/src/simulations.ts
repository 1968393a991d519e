import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const PROGRAM = fileURLToPath(new URL('../dist/main.js', import.meta.url));

/** Runs the simulate command in child processes. */
export class Simulations {
  readonly #running = new Set<ChildProcess>();
  stopped = false;

  /** `output` is the standard output of the process. Its standard error is printed only if it fails. */
  run(args: readonly string[]): Promise<{ readonly output: string; readonly failed: boolean }> {
    if (this.stopped) return Promise.resolve({ output: '', failed: false });
    return new Promise((resolve, reject) => {
      const child = spawn(process.execPath, [PROGRAM, ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
      this.#running.add(child);
      let output = '';
      let errors = '';
      child.stdout.setEncoding('utf8').on('data', (text: string) => {
        output += text;
      });
      child.stderr.setEncoding('utf8').on('data', (text: string) => {
        errors += text;
      });
      child.on('error', reject);
      child.on('close', (code) => {
        this.#running.delete(child);
        const failed = code !== 0 && !this.stopped;
        if (failed) process.stderr.write(errors);
        resolve({ output: output.trimEnd(), failed });
      });
    });
  }

  /** Kills the running processes, and starts no new ones. */
  stop(): void {
    this.stopped = true;
    for (const child of this.#running) child.kill();
  }
}
