import { globMatches } from '../../store/glob.js';

export const KINDS = ['channels', 'patterns'] as const;
export type Kind = (typeof KINDS)[number];

/** The number of subscribers that one node has for each channel and pattern. */
export class SubscriptionCounts {
  readonly channels = new Map<string, number>();
  readonly patterns = new Map<string, number>();

  get(kind: Kind, name: string): number {
    return this[kind].get(name) ?? 0;
  }

  set(kind: Kind, name: string, count: number): void {
    if (count > 0) this[kind].set(name, count);
    else this[kind].delete(name);
  }

  /** How many deliveries a message to this channel causes. */
  receivers(channel: string): number {
    let total = this.get('channels', channel);
    for (const [pattern, count] of this.patterns) if (globMatches(pattern, channel)) total += count;
    return total;
  }
}
