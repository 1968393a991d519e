import { type ClosedOperatorStatus, isSyncInflatedByLag } from '@synod/operator/internal/browser';

/** Window in ms over which rates are computed. A shorter one makes the numbers jump, and a longer one makes them lag. */
const RATE_WINDOW_MS = 3_000;

/** A node's throughput and latencies over the last few seconds. */
export interface NodeRates {
  /** Commands of the node's callers that completed per second, by group. */
  readonly commands: Readonly<Record<string, number>>;
  /** Mean time in ms until records were durable; absent if there were none. */
  readonly sync?: number;
  /**
   * Mean event-loop lag in ms. Present instead of `sync` if the process is so busy that the measured sync time does not reflect the disk.
   */
  readonly late?: number;
}

interface Sum {
  readonly count: number;
  readonly sum: number;
}

interface Sums {
  readonly time: number;
  readonly commands: Readonly<Record<string, number>>;
  readonly syncs: Sum;
  readonly lags: Sum;
}

const NONE: Sum = { count: 0, sum: 0 };

/** Computes recent rates from the cumulative totals that nodes report, by retaining the totals of the last few seconds. */
export class RateTracker {
  readonly #sums = new Map<string, readonly Sums[]>();

  onStatus(node: string, { time, lately, durations }: ClosedOperatorStatus): void {
    const now = { time, commands: lately.commands ?? {}, syncs: durations?.sync ?? NONE, lags: durations?.lag ?? NONE };
    const earlier = this.#sums.get(node) ?? [];
    const last = earlier.at(-1);
    const hasRestarted =
      last !== undefined &&
      (last.syncs.count > now.syncs.count || Object.entries(last.commands).some(([group, sum]) => sum > (now.commands[group] ?? 0)));
    // The previous report stays, because a large cluster is polled less often than once per window.
    const before = hasRestarted ? [] : earlier.filter((sums) => sums === last || sums.time > time - RATE_WINDOW_MS);
    this.#sums.set(node, [...before, now]);
  }

  remove(node: string): void {
    this.#sums.delete(node);
  }

  /** The rates of the nodes that have reported at least twice. */
  get all(): ReadonlyMap<string, NodeRates> {
    const spans = [...this.#sums].map(([node, sums]) => [node, sums[0] as Sums, sums.at(-1) as Sums] as const);
    return new Map(spans.filter(([, first, last]) => last.time > first.time).map(([node, first, last]) => [node, ratesOf(first, last)]));
  }
}

const ratesOf = (first: Sums, last: Sums): NodeRates => {
  const seconds = (last.time - first.time) / 1000;
  const sync = meanOf(first.syncs, last.syncs);
  const lag = meanOf(first.lags, last.lags) ?? 0;
  return {
    commands: Object.fromEntries(
      Object.entries(last.commands).map(([group, sum]) => [group, (sum - (first.commands[group] ?? 0)) / seconds]),
    ),
    ...(sync !== undefined && (isSyncInflatedByLag(sync, lag) ? { late: lag } : { sync })),
  };
};

const meanOf = (first: Sum, last: Sum): number | undefined =>
  last.count > first.count ? (last.sum - first.sum) / (last.count - first.count) : undefined;
