import type { ActorContext } from '@synod/core/consensus';
import { type LeaderGauges, ReplicaProbes } from '@synod/core/internal';
import type { Placement } from '@synod/core/multi-paxos';
import type { FastQuorumSystem } from '../quorums.js';
import type { FastModeContext, PathLatencies } from './fast-mode-context.js';
import type { RoundTripTable } from './round-trip-table.js';
import type { CoordinatorContext } from './strategies.js';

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
