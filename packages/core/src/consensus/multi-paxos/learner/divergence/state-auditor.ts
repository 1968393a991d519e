import type { Address } from '../../../../actor/address.js';
import type { DigestMismatch, StateDigest } from '../../messages.js';
import type { LearnerCore } from '../learner-core.js';

/** Decides when the learners compare their states: after their digests have differed, after a snapshot was installed, and periodically. */
export class StateAuditor {
  constructor(private readonly learner: LearnerCore) {}

  /** Repeats the comparisons whose outcome was open when the node stopped. */
  start(): void {
    const { replica, audits } = this.learner;
    const { current } = replica.health;
    audits.restart();
    if (current.isCopy) audits.watchCopy();
    if (current.isCopy || current.split.isOpen) this.compareAgain();
  }

  compareAgain(): void {
    if (this.learner.replica.health.isServing && this.#canCompare) this.learner.divergence.compare();
  }

  /** Abandons the comparisons of the previous state, and compares the copy. Call after a snapshot was installed. */
  afterInstall(): void {
    this.cancel();
    if (this.learner.replica.digestLog.canCompareCopies) this.#compareCopy();
  }

  /** Call after a change of the members, since the state of a new member is often a copy, and only members are compared. */
  afterMembersChanged(): void {
    if (this.learner.replica.health.current.isCopy) this.#compareCopy();
  }

  #compareCopy(): void {
    this.learner.audits.watchCopy();
    if (this.#canCompare) this.learner.divergence.compare();
  }

  /** Abandons the comparisons, because the state is replaced. */
  cancel(): void {
    this.learner.divergence.reset();
  }

  /** Handles the local leader role's finding that the learners' digests differ. */
  onDigestMismatch(dispute: DigestMismatch): void {
    const { replica, repair, divergence } = this.learner;
    const { status, repairs } = replica.health.current;
    if (repair.checkDamage() || status.cause === 'tied' || dispute.to < repairs.next) return;
    if (dispute.finding === 'only results differ') return divergence.conclude('majority', dispute);
    if (dispute.finding !== 'recheck' && this.learner.manualRepair.isChosen) return;
    divergence.compare(dispute);
  }

  onAuditTimer(): void {
    const { healthContext, replica, retention, audits, divergence, hasher } = this.learner;
    audits.onTimer();
    if (hasher.isBusy || retention.isDormant) return;
    const { isServing, current } = replica.health;
    const isUseful = current.split.isOpen || current.isCopy || healthContext.peers.length > 0;
    if (isServing && isUseful && audits.isActive && this.#canCompare) divergence.compare();
  }

  onStateDigest(hash: StateDigest, { node }: Address): void {
    this.learner.divergence.onHash(hash, node);
  }

  get #canCompare(): boolean {
    const { membershipView, self } = this.learner.healthContext;
    return membershipView.learners.includes(self);
  }
}
