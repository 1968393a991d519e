import type { Durations, Node } from '@synod/core';
import { mergeHistograms, quantile } from './quantiles.js';

/** Sampling interval in ms. `MAX_SAMPLES` samples cover one hour. */
const SAMPLE_INTERVAL_MS = 30_000;
const MAX_SAMPLES = 120;

/** One sample of a node's metrics, taken every 30 s. A field is `null` if there was no meaningful measurement. */
export interface HistorySample {
  /** Commands of this node's callers that completed, per second. */
  readonly commands: number;
  /** Command latency in ms: `median` is the 50th percentile, `slow` the 99th. */
  readonly median: number | null;
  readonly slow: number | null;
  /** Time in ms until records were durable: `sync` is the 50th percentile, `slowSync` the 99th. */
  readonly sync: number | null;
  readonly slowSync: number | null;
  /** Resident set size of the process, in bytes. */
  readonly memory: number;
  /** Size in bytes of the node's newest snapshots, if its storage reports it. */
  readonly state: number | null;
}

/** The response to `GET /hour`. */
export interface HistoryResponse {
  /** Sampling interval in ms. */
  readonly every: number;
  /** Time in ms since the newest sample. */
  readonly age: number;
  /**
   * One time series per metric, oldest sample first. The page ignores series that it does not know, since they may come from a newer
   * version.
   */
  readonly curves: Readonly<Record<keyof HistorySample, readonly (number | null)[]>>;
}

const SERIES_NAMES: readonly (keyof HistorySample)[] = ['commands', 'median', 'slow', 'sync', 'slowSync', 'memory', 'state'];

type Sums = Record<'command' | 'sync', Pick<Durations, 'count' | 'ranges'>> & { readonly at: number };

/**
 * Metrics history: samples a node twice a minute and retains the last hour. It takes a few KB, and even with a thousand groups a sample
 * costs no more than a metrics scrape.
 */
export class MetricsHistory {
  #points: readonly HistorySample[] = [];
  #before: Sums;
  #timer: NodeJS.Timeout | undefined;

  constructor(private readonly node: Pick<Node, 'measures' | 'status'>) {
    this.#before = this.#sums();
  }

  start(): void {
    this.#timer = setInterval(() => this.look(), SAMPLE_INTERVAL_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  look(): void {
    const [before, now] = [this.#before, this.#sums()];
    this.#before = now;
    const at = (name: 'command' | 'sync', part: number): number | null => {
      const ms = quantile(before[name], now[name], part);
      return ms === undefined ? null : rounded(ms);
    };
    const point: HistorySample = {
      commands: rounded((1000 * (now.command.count - before.command.count)) / Math.max(1, now.at - before.at)),
      median: at('command', 0.5),
      slow: at('command', 0.99),
      sync: at('sync', 0.5),
      slowSync: at('sync', 0.99),
      memory: process.memoryUsage.rss(),
      state: this.node.status().stateBytes ?? null,
    };
    this.#points = [...this.#points.slice(1 - MAX_SAMPLES), point];
  }

  get all(): HistoryResponse {
    const curves = Object.fromEntries(
      SERIES_NAMES.map((name) => [name, this.#points.map((point) => point[name])]),
    ) as unknown as HistoryResponse['curves'];
    return { every: SAMPLE_INTERVAL_MS, age: Math.round(performance.now() - this.#before.at), curves };
  }

  #sums(): Sums {
    const { durations } = this.node.measures();
    const of = (wanted: string) => mergeHistograms(durations.filter(({ name }) => name === wanted));
    return { at: performance.now(), command: of('command'), sync: of('sync') };
  }
}

/** Rounds to three significant digits. */
const rounded = (value: number): number => Number(value.toPrecision(3));
