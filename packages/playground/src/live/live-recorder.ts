import { UNSEEN } from '../history/initial-node-view.js';
import type { NodeView } from '../history/node-view-builder.js';
import { Recording } from '../history/recording.js';
import { EventLog } from './event-log.js';
import type { LiveView } from './live-view-builder.js';
import { viewsOf } from './node-views.js';

/**
 * Max total size of the retained cluster views, each measured as nodes × (`NODE_SIZE` + groups). That is 15 minutes for three nodes with
 * one group, and a few seconds with thousands of groups.
 */
const MAX_TOTAL_SIZE = 30_000;
/** The fixed weight of one node in the size estimate of a recorded view. Each group adds 1 to it. */
const NODE_SIZE = 10;
/** Time in ms for which the last view before a loss of the feed remains valid. It is the feed's usual interval. */
const LAST_VIEW_VALIDITY_MS = 1_000;

const sizeOf = ({ view: { nodes, groups } }: LiveView): number => nodes.length * (NODE_SIZE + groups.length);

interface Sample {
  /** Time in ms since the recording started. */
  readonly at: number;
  readonly seen: LiveView;
  /** True if nothing is known from `at` until the next sample. `seen` is then the view before the gap. */
  readonly isGap?: true;
}

const withoutData = ({ name }: { readonly name: string }): NodeView => ({ ...UNSEEN, node: name, state: 'up', idle: 'no data', facts: [] });

/**
 * Records the live view of a cluster so that any moment can be displayed again. The oldest samples are evicted when the limit is reached.
 */
export class LiveRecorder {
  #samples: readonly Sample[] = [];
  #size = 0;
  #isFeedLost = false;
  #selectedGroup: string | undefined;
  /** The consensus group whose leader and progress `#recording` shows. The recording is rebuilt when another group is to be shown. */
  #recordedGroup: string | undefined;
  #recording = new Recording([]);
  readonly #views = new Map<string, NodeView>();
  #groups: readonly string[] = [];
  readonly events = new EventLog();

  /** The wall-clock time at time 0 of the recording, in ms since the epoch. */
  begun = 0;

  get recording(): Recording {
    return this.#recording;
  }

  /** The time of the oldest retained sample. */
  get from(): number {
    return this.#samples[0]?.at ?? 0;
  }

  /** Returns the view at `time`, or undefined if there are no samples yet, or the feed was lost at that time. */
  at(time: number): LiveView | undefined {
    const sample = this.#samples.findLast(({ at }) => at <= time) ?? this.#samples[0];
    return sample?.isGap ? undefined : sample?.seen;
  }

  /** The most recently recorded state of the cluster; undefined if none has been recorded yet. */
  get newest(): LiveView | undefined {
    return this.#samples.at(-1)?.seen;
  }

  /** The names of the cluster's groups. They stay while no node reports any, as when the only responding node restarts. */
  get groups(): readonly string[] {
    return this.#groups;
  }

  /** The group whose leader and progress are recorded: the selected one, or else the first. */
  get group(): string | undefined {
    const { groups } = this;
    return this.#selectedGroup !== undefined && groups.includes(this.#selectedGroup) ? this.#selectedGroup : groups[0];
  }

  /** Selects the consensus group to display, and rebuilds the recording for that group from the retained cluster states. */
  selectGroup(group: string | undefined): void {
    this.#selectedGroup = group;
    if (this.group !== this.#recordedGroup) this.#rebuild();
  }

  /** Notes a loss of the feed, so that the time until the next view is recorded as a gap. */
  onLost(): void {
    this.#isFeedLost = true;
  }

  add(seen: LiveView): void {
    const last = this.#samples.at(-1);
    if (last === undefined) this.begun = seen.now;
    // Never let a sample's time precede the previous one's, even if the clock is set back. A sample with the same time as the previous one
    // replaces it.
    const at = Math.max(seen.now - this.begun, last?.at ?? 0);
    if (seen.view.groups.length > 0) this.#groups = seen.view.groups.map(({ name }) => name);
    this.events.add(seen.events, at, this.begun);
    if (this.#isFeedLost && last !== undefined && at > last.at + LAST_VIEW_VALIDITY_MS)
      this.#append({ at: last.at + LAST_VIEW_VALIDITY_MS, seen: last.seen, isGap: true });
    this.#isFeedLost = false;
    this.#append({ at, seen });
  }

  #append(sample: Sample): void {
    const last = this.#samples.at(-1);
    const isSame = last?.at === sample.at;
    this.#size += sizeOf(sample.seen) - (isSame ? sizeOf(last.seen) : 0);
    this.#samples = [...(isSame ? this.#samples.slice(0, -1) : this.#samples), sample];
    if (this.#size > MAX_TOTAL_SIZE && this.#samples.length > 2) this.#evictOlderHalf();
    if (this.group === this.#recordedGroup) this.#record(sample);
    else this.#rebuild();
  }

  #evictOlderHalf(): void {
    this.#samples = this.#samples.slice(this.#samples.length >> 1);
    this.#size = this.#samples.reduce((sum, { seen }) => sum + sizeOf(seen), 0);
    this.#recordedGroup = undefined;
  }

  #rebuild(): void {
    this.#recordedGroup = this.group;
    this.#recording = new Recording([]);
    this.#views.clear();
    for (const sample of this.#samples) this.#record(sample);
  }

  #record({ at, seen, isGap }: Sample): void {
    const views = isGap ? seen.view.nodes.map(withoutData) : viewsOf(seen, this.#recordedGroup);
    const present = new Set(views.map(({ node }) => node));
    const gone = [...this.#views.values()].filter(({ node }) => !present.has(node)).map((view) => ({ ...view, standing: 'gone' as const }));
    const changed = [...views, ...gone].filter((view) => JSON.stringify(view) !== JSON.stringify(this.#views.get(view.node)));
    for (const view of changed) this.#views.set(view.node, view);
    this.#recording.add({ now: at, nodes: changed.map((view) => ({ at, view })), flights: [], lost: [], lines: [], members: [] });
  }
}
