import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { type Namespace, until } from './namespace.js';

const WRITERS = 2;
const WRITE_INTERVAL_MS = 200;
/** A longer pause is an outage: far longer than an election, and shorter than the return of a pod. */
const MAX_PAUSE_MS = 5_000;
/** The options of `check` for a step that may interrupt the service. */
export const FULL_STOP = { mayPause: true };

/** A connection to a replicated list, through the release's service. It never sends a write twice. */
export interface ListClient {
  /** Resolves if the write was acknowledged. */
  append(id: string): Promise<void>;
  read(): Promise<readonly string[]>;
  close(): void;
}

/** Appends to a list throughout a scenario, and checks after each step that it has every acknowledged write once. */
export class WriteLoad {
  /** The ids that the list must contain. */
  acknowledged: string[] = [];
  /** The messages of the failed writes since the last check. */
  readonly errors: string[] = [];
  readonly #lastWriteAt = Array.from({ length: WRITERS }, () => performance.now());
  readonly #writers: readonly Promise<void>[];
  #longestPauseMs = 0;
  #isRunning = true;

  constructor(
    private readonly namespace: Namespace,
    private readonly connect: () => ListClient,
  ) {
    this.#writers = this.#lastWriteAt.map((_, writer) => this.#write(writer));
  }

  /** Waits for a further write of each writer, and checks the list and the longest pause since the last check. Returns the list. */
  async check(step: string, { mayPause = false } = {}): Promise<readonly string[]> {
    const now = performance.now();
    await until(() => this.#lastWriteAt.every((time) => time > now));
    const [expected, pauseMs] = [[...this.acknowledged], this.#longestPauseMs];
    const errors = this.errors.splice(0);
    this.#longestPauseMs = 0;
    const client = this.connect();
    const stored = await client.read().finally(() => client.close());
    const distinct = new Set(stored);
    const result = { step, lost: expected.filter((id) => !distinct.has(id)), repeated: stored.length - distinct.size };
    this.namespace.log(
      `RESULT ${step}: ${expected.length} acknowledged, ${result.lost.length} lost, ${result.repeated} repeated, longest pause ${(pauseMs / 1000).toFixed(1)} s, ${errors.length} failed ${JSON.stringify([...new Set(errors)])}`,
    );
    expect(result).toEqual({ step, lost: [], repeated: 0 });
    if (!mayPause) expect(pauseMs, `the longest pause in ms during "${step}"`).toBeLessThan(MAX_PAUSE_MS);
    return stored;
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await Promise.all(this.#writers);
  }

  async #write(writer: number): Promise<void> {
    const client = this.connect();
    for (let count = 0; this.#isRunning; count++, await sleep(WRITE_INTERVAL_MS)) {
      const id = `${writer}-${count}`;
      try {
        await client.append(id);
        this.acknowledged.push(id);
        const pauseMs = performance.now() - this.#lastWriteAt[writer]!;
        if (pauseMs >= MAX_PAUSE_MS) this.namespace.log(`writer ${writer} resumes after ${(pauseMs / 1000).toFixed(1)} s`);
        this.#longestPauseMs = Math.max(this.#longestPauseMs, pauseMs);
        this.#lastWriteAt[writer] = performance.now();
      } catch (error) {
        this.errors.push((error as Error).message.slice(0, 100));
      }
    }
    client.close();
  }
}
