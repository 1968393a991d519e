import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BenchOptions } from '../options.js';

const NODE = fileURLToPath(new URL('node.js', import.meta.url));
/** The CPU time of a command in µs: almost none, and that of a small SQLite transaction. */
const WORK = [0, 50] as const;
/** Callers, enough to keep two processors busy. */
const CLIENTS = 1024;

/** The configuration of a measured node. */
export interface Asked {
  readonly directory: string;
  /** The number of worker threads. With 0, the groups run on the callers' thread. */
  readonly count: number;
  readonly clients: number;
  readonly seconds: number;
  readonly warmup: number;
  readonly micros: number;
}

export interface Done {
  readonly commandsPerSecond: number;
  /** For each of them. */
  readonly cpuMicroseconds: number;
}

const run = async (asked: Asked): Promise<Done> => {
  const node = fork(NODE, [JSON.stringify(asked)], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const died = once(node, 'exit').then(([code]) => {
    throw new Error(`the node ended with ${code}`);
  });
  const [done] = await Promise.race([once(node, 'message'), died]);
  await died.catch(() => {});
  return done as Done;
};

/** Measures one node with 64 groups, alternating between runs with and without worker threads. */
export const measureThreads = async (count: number, { directory, seconds, warmup, pairs }: BenchOptions): Promise<string> => {
  mkdirSync(resolve(directory), { recursive: true });
  const lines: string[] = [];
  for (const micros of WORK) {
    const ratios: number[] = [];
    const cpu: string[] = [];
    for (let pair = 0; pair < pairs; pair++) {
      const done: Done[] = [];
      for (const threads of [0, count]) {
        const place = mkdtempSync(join(resolve(directory), 'bench-'));
        done.push(await run({ directory: place, count: threads, clients: CLIENTS, seconds, warmup, micros }));
        rmSync(place, { recursive: true, force: true });
      }
      const [without, within] = done as [Done, Done];
      ratios.push(within.commandsPerSecond / without.commandsPerSecond);
      cpu.push(
        done
          .map(({ commandsPerSecond, cpuMicroseconds }) => `${commandsPerSecond.toFixed(0)}/s at ${cpuMicroseconds.toFixed(1)} µs`)
          .join(', '),
      );
    }
    const median = ratios.toSorted((a, b) => a - b)[ratios.length >> 1] as number;
    lines.push(
      `64 groups, ${CLIENTS} callers, commands of ${micros} µs: with ${count} threads ×${median.toFixed(2)} of the commands without (${cpu.join('; ')} of CPU time each)`,
    );
  }
  return lines.join('\n');
};
