import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child, type Word } from './child.ts';

/** The environment of an example: its child processes, and a directory for their data. */
export interface Stage {
  readonly directory: string;
  /** `heard` is called with each message from the child. */
  start<Words extends Word>(name: string, program: URL, settings: object, heard?: (word: Words) => void): Child<Words>;
  /** Prints a line, prefixed with the elapsed time. */
  tell(line: string): void;
}

/**
 * Runs `play`, stops its child processes, deletes their data, and exits. The exit code is 0 if `play` resolves or stdout is closed. It is 1 if
 * `play` rejects, is interrupted, or prints no line for `stepTimeoutMs`.
 */
export const onStage = async (stepTimeoutMs: number, play: (stage: Stage) => Promise<void>): Promise<never> => {
  const began = performance.now();
  const directory = await mkdtemp(join(tmpdir(), 'synod-example-'));
  const children: Pick<Child, 'running' | 'kill'>[] = [];
  let stepTimer: NodeJS.Timeout | undefined;
  const stage: Stage = {
    directory,
    start: (...given) => {
      const child = new Child(...given);
      children.push(child);
      return child;
    },
    tell: (line) => {
      stepTimer?.refresh();
      console.log(`${((performance.now() - began) / 1000).toFixed(1).padStart(5)} s  ${line}`);
    },
  };
  // Clean up however this process exits, even after an uncaught error.
  process.once('exit', () => {
    for (const child of children) if (child.running) void child.kill();
  });
  const cutShort = new Promise<void>((resolve, reject) => {
    // stdout was closed, for example by `| head`.
    process.stdout.on('error', () => resolve());
    stepTimer = setTimeout(() => reject(new Error(`The example made no progress for ${stepTimeoutMs / 1000} s.`)), stepTimeoutMs);
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => reject(new Error('interrupted')));
  });
  let code = 0;
  try {
    await Promise.race([play(stage), cutShort]);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    code = 1;
  }
  await Promise.all(children.filter(({ running }) => running).map((child) => child.kill()));
  await rm(directory, { recursive: true, force: true });
  process.exit(code);
};
