import type { Meter } from '../../actor/meter.js';
import type { Durations, Measures, NodeDurations } from '../../api/measures.js';
import type { BriefStatus } from '../../status/group-status.js';
import type { Metrics } from '../../wiring/injection-tokens.js';
import { DurationHistogram } from './duration-histogram.js';

/** The counters and histograms of one group, of one of its plug-ins, or of the node. They are allocated on first use, so idle groups have none. */
class MetricSet implements Meter {
  readonly counts = new Map<string, number>();
  readonly durations = new Map<string, DurationHistogram>();
  readonly sizes = new Map<string, DurationHistogram>();
  /** Caches the last histogram lookup, because every command of a batch records its duration under the same name. */
  #lastDuration: { readonly name: string; readonly histogram: DurationHistogram } | undefined;
  #plugins: Map<string, MetricSet> | undefined;

  constructor(
    readonly group: string | undefined,
    private readonly downstream: Metrics | undefined,
    readonly plugin?: string,
  ) {}

  get plugins(): readonly MetricSet[] {
    return [...(this.#plugins?.values() ?? [])];
  }

  ofPlugin(plugin: string): Meter {
    const plugins = (this.#plugins ??= new Map<string, MetricSet>());
    return plugins.getOrInsertComputed(
      plugin,
      () => new MetricSet(this.group, this.downstream && withPluginName(this.downstream, plugin), plugin),
    );
  }

  count(name: string, by = 1): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + by);
    this.downstream?.count(name, by, this.group);
  }

  duration(name: string, ms: number): void {
    if (this.#lastDuration?.name !== name) this.#lastDuration = { name, histogram: histogramOf(this.durations, name) };
    this.#lastDuration.histogram.add(ms);
    this.downstream?.duration?.(name, ms, this.group);
  }

  size(name: string, size: number): void {
    histogramOf(this.sizes, name).add(size);
    this.downstream?.size?.(name, size, this.group);
  }
}

const withPluginName = (sink: Metrics, plugin: string): Metrics => ({
  count: (name, by, group) => sink.count(name, by, group, plugin),
  duration: (name, ms, group) => sink.duration?.(name, ms, group, plugin),
  size: (name, size, group) => sink.size?.(name, size, group, plugin),
});

const histogramOf = (histograms: Map<string, DurationHistogram>, name: string): DurationHistogram => {
  return histograms.getOrInsertComputed(name, () => new DurationHistogram());
};

/**
 * A node's metrics registry. Records counters and histograms, and forwards them to the application's `Metrics` sink, if any, together with
 * membership gauges taken from the status.
 */
export class MetricsRegistry {
  readonly node: MetricSet;
  readonly #groups = new Map<string, MetricSet>();
  readonly #gauges = new Map<string, number>();

  constructor(private readonly downstream: Metrics | undefined) {
    this.node = new MetricSet(undefined, downstream);
  }

  meterFor(group: string): Meter {
    return this.#groups.getOrInsertComputed(group, () => new MetricSet(group, this.downstream));
  }

  count(name: string): void {
    this.node.count(name);
  }

  duration(name: keyof NodeDurations, ms: number): void {
    this.node.duration(name, ms);
  }

  /** Forwards a group's membership gauges if they have changed. Called periodically for each group. */
  updateMembershipGauges(group: string, { members, membersVersion, change }: BriefStatus): void {
    if (members === undefined) return;
    const gauge = (name: string, value: number): void => {
      const key = `${group} ${name}`;
      if (this.#gauges.get(key) === value) return;
      this.#gauges.set(key, value);
      this.downstream?.gauge?.(name, value, group);
    };
    gauge('members', members.length);
    gauge('members.version', membersVersion ?? 0);
    gauge('members.changing', change === undefined ? 0 : 1);
  }

  /** The node-wide counters, by name. */
  get all(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.node.counts);
  }

  get durations(): NodeDurations {
    const of = (name: keyof NodeDurations): Durations => (this.node.durations.get(name) ?? new DurationHistogram()).copy();
    return { turn: of('turn'), sync: of('sync'), lag: of('lag') };
  }

  get measures(): Measures {
    const groups = [...this.#groups.values()];
    const metricSets = [this.node, ...groups, ...groups.flatMap(({ plugins }) => plugins)];
    const labelled = <Value extends object>({ group, plugin }: MetricSet, name: string, value: Value) => ({
      name,
      ...(group !== undefined && { group }),
      ...(plugin !== undefined && { plugin }),
      ...value,
    });
    return {
      counts: metricSets.flatMap((metricSet) => [...metricSet.counts].map(([name, value]) => labelled(metricSet, name, { value }))),
      durations: metricSets.flatMap((metricSet) => [...metricSet.durations].map(([name, each]) => labelled(metricSet, name, each.copy()))),
      sizes: metricSets.flatMap((metricSet) => [...metricSet.sizes].map(([name, each]) => labelled(metricSet, name, each.copy()))),
    };
  }
}
