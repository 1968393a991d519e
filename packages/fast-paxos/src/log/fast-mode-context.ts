import type { Placement } from '@synod/core/multi-paxos';

/** The state of the group, as given to a `FastMode`. Read it in the policy's methods, because the members and round trips change. */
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
