import type { Phase2Context } from '../leader/phase-2/phase-2-context.js';
import { leaseTime } from '../options.js';

/**
 * The leader lease of an active leader. While a phase-2 quorum of acceptors refuses promises to other nodes, no other node can finish phase
 * 1, so no later leader can have chosen anything. The lease is measured from the time of the request, which precedes every grant.
 * (`RULES.md` §4.3 c; Gray and Cheriton, Leases, 1989)
 */
export class Lease {
  readonly #isWanted: boolean;
  /** Time in ms for which the leader may rely on a grant. */
  readonly #lasts: number;
  /** Per acceptor, in ms: the time of the last request (`#asked`), and the request time of the last grant (`#granted`). */
  readonly #asked = new Map<string, number>();
  readonly #granted = new Map<string, number>();
  /** The start of the lease: a quorum has granted requests made at or after this time. */
  #since = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly leader: Phase2Context,
    private readonly isQuorum: (nodes: ReadonlySet<string>) => boolean,
  ) {
    this.#isWanted = leader.options.reads === 'lease';
    this.#lasts = this.#isWanted ? leaseTime(leader.options) : 0;
  }

  /**
   * True if the lease is valid, so no other node leads. Read the commit index before checking this, because the process may pause at any
   * moment.
   */
  get isHeld(): boolean {
    return this.leader.context.now() - this.#since < this.#lasts;
  }

  /** The value of `isHeld` for the node's status; undefined if leases are disabled. */
  get shown(): boolean | undefined {
    return this.#isWanted ? this.isHeld : undefined;
  }

  /** Requests or renews the lease. */
  ask(): void {
    if (!this.#isWanted) return;
    const { context, effects, placement, ballot, options } = this.leader;
    const now = context.now();
    const message = { kind: 'askLease', ballot, asked: Math.floor(now), lasts: Math.ceil(options.election.least) } as const;
    for (const node of placement.acceptors) {
      // An unresponsive acceptor may run a version without leases, so do not send it a request with every heartbeat.
      const isSilent = now - (this.#granted.get(node) ?? Number.NEGATIVE_INFINITY) > options.election.least;
      if (isSilent && now - (this.#asked.get(node) ?? Number.NEGATIVE_INFINITY) < options.retry) continue;
      this.#asked.set(node, now);
      effects.send(context.address('acceptor', node), message);
    }
  }

  granted(node: string, asked: number): void {
    if (asked <= (this.#granted.get(node) ?? Number.NEGATIVE_INFINITY)) return;
    this.#granted.set(node, asked);
    const nodes = new Set<string>();
    for (const [one, at] of [...this.#granted].sort(([, a], [, b]) => b - a)) {
      nodes.add(one);
      // readByLease: it has the leases of a phase-2 quorum
      if (!this.isQuorum(nodes)) continue;
      this.#since = at;
      return;
    }
  }

  /** Releases the lease when the leader steps down, so that its acceptors can promise other ballots without waiting. */
  end(): void {
    this.#since = Number.NEGATIVE_INFINITY;
    const { context, effects, ballot } = this.leader;
    for (const node of this.#granted.keys()) effects.send(context.address('acceptor', node), { kind: 'endLease', ballot });
  }
}
