import { NO_KEYS, type StoreCommand, storeCommandsOf } from './command.js';
import type { GlobMatcher } from './glob.js';
import { SubscriptionCounts } from './subscription-counts.js';

/** Identifies an announcement: the node, its process, and a number that grows within the process. */
export interface Origin {
  readonly node: string;
  readonly run: string;
  readonly sequence: number;
}

/** The subscriber counts that a node has announced. `payload` has absolute counts, in the format of `SubscriptionCounts.update`. */
export interface Announcement extends Origin {
  readonly payload: readonly string[];
}

/**
 * The subscriber counts that the nodes have announced in the log. They are replicated state, so that PUBLISH in a script returns the same number on
 * every replica.
 */
export class Subscribers {
  readonly #nodes = new Map<string, Origin & { readonly counts: SubscriptionCounts }>();

  update({ node, run, sequence, payload }: Announcement): void {
    const known = this.#nodes.get(node);
    // An announcement that timed out may reach the log after its retry.
    if (known?.run === run && sequence <= known.sequence) return;
    const counts = known?.run === run ? known.counts : new SubscriptionCounts();
    counts.update(payload);
    this.#nodes.set(node, { node, run, sequence, counts });
  }

  /** Drops the counts of a node that is down, unless it has restarted since. */
  clear({ node, run }: Omit<Origin, 'sequence'>): void {
    const known = this.#nodes.get(node);
    if (known?.run === run) this.#nodes.set(node, { ...known, counts: new SubscriptionCounts() });
  }

  /** Returns the origin of the latest announcement of each node that has subscribers. */
  active(): readonly Origin[] {
    return [...this.#nodes.values()].filter(({ counts }) => !counts.isEmpty);
  }

  receivers(channel: string, matcher: GlobMatcher): number {
    let total = 0;
    for (const { counts } of this.#nodes.values()) total += counts.receivers(channel, matcher);
    return total;
  }

  /** Returns announcements that rebuild this state, for a snapshot. */
  save(): readonly Announcement[] {
    return Array.from(this.#nodes.values(), ({ counts, ...origin }) => ({ ...origin, payload: counts.toPayload() }));
  }
}

/**
 * The internal command `PEER header payload…`, which carries messages between the nodes (`peer-channel.ts`) in a log with version 2 of the
 * rules. Clients cannot send it.
 */
export const PEER_MESSAGE: StoreCommand = {
  ...storeCommandsOf('pubsub')(
    256,
    'PEER',
    -3,
    'write',
    NO_KEYS,
    (_keys, [, header, ...payload], { subscribers }) => {
      const { type, ...origin } = JSON.parse(Buffer.from(header!, 'latin1').toString()) as Origin & { readonly type: string };
      if (type === 'subscriptions') subscribers.update({ ...origin, payload });
      else if (type === 'down') subscribers.clear(origin);
      return null;
    },
    'updates the subscriber counts of a node',
  ),
  rules: 2,
};
