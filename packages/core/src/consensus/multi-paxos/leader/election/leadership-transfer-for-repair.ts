import type { ActorContext } from '../../../../actor/actor.js';
import type { Ballot } from '../../../ballot.js';
import { Kind } from '../../messages/kinds.js';
import type { LearnerState } from '../../messages.js';
import type { LeaderHooks } from '../leadership.js';

/** Max time in ms that the leader waits for a successor to catch up. */
const TRANSFER_TIMEOUT_MS = 10_000;
/** Min time in ms between two transfers during one repair. While all replicas are being repaired, leadership would circle without a pause. */
const REPEAT_AFTER_MS = 1000;

/** Transfers leadership if the local learner is being repaired while commands wait, because the leader's learner answers them. */
export class LeadershipTransferForRepair {
  /** The ballot at which a transfer was requested. Prevents repeated requests. */
  #requestedAt: Ballot | undefined;
  #pausedUntil = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly context: Pick<ActorContext, 'now'>,
    private readonly hooks: Pick<LeaderHooks, 'leadingBallot' | 'transferLeadership'>,
  ) {}

  onLearnerState({ isRepairing, behind }: LearnerState): void {
    const ballot = this.hooks.leadingBallot();
    if (!isRepairing || behind === 0 || ballot === undefined || ballot === this.#requestedAt) return;
    const now = this.context.now();
    if (now < this.#pausedUntil) return;
    this.#pausedUntil = now + REPEAT_AFTER_MS;
    this.#requestedAt = ballot;
    this.hooks.transferLeadership({ kind: Kind.transferLeadership, to: undefined, within: TRANSFER_TIMEOUT_MS, otherwise: 'stay' });
  }

  /** Allows another request. A running transfer continues. */
  onLocalReplicaRepaired(): void {
    this.#requestedAt = undefined;
    this.#pausedUntil = Number.NEGATIVE_INFINITY;
  }
}
