import type { Ballot } from '../../../ballot.js';
import { Kind } from '../../messages/kinds.js';
import type { LearnerState } from '../../messages.js';
import type { LeaderHooks } from '../leader.js';

/** Max time in ms that the leader waits for a successor to catch up. */
const TRANSFER_TIMEOUT_MS = 10_000;

/** Transfers leadership if the local learner is being repaired while commands wait, because the leader's learner answers them. */
export class LeadershipTransferForRepair {
  /** The ballot at which a transfer was requested. Prevents repeated requests. */
  #requestedAt: Ballot | undefined;

  constructor(private readonly hooks: Pick<LeaderHooks, 'leadingBallot' | 'transferLeadership'>) {}

  onLearnerState({ isRepairing, behind }: LearnerState): void {
    const ballot = this.hooks.leadingBallot();
    if (!isRepairing || behind === 0 || ballot === undefined || ballot === this.#requestedAt) return;
    this.#requestedAt = ballot;
    this.hooks.transferLeadership({ kind: Kind.transferLeadership, to: undefined, within: TRANSFER_TIMEOUT_MS, otherwise: 'stay' });
  }

  /** Allows another request. A running transfer continues. */
  onLocalReplicaRepaired(): void {
    this.#requestedAt = undefined;
  }
}
