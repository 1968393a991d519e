import type { NodeView } from '../history/picture.js';
import { Recording } from '../history/recording.js';
import type { LiveView } from './cluster.js';
import { viewsOf } from './node-views.js';

/**
 * Max total size of the samples, in units of `sizeOf`. That is 15 minutes for three nodes with one group, and a few seconds with thousands
 * of groups.
 */
const MAX_TOTAL_SIZE = 30_000;
/** The size that a node counts for, in addition to its groups. */
const NODE_SIZE = 10;

const sizeOf = ({ view: { nodes, groups } }: LiveView): number => nodes.length * (NODE_SIZE + groups.length);

interface Sample {
  /** Time in ms since the recording started. */
  readonly at: number;
  readonly seen: LiveView;
}

/**
 * Records the live view of a cluster so that any moment can be displayed again. The oldest samples are evicted when the limit is reached.
 */
export class LiveRecorder {
  #samples: readonly Sample[] = [];
  #size = 0;
  #wanted: string | undefined;
  /** The group for which the recording was built. */
  #told: string | undefined;
  #recording = new Recording([]);
  readonly #views = new Map<string, NodeView>();

  /** The wall-clock time at time 0 of the recording, in ms since the epoch. */
  begun = 0;

  get recording(): Recording {
    return this.#recording;
  }

  /** The time of the oldest retained sample. */
  get from(): number {
    return this.#samples[0]?.at ?? 0;
  }

  /** Returns the view at `time`, or undefined if there are no samples yet. */
  at(time: number): LiveView | undefined {
    return (this.#samples.findLast(({ at }) => at <= time) ?? this.#samples[0])?.seen;
  }

  /** The most recent view. */
  get newest(): LiveView | undefined {
    return this.#samples.at(-1)?.seen;
  }

  /** The group whose leader and progress are recorded: the selected one, or else the first. */
  get group(): string | undefined {
    const groups = this.newest?.view.groups.map(({ name }) => name) ?? [];
    return this.#wanted !== undefined && groups.includes(this.#wanted) ? this.#wanted : groups[0];
  }

  /** Selects a group, and rebuilds the recording for it from the retained samples. */
  choose(group: string | undefined): void {
    this.#wanted = group;
    if (this.group !== this.#told) this.#tellAnew();
  }

  take(seen: LiveView): void {
    const last = this.#samples.at(-1);
    if (last === undefined) this.begun = seen.now;
    // Keep times monotonic even if the clock is set back. Reports of several nodes with the same time form one sample.
    const sample = { at: Math.max(seen.now - this.begun, last?.at ?? 0), seen };
    const isSame = last?.at === sample.at;
    this.#size += sizeOf(seen) - (isSame ? sizeOf(last.seen) : 0);
    this.#samples = [...(isSame ? this.#samples.slice(0, -1) : this.#samples), sample];
    if (this.#size > MAX_TOTAL_SIZE && this.#samples.length > 2) this.#forget();
    if (this.group === this.#told) this.#record(sample);
    else this.#tellAnew();
  }

  /** Evicts the older half of the samples. */
  #forget(): void {
    this.#samples = this.#samples.slice(this.#samples.length >> 1);
    this.#size = this.#samples.reduce((sum, { seen }) => sum + sizeOf(seen), 0);
    this.#told = undefined;
  }

  #tellAnew(): void {
    this.#told = this.group;
    this.#recording = new Recording([]);
    this.#views.clear();
    for (const sample of this.#samples) this.#record(sample);
  }

  #record({ at, seen }: Sample): void {
    const views = viewsOf(seen, this.#told);
    const there = new Set(views.map(({ node }) => node));
    const gone = [...this.#views.values()].filter(({ node }) => !there.has(node)).map((view) => ({ ...view, standing: 'gone' as const }));
    const changed = [...views, ...gone].filter((view) => JSON.stringify(view) !== JSON.stringify(this.#views.get(view.node)));
    for (const view of changed) this.#views.set(view.node, view);
    this.#recording.add({ now: at, nodes: changed.map((view) => ({ at, view })), flights: [], lost: [], lines: [], members: [] });
  }
}
