import type { Durations, Measures, Node } from '@synod/core';
import { DURATION_BOUNDS } from '@synod/core/internal';
import { isSyncInflatedByLag } from './inflated-sync-time.js';
import { NODE_FIGURES, sumsOf } from './workload-figures.js';

/** Sampling interval in ms. `MAX_SAMPLES` samples cover about the last minute. */
const SAMPLE_INTERVAL_MS = 5_000;
const MAX_SAMPLES = 12;
/** Interval in ms of the tick that detects process stalls. A tick that is at least `STALL_THRESHOLD_MS` ms late counts as a stall. */
const STALL_CHECK_INTERVAL_MS = 1_000;
const STALL_THRESHOLD_MS = 2_000;
/** Time in ms that a node and its peers may need to connect after it has started. */
const CONNECT_GRACE_MS = 3_000;
/** Time in ms after a stall in which a node writes its backlog, so that its syncs are slower than those of its peers. */
const CATCH_UP_GRACE_MS = 15_000;
/** Min number of recent event-loop lag measurements needed to conclude that a process has recovered from overload. */
const MIN_LAG_SAMPLES = 5;
/** The prefix of the counts of work that a node has dropped under overload. */
const SHED_PREFIX = 'shed.';

export interface DurationStats {
  readonly count: number;
  /** Mean duration in ms. */
  readonly mean: number;
  /** An upper bound in ms on the longest measured duration; absent if nothing was measured. */
  readonly atMost?: number;
}

/** A node's statistics for about the last minute. */
export interface RecentStats {
  readonly seconds: number;
  /**
   * Disk sync latency: the time until log records were durable. Excludes periods in which the process was too busy to measure it reliably.
   */
  readonly syncs: DurationStats;
  /** Event-loop lag: how late timers fired. Covers only the last few seconds if the lag has dropped since. */
  readonly lag: DurationStats;
  /** The highest number of leader changes that the node observed in any one group. */
  readonly leaderChanges: number;
  /** True if the node has been running for only a few seconds, so that it may not be connected to its peers yet. */
  readonly justStarted?: true;
  /**
   * Duration in ms of a process stall (suspended, or starved by its machine) that ended within the last few seconds. The node and its peers
   * may still have to reconnect.
   */
  readonly stoodStill?: number;
  /** Number of commands of this node's callers that completed since it started, by group. */
  readonly commands?: Readonly<Record<string, number>>;
  /**
   * A few words on what `commands` counts.
   * @internal
   */
  readonly counted?: string;
  /**
   * For each kind of work, the groups in which the node has shed some during the last 5 to 10 s.
   * @internal
   */
  readonly shedding?: Readonly<Record<string, readonly string[]>>;
}

interface Sample {
  readonly at: number;
  readonly sync: Durations;
  readonly lag: Durations;
  readonly leaderChanges: ReadonlyMap<string, number>;
  readonly shed: Measures['counts'];
  /**
   * True if the process had just resumed from a stall when this sample was taken. Operations that were in flight include the stall in their
   * duration, and may be counted in this sample or the next.
   */
  readonly isWaking: boolean;
}

const NONE: Durations = { count: 0, sum: 0, longest: 0, ranges: [] };

/**
 * Sliding-window statistics of a node. Its measurements are cumulative since it started, which hides recent changes, so this class keeps
 * earlier totals to subtract.
 */
export class StatsWindow {
  #samples: Sample[] = [{ at: performance.now(), sync: NONE, lag: NONE, leaderChanges: new Map(), shed: [], isWaking: false }];
  #timer: NodeJS.Timeout | undefined;
  /** When the node was first seen in the state `running`. */
  #runningSince: number | undefined;
  #tickedAt = performance.now();
  #ticks = 0;
  /** When the process last resumed from a stall (`at`), and how long the stall lasted (`after`). */
  #lastStall = { at: Number.NEGATIVE_INFINITY, after: 0 };

  constructor(
    private readonly node: Pick<Node, 'measures' | 'status'>,
    private readonly figures = NODE_FIGURES,
  ) {}

