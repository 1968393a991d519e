/**
 * Tracks when each acceptor last replied, for check-quorum, like `RecentActive` in etcd.
 *
 * A leader without recent replies from a phase-2 quorum steps down. Otherwise its heartbeats could keep others from campaigning while it
 * cannot decide anything. (`RULES.md` §9)
 */
export class LastSeen {
  readonly #lastSeenAt = new Map<string, number>();

  /** Starts as if every acceptor had replied at `now`, so that a new leader does not step down before replies can arrive. */
  constructor(members: readonly string[], now: number) {
    for (const member of members) this.#lastSeenAt.set(member, now);
  }

  markSeen(node: string, now: number): void {
    if (this.#lastSeenAt.has(node)) this.#lastSeenAt.set(node, now);
  }

  /** @internal */
  hasRepliedSince(node: string, time: number): boolean {
    return (this.#lastSeenAt.get(node) ?? Number.NEGATIVE_INFINITY) >= time;
  }

  /** Returns the acceptors that replied at or after `time`. */
  since(time: number): ReadonlySet<string> {
    const nodes = new Set<string>();
    for (const [node, at] of this.#lastSeenAt) if (at >= time) nodes.add(node);
    return nodes;
  }
}
