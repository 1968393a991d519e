import { NO_KEYS, type StoreCommand, storeCommandsOf } from './command.js';
import type { GlobMatcher } from './glob.js';
import { SubscriptionCounts } from './subscription-counts.js';

/** Identifies an announcement: the node, its process, and a number that grows within the process. */
export interface Origin {
  readonly node: string;
  readonly run: string;
  readonly sequence: number;
}

/** Absolute counts, in the format of `SubscriptionCounts.update`. */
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

  /** The latest announcement of each node that has subscribers. */
  active(): readonly Origin[] {
    return [...this.#nodes.values()].filter(({ counts }) => !counts.isEmpty);
  }

  receivers(channel: string, matcher: GlobMatcher): number {
    let total = 0;
    for (const { counts } of this.#nodes.values()) total += counts.receivers(channel, matcher);
    return total;
  }

  /** Announcements that rebuild this state. */
  save(): readonly Announcement[] {
    return Array.from(this.#nodes.values(), ({ counts, ...origin }) => ({ ...origin, payload: counts.toPayload() }));
  }
}

/** A message between the nodes (`peer-channel.ts`) as `PEER header payload…`, in a log with version 2 of the rules. No client can send it. */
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
