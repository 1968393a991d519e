import { Kind } from '../../messages/kinds.js';
import { leaseTime } from '../../shared/options.js';
import type { Phase2Context } from '../phase-2/phase-2-context.js';

/**
 * The leader lease of an active leader. While a phase-2 quorum of acceptors refuses promises to other nodes, no other node can finish phase
 * 1, so no later leader can have chosen anything. The lease is measured from the time of the request, which precedes every grant.
 * (`RULES.md` §4.3 c; Gray and Cheriton, Leases, 1989)
 */
export class LeaderLease {
  readonly #isEnabled: boolean;
  /** Time in ms, counted from its request, for which the leader may rely on a lease that acceptors have granted. */
  readonly #durationMs: number;
  /** By acceptor, the time in ms at which a lease was last requested from it. */
  readonly #requestedAt = new Map<string, number>();
  /** By acceptor, the time in ms at which the last lease that it granted was requested. */
  readonly #granted = new Map<string, number>();
  /** The start of the lease: a quorum has granted requests made at or after this time. */
  #since = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly leader: Phase2Context,
    private readonly isQuorum: (nodes: ReadonlySet<string>) => boolean,
  ) {
    this.#isEnabled = leader.options.reads === 'lease';
    this.#durationMs = this.#isEnabled ? leaseTime(leader.options) : 0;
  }

  /**
   * True if the lease is valid, so no other node leads. Read the commit index before checking this, because the process may pause at any
   * moment.
   */
  get isHeld(): boolean {
    return this.leader.context.now() - this.#since < this.#durationMs;
  }

  /** Whether the leader holds a valid lease, for the node's status; undefined if leases are disabled. */
  get status(): boolean | undefined {
    return this.#isEnabled ? this.isHeld : undefined;
  }

  renew(): void {
    if (!this.#isEnabled) return;
    const { context, effects, placement, ballot, options } = this.leader;
    const now = context.now();
    const message = { kind: Kind.leaseRequest, ballot, asked: Math.floor(now), lasts: Math.ceil(options.election.min) } as const;
    for (const node of placement.acceptors) {
      // Ask an acceptor that has granted no lease recently only once per retry interval: it may run a release without leases.
      const isSilent = now - (this.#granted.get(node) ?? Number.NEGATIVE_INFINITY) > options.election.min;
      if (isSilent && now - (this.#requestedAt.get(node) ?? Number.NEGATIVE_INFINITY) < options.retry) continue;
      this.#requestedAt.set(node, now);
      effects.send(context.address('acceptor', node), message);
    }
  }

  onGranted(node: string, requestedAt: number): void {
    if (requestedAt <= (this.#granted.get(node) ?? Number.NEGATIVE_INFINITY)) return;
    this.#granted.set(node, requestedAt);
    const nodes = new Set<string>();
    for (const [one, at] of [...this.#granted].sort(([, a], [, b]) => b - a)) {
      nodes.add(one);
      // The lease starts at the latest request time from which a phase-2 quorum has granted it.
      // Spec rule "readByLease: it has the leases of a phase-2 quorum"
      if (!this.isQuorum(nodes)) continue;
      this.#since = at;
      return;
    }
  }

  /** Releases the lease when the leader steps down, so that its acceptors can promise other ballots without waiting. */
  end(): void {
    this.#since = Number.NEGATIVE_INFINITY;
    const { context, effects, ballot } = this.leader;
    for (const node of this.#granted.keys()) effects.send(context.address('acceptor', node), { kind: Kind.leaseRelease, ballot });
  }
}
