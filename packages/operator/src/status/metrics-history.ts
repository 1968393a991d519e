import type { Durations, Node } from '@synod/core';
import type { ClosedNodeStatus } from '@synod/core/internal';
import { mergeHistograms, quantile } from './quantiles.js';
import { NODE_FIGURES } from './workload-figures.js';

/** Sampling interval in ms. `MAX_SAMPLES` samples cover one hour. */
const SAMPLE_INTERVAL_MS = 30_000;
const MAX_SAMPLES = 120;
/** Max delay in ms of a sample that still counts as covering one interval. */
const MAX_SAMPLE_DELAY_MS = 3_000;
/** Time in ms before a sample at which the replicas begin to measure their data. */
const MEASUREMENT_LEAD_MS = 5_000;

/** One sample of a node's metrics, taken every 30 s. A field is `null` if there was no meaningful measurement. */
export interface HistorySample {
  /** Commands of this node's callers that completed, per second. `null` if the sample was late, as after a process stall. */
  readonly commands: number | null;
  /** Median command latency in ms. */
  readonly median: number | null;
  /** 99th percentile of command latency, in ms. */
  readonly slow: number | null;
  /** Median time in ms until log records were durable. */
  readonly sync: number | null;
  /** 99th percentile of the time until log records were durable, in ms. */
  readonly slowSync: number | null;
  /** Resident set size of the process, in bytes. */
  readonly memory: number | null;
  /** Size in bytes of the data in the node's replicas. */
  readonly data: number | null;
}

/** The response to `GET /hour`: the node's metrics over the last hour, as time series. */
export interface HistoryResponse {
  /** Sampling interval in ms. */
  readonly every: number;
  /** Time in ms since the node took the newest metrics sample in this response. */
  readonly age: number;
  /**
   * One time series per metric, oldest sample first. The live dashboard ignores series that it does not know, since a newer node may send
   * more.
   */
  readonly curves: Readonly<Record<keyof HistorySample, readonly (number | null)[]>>;
}

const SERIES_NAMES: readonly (keyof HistorySample)[] = ['commands', 'median', 'slow', 'sync', 'slowSync', 'memory', 'data'];

/** Stands for a sample that a stalled process did not take, so that older samples keep their place on the time axis. */
const MISSED_SAMPLE: HistorySample = { commands: null, median: null, slow: null, sync: null, slowSync: null, memory: null, data: null };

type Sums = Record<'command' | 'sync', Pick<Durations, 'count' | 'ranges'>> & { readonly at: number; readonly completed: number };

/**
 * Metrics history: samples a node twice a minute and retains the last hour. It takes a few KB, and even with a thousand groups a sample
 * costs no more than a metrics scrape.
 */
export class MetricsHistory {
  #samples: readonly HistorySample[] = [];
  #lastTotals: Sums;
  #timer: NodeJS.Timeout | undefined;
  #measurementTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly node: Pick<Node, 'measures' | 'status' | 'measureData'>,
    private readonly figures = NODE_FIGURES,
  ) {
    this.#lastTotals = this.#readTotals();
  }

  start(): void {
    const measure = (): void => this.figures.measureData?.(this.node);
    const measurementTimer = (this.#measurementTimer = setTimeout(measure, SAMPLE_INTERVAL_MS - MEASUREMENT_LEAD_MS).unref());
    this.#timer = setInterval(() => {
      this.sample();
      measurementTimer.refresh();
    }, SAMPLE_INTERVAL_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    clearTimeout(this.#measurementTimer);
  }

  sample(): void {
    const [before, now] = [this.#lastTotals, this.#readTotals()];
    this.#lastTotals = now;
    const elapsedMs = Math.max(1, now.at - before.at);
    const isLate = elapsedMs > SAMPLE_INTERVAL_MS + MAX_SAMPLE_DELAY_MS;
    const missed = Math.max(0, Math.round(elapsedMs / SAMPLE_INTERVAL_MS) - 1);
    const at = (name: 'command' | 'sync', fraction: number): number | null => {
      const ms = quantile(before[name], now[name], fraction);
      // The measurements may belong to any of the missed intervals.
      return ms === undefined || missed > 0 ? null : rounded(ms);
    };
    const point: HistorySample = {
      commands: isLate ? null : rounded((1000 * (now.completed - before.completed)) / elapsedMs),
      median: at('command', 0.5),
      slow: at('command', 0.99),
      sync: at('sync', 0.5),
      slowSync: at('sync', 0.99),
      memory: process.memoryUsage.rss(),
      data: this.figures.dataBytes(this.node.status() as ClosedNodeStatus) ?? null,
    };
    this.#samples = [...this.#samples, ...Array.from({ length: missed }, () => MISSED_SAMPLE), point].slice(-MAX_SAMPLES);
  }

  get all(): HistoryResponse {
    const curves = Object.fromEntries(
      SERIES_NAMES.map((name) => [name, this.#samples.map((point) => point[name])]),
    ) as unknown as HistoryResponse['curves'];
    return { every: SAMPLE_INTERVAL_MS, age: Math.round(performance.now() - this.#lastTotals.at), curves };
  }

  #readTotals(): Sums {
    const measures = this.node.measures();
    const completed = Object.values(this.figures.completedCommands(measures)).reduce((sum, count) => sum + count, 0);
    const histogramOf = (wanted: string) =>
      mergeHistograms(measures.durations.filter(({ name, plugin }) => name === wanted && plugin === undefined));
    return { at: performance.now(), completed, command: histogramOf('command'), sync: histogramOf('sync') };
  }
}

/** Rounds to three significant digits. */
const rounded = (value: number): number => Number(value.toPrecision(3));
