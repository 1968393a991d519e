import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { Finding, Progress, Schedule, Task, Violation, WorkerMessage } from './task.js';

const PROGRAM = fileURLToPath(new URL('../../dist/explore/worker.js', import.meta.url));
/** Walks allocate many short-lived objects, so a large young generation saves garbage collection. */
const YOUNG = '--max-semi-space-size=64';
/** A process that is silent for this many seconds is hung. Seconds are counted one by one, so that a suspended machine does not count. */
const WALK_TIMEOUT_S = 120;
/** The number of trailing characters of stderr that are kept. */
const MAX_STDERR_CHARACTERS = 2000;

/** Receives the progress of a process, and its violation before the schedule is shrunk. */
export interface Listener {
  progress(progress: Progress): void;
  violation(violation: Violation): void;
}

/** Explores in child processes, because a bug may hang or kill the process. */
export class Explorers {
  readonly #running = new Set<ChildProcess>();
  stopped = false;

  /** Resolves with the finding, if any. */
  send(task: Task, listener: Listener): Promise<Finding | undefined> {
    if (this.stopped) return Promise.resolve(undefined);
    return new Promise((resolve, reject) => {
      const child = spawn(process.execPath, [YOUNG, PROGRAM, JSON.stringify(task)], { stdio: ['ignore', 'pipe', 'pipe'] });
      this.#running.add(child);
      const begun = performance.now();
      let walk: Schedule | undefined;
      let found: Finding | undefined;
      let stderr = '';
      const broken = (rule: string, what: string): void => {
        if (walk !== undefined)
          found ??= { rule, what, schedule: walk, before: walk.steps.length, took: performance.now() - begun, mayBeLonger: true };
      };
      let silent = 0;
      const hangs = setInterval(() => {
        if (++silent < WALK_TIMEOUT_S) return;
        broken('hung', `a walk took more than ${WALK_TIMEOUT_S} s`);
        child.kill('SIGKILL');
      }, 1000);
      createInterface(child.stdout).on('line', (line) => {
        silent = 0;
        const message = JSON.parse(line) as WorkerMessage;
        if ('begins' in message) walk = message.begins;
        else if ('step' in message) walk = walk && { ...walk, steps: [...walk.steps, message.step] };
        else if ('progress' in message) listener.progress(message.progress);
        else if ('violation' in message) listener.violation(message.violation);
        else found = message.found;
      });
      child.stderr.setEncoding('utf8').on('data', (text: string) => {
        stderr = (stderr + text).slice(-MAX_STDERR_CHARACTERS);
      });
      child.on('error', reject);
      child.on('close', (code, signal) => {
        clearInterval(hangs);
        this.#running.delete(child);
        if (code !== 0 && !this.stopped) broken('died', `the process ended with ${signal ?? code}: ${stderr}`);
        if (code !== 0 && !this.stopped && found === undefined) reject(new Error(stderr));
        else resolve(found);
      });
    });
  }

  /** Kills the running processes, and starts no new ones. */
  stop(): void {
    this.stopped = true;
    for (const child of this.#running) child.kill();
  }
}
