import type { Meter } from '../actor/meter.js';
import type { BriefStatus } from '../wiring/protocol.js';
import type { Metrics } from '../wiring/tokens.js';
import { type Durations, Histogram } from './durations.js';

/** What a node measures. */
export interface NodeDurations {
  /** From when the node begins to handle messages until the event loop goes on: meanwhile nothing else is done. */
  readonly turn: Durations;
  /** From when records are handed to the storage until they are durable. */
  readonly sync: Durations;
  /** By how much a timer came late that runs four times a second: what else holds up the event loop shows here. */
  readonly lag: Durations;
}

/** A sum since the node started. `group`: absent for what concerns the whole node. */
export interface Count {
  readonly name: string;
  readonly group?: string;
  readonly value: number;
}

/** Durations in ms, or sizes, since the node started. */
export interface Measure extends Durations {
  readonly name: string;
  readonly group?: string;
}

/** All that a node and its groups have counted and measured. */
export interface Measures {
  readonly counts: readonly Count[];
  readonly durations: readonly Measure[];
  readonly sizes: readonly Measure[];
}

/** Of one group, or of the node. Idle groups have none of it. */
class Tally implements Meter {
  readonly counts = new Map<string, number>();
  readonly durations = new Map<string, Histogram>();
  readonly sizes = new Map<string, Histogram>();
  /** Every command of a batch records its duration under the same name. */
  #lastDuration: { readonly name: string; readonly histogram: Histogram } | undefined;

  constructor(
    readonly group: string | undefined,
    private readonly next: Metrics | undefined,
  ) {}

  count(name: string, by = 1): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + by);
    this.next?.count(name, by, this.group);
  }

  duration(name: string, ms: number): void {
    if (this.#lastDuration?.name !== name) this.#lastDuration = { name, histogram: histogramOf(this.durations, name) };
    this.#lastDuration.histogram.add(ms);
    this.next?.duration?.(name, ms, this.group);
  }

  size(name: string, size: number): void {
    histogramOf(this.sizes, name).add(size);
    this.next?.size?.(name, size, this.group);
  }
}

const histogramOf = (histograms: Map<string, Histogram>, name: string): Histogram => {
  let histogram = histograms.get(name);
  if (histogram === undefined) histograms.set(name, (histogram = new Histogram()));
  return histogram;
};

/** Counts and measures what happens on a node, and passes it on to the deployment's own metrics, with what the status says of members. */
export class Counters {
  readonly #node: Tally;
  readonly #groups = new Map<string, Tally>();
  readonly #gauges = new Map<string, number>();

  constructor(private readonly next: Metrics | undefined) {
    this.#node = new Tally(undefined, next);
  }

  /** For what concerns no group. */
  get node(): Meter {
    return this.#node;
  }

  /** For the parts of a group. */
  of(group: string): Meter {
    let tally = this.#groups.get(group);
    if (tally === undefined) this.#groups.set(group, (tally = new Tally(group, this.next)));
    return tally;
  }

  count(name: string, by = 1): void {
    this.#node.count(name, by);
  }

  duration(name: keyof NodeDurations, ms: number): void {
    this.#node.duration(name, ms);
  }

  /** Called from time to time for each group. */
  look(group: string, { members, membersVersion, change }: BriefStatus): void {
    if (members === undefined) return;
    const gauge = (name: string, value: number): void => {
      const key = `${group} ${name}`;
      if (this.#gauges.get(key) === value) return;
      this.#gauges.set(key, value);
      this.next?.gauge?.(name, value, group);
    };
    gauge('members', members.length);
    gauge('members.version', membersVersion ?? 0);
    gauge('members.changing', change === undefined ? 0 : 1);
  }

  /** Of the node itself. */
  get all(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#node.counts);
  }

  get durations(): NodeDurations {
    const of = (name: keyof NodeDurations): Durations => (this.#node.durations.get(name) ?? new Histogram()).copy();
    return { turn: of('turn'), sync: of('sync'), lag: of('lag') };
  }

  get measures(): Measures {
    const tallies = [this.#node, ...this.#groups.values()];
    const labelled = <Value extends object>({ group }: Tally, name: string, value: Value) => ({
      name,
      ...(group !== undefined && { group }),
      ...value,
    });
    return {
      counts: tallies.flatMap((tally) => [...tally.counts].map(([name, value]) => labelled(tally, name, { value }))),
      durations: tallies.flatMap((tally) => [...tally.durations].map(([name, each]) => labelled(tally, name, each.copy()))),
      sizes: tallies.flatMap((tally) => [...tally.sizes].map(([name, each]) => labelled(tally, name, each.copy()))),
    };
  }
}