  start(): void {
    this.#tickedAt = performance.now();
    this.#timer = setInterval(() => this.#tick(), STALL_CHECK_INTERVAL_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #tick(): void {
    this.#runningForMs();
    const isWaking = this.#detectStall();
    this.#ticks++;
    if (!isWaking && this.#ticks * STALL_CHECK_INTERVAL_MS < SAMPLE_INTERVAL_MS) return;
    this.#ticks = 0;
    this.#samples.push({ ...sampleOf(this.node.measures()), isWaking });
    if (this.#samples.length > MAX_SAMPLES) this.#samples.shift();
  }

  /**
   * Returns true if the process has just resumed from a stall, that is, if this call comes much later than the periodic stall check was
   * due. Status requests call it too, since after a stall one may run before the timer.
   */
  #detectStall(): boolean {
    const now = performance.now();
    const after = now - this.#tickedAt - STALL_CHECK_INTERVAL_MS;
    this.#tickedAt = now;
    if (after < STALL_THRESHOLD_MS) return false;
    this.#lastStall = { at: now, after };
    return true;
  }

  #runningForMs(): number {
    const now = performance.now();
    if (this.#runningSince === undefined && this.node.status().state === 'running') this.#runningSince = now;
    return now - (this.#runningSince ?? now);
  }

  get stats(): RecentStats {
    const measures = this.node.measures();
    const isWaking = performance.now() - this.#tickedAt > STALL_CHECK_INTERVAL_MS + STALL_THRESHOLD_MS;
    if (isWaking) this.#tick();
    const now = { ...sampleOf(measures), isWaking };
    const sinceResumeMs = now.at - this.#lastStall.at;
    const before = this.#samples[0] as Sample;
    const changes = [...now.leaderChanges].map(([group, count]) => count - (before.leaderChanges.get(group) ?? 0));
    return {
      seconds: Math.round((now.at - before.at) / 1000),
      syncs: syncStats([...this.#samples, now]),
      lag: lagStats([...this.#samples, now]),
      leaderChanges: changes.reduce((max, count) => Math.max(max, count), 0),
      ...(this.#runningForMs() < CONNECT_GRACE_MS && ({ justStarted: true } satisfies Partial<RecentStats>)),
      ...(sinceResumeMs < CONNECT_GRACE_MS && ({ stoodStill: Math.round(this.#lastStall.after) } satisfies Partial<RecentStats>)),
      commands: this.figures.completedCommands(measures),
      counted: this.figures.counted,
      ...(now.shed.length > 0 && ({ shedding: sheddingBetween(this.#samples.at(-2) ?? before, now) } satisfies Partial<RecentStats>)),
    };
  }
}

const sampleOf = ({ counts, durations }: Measures): Omit<Sample, 'isWaking'> => {
  const ofNode = (wanted: string): Durations => durations.find(({ name, group }) => name === wanted && group === undefined) ?? NONE;
  const shed = counts.filter(({ name, plugin }) => name.startsWith(SHED_PREFIX) && plugin === undefined);
  return {
    at: performance.now(),
    shed,
    sync: ofNode('sync'),
    lag: ofNode('lag'),
    leaderChanges: new Map(sumsOf({ counts }, 'leader.changes')),
  };
};

const sheddingBetween = (before: Sample, now: Sample): Readonly<Record<string, readonly string[]>> => {
  const groups: Record<string, string[]> = {};
  for (const { name, group = '', value } of now.shed)
    if (value > (before.shed.find((each) => each.name === name && each.group === group)?.value ?? 0))
      (groups[name.slice(SHED_PREFIX.length)] ??= []).push(group);
  return groups;
};

/** Summarizes the sync times of the sampling intervals in which they reflect the disk, and not a stalled or overloaded process. */
const syncStats = (samples: readonly Sample[]): DurationStats => {
  const all = samples.slice(1).flatMap((now, i) => {
    const before = samples[i] as Sample;
    const syncs = statsBetween(before.sync, now.sync);
    const followsStall = samples.slice(0, i + 2).some(({ isWaking, at }) => isWaking && before.at - at < CATCH_UP_GRACE_MS);
    return syncs.count === 0 || followsStall || isSyncInflatedByLag(syncs.mean, statsBetween(before.lag, now.lag).mean) ? [] : [syncs];
  });
  const count = all.reduce((sum, each) => sum + each.count, 0);
  if (count === 0) return { count, mean: 0 };
  const sum = all.reduce((sum, each) => sum + each.count * each.mean, 0);
  return { count, mean: sum / count, atMost: Math.max(...all.map(({ atMost = 0 }) => atMost)) };
};

/**
 * Summarizes the event-loop lag over the whole window, or over only its last few seconds if the mean is lower there, so that a process that
 * has recovered is not reported as overloaded.
 */
const lagStats = (samples: readonly Sample[]): DurationStats => {
  const now = samples.at(-1) as Sample;
  const all = statsBetween(samples[0]!.lag, now.lag);
  const newest = statsBetween((samples.at(-3) ?? samples[0]!).lag, now.lag);
  return newest.count >= MIN_LAG_SAMPLES && newest.mean < all.mean ? newest : all;
};

const statsBetween = (before: Durations, now: Durations): DurationStats => {
  const count = now.count - before.count;
  const slowest = now.ranges.findLastIndex((each, i) => each > (before.ranges[i] ?? 0));
  const atMost = Math.min(DURATION_BOUNDS[slowest] ?? Number.POSITIVE_INFINITY, now.longest);
  return { count, mean: count === 0 ? 0 : (now.sum - before.sum) / count, ...(count > 0 && { atMost }) };
};
