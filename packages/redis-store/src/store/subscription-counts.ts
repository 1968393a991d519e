import type { GlobMatcher } from './glob-matcher.js';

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

  get isEmpty(): boolean {
    return this.channels.size + this.patterns.size === 0;
  }

  /** `payload` is a flat list of triples: the kind (`channels` or `patterns`), the name, and its new number of subscribers. */
  update(payload: readonly string[]): void {
    for (let i = 0; i + 2 < payload.length; i += 3) {
      const kind = KINDS.find((each) => each === payload[i]);
      if (kind !== undefined) this.set(kind, payload[i + 1]!, Number(payload[i + 2]));
    }
  }

  toPayload(): readonly string[] {
    return KINDS.flatMap((kind) => [...this[kind]].flatMap(([name, count]) => [kind, name, String(count)]));
  }

  /** Returns the number of deliveries that a message to this channel causes. */
  receivers(channel: string, matcher: GlobMatcher): number {
    let total = this.get('channels', channel);
    for (const [pattern, count] of this.patterns) if (matcher.matches(pattern, channel)) total += count;
    return total;
  }
}
