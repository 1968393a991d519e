import type { ActorContext } from '@synod/core/consensus';
import { type LeaderGauges, ReplicaProbes } from '@synod/core/internal';
import type { Placement } from '@synod/core/multi-paxos';
import type { FastQuorumSystem } from '../quorums.js';
import type { RoundTripTable } from './round-trip-table.js';
import type { CoordinatorContext } from './strategies.js';

/** What a `FastMode` knows about its group. Read it in the policy's methods, because the members and round trips change. */
export interface FastModeContext {
  /** This node, which is the leader whenever `reasonToClose` is called. */
  readonly node: string;
  /** The current members, by role. */
  readonly members: Pick<Placement, 'proposers' | 'leaders' | 'acceptors' | 'learners'>;
  /** True while proposers may send directly to the acceptors. */
  readonly isOpen: boolean;
  /**
   * Returns the round trip in ms between two nodes, or Infinity if it is unknown. The first call starts the measurements, which then repeat
   * each second. They cover the links from the leader, the members with a proposer and the writing clients to the acceptors.
   */
  roundTripMs(one: string, other: string): number;
  /** Returns the time at which a classic or a fast quorum is complete, if each acceptor's vote arrives after `arrivalMs`. */
  quorumMs(quorum: 'classic' | 'fast', arrivalMs: (acceptor: string) => number): number;
  /** Publishes the estimated mean latency of a write on each path in the group's status. */
  reportEstimate(estimate: PathLatencies | undefined): void;
  /** @internal True if only a node with a replica can propose directly. */
  readonly needsDrafts: boolean;
  /** @internal True if a result waits until a majority of the replicas has computed it. */
  readonly isConfirming: boolean;
}

/** The latency of a write in ms, through the leader and on the fast path. */
export interface PathLatencies {
  readonly classicMs: number;
  readonly fastMs: number;
}

/** The `FastModeContext` of a leader role. It outlives the ballots, and describes the latest. */
export class LeaderFastModeContext implements FastModeContext {
  term: Pick<CoordinatorContext, 'placement' | 'usesDrafts'>;
  readonly #gauges: LeaderGauges;

  constructor(
    private readonly context: ActorContext,
    placement: Placement,
    private readonly roundTrips: RoundTripTable,
  ) {
    this.term = { placement };
    this.#gauges = context.gauges;
  }

  get node(): string {
    return this.context.self.node;
  }
  get members(): FastModeContext['members'] {
    const { proposers, leaders, acceptors, learners } = this.term.placement;
    return { proposers, leaders, acceptors, learners };
  }
  get isOpen(): boolean {
    return this.#gauges.fast === true;
  }
  get needsDrafts(): boolean {
    return this.term.usesDrafts?.() ?? false;
  }
  get isConfirming(): boolean {
    return this.context.shared?.(ReplicaProbes).isConfirming.get(this.context.address('learner'))?.() ?? false;
  }

  readonly roundTripMs = (one: string, other: string): number => this.roundTrips.between(one, other) ?? Number.POSITIVE_INFINITY;

  readonly quorumMs: FastModeContext['quorumMs'] = (kind, arrivalMs) => {
    const { acceptors } = this.term.placement;
    const quorum: Pick<FastQuorumSystem, 'isPhase2'> & Partial<FastQuorumSystem> = this.term.placement.quorum;
    const arrived = new Set<string>();
    for (const { node, ms } of acceptors.map((node) => ({ node, ms: arrivalMs(node) })).sort((one, other) => one.ms - other.ms || 0)) {
      arrived.add(node);
      if (kind === 'fast' ? quorum.isFast?.(arrived) : quorum.isPhase2(arrived)) return ms;
    }
    return Number.POSITIVE_INFINITY;
  };

  readonly reportEstimate = (estimate: PathLatencies | undefined): void => {
    const isKnown = estimate !== undefined && Number.isFinite(estimate.classicMs + estimate.fastMs);
    const rounded = (ms: number): number => Number(ms.toFixed(ms < 10 ? 1 : 0));
    const known = this.#gauges['synod:fastEstimate'];
    const next = isKnown ? { classicMs: rounded(estimate.classicMs), fastMs: rounded(estimate.fastMs) } : undefined;
    if (next?.classicMs !== known?.classicMs || next?.fastMs !== known?.fastMs) this.#gauges['synod:fastEstimate'] = next;
  };
}
