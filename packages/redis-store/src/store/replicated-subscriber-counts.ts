import type { GlobMatcher } from './glob-matcher.js';
import { SubscriptionCounts } from './subscription-counts.js';

/**
 * Identifies one announcement of a node's pub/sub subscriber counts: the node, its process (`run`), and a number that grows within that
 * process.
 */
export interface Origin {
  readonly node: string;
  readonly run: string;
  readonly sequence: number;
}

/**
 * An update of one node's pub/sub subscriber counts, as written to the log. `payload` has totals, not increments, in the format of
 * `SubscriptionCounts.update`.
 */
export interface Announcement extends Origin {
  readonly payload: readonly string[];
}

/**
 * The subscriber counts that the nodes have announced in the log. They are replicated state, so that PUBLISH in a script returns the same number on
 * every replica.
 */
export class ReplicatedSubscriberCounts {
  readonly #nodes = new Map<string, Origin & { readonly counts: SubscriptionCounts }>();

  update({ node, run, sequence, payload }: Announcement): void {
    const previous = this.#nodes.get(node);
    // Ignore stale counts: an update that timed out may reach the log after its retry.
    if (previous?.run === run && sequence <= previous.sequence) return;
    const counts = previous?.run === run ? previous.counts : new SubscriptionCounts();
    counts.update(payload);
    this.#nodes.set(node, { node, run, sequence, counts });
  }

  /**
   * Drops the pub/sub subscriber counts of a node that is down, unless they come from another process than `run` because the node has
   * restarted.
   */
  clear({ node, run }: Omit<Origin, 'sequence'>): void {
    const previous = this.#nodes.get(node);
    if (previous?.run === run) this.#nodes.set(node, { ...previous, counts: new SubscriptionCounts() });
  }

  /** For each node that has pub/sub subscribers, returns its name, and the process id and sequence number of its latest update. */
  active(): readonly Origin[] {
    return [...this.#nodes.values()].filter(({ counts }) => !counts.isEmpty);
  }

  receivers(channel: string, matcher: GlobMatcher): number {
    let total = 0;
    for (const { counts } of this.#nodes.values()) total += counts.receivers(channel, matcher);
    return total;
  }

  /** Returns every node's current pub/sub subscriber counts for a snapshot, as updates that rebuild this state when they are applied. */
  save(): readonly Announcement[] {
    return Array.from(this.#nodes.values(), ({ counts, ...origin }) => ({ ...origin, payload: counts.toPayload() }));
  }
}
