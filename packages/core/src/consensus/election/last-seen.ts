/**
 * Tracks when each acceptor last replied, for check-quorum. A leader without recent replies from a phase-2 quorum steps down. Otherwise its
 * heartbeats could keep others from campaigning while it cannot decide anything. (`RULES.md` §9)
 */
export class LastSeen {
  readonly #heardAt = new Map<string, number>();

  /** Initially, every acceptor counts as last seen at `now`. */
  constructor(members: readonly string[], now: number) {
    for (const member of members) this.#heardAt.set(member, now);
  }

  heard(node: string, now: number): void {
    if (this.#heardAt.has(node)) this.#heardAt.set(node, now);
  }

  /** Returns the acceptors that replied at or after `time`. */
  since(time: number): ReadonlySet<string> {
    const nodes = new Set<string>();
    for (const [node, at] of this.#heardAt) if (at >= time) nodes.add(node);
    return nodes;
  }
}
