import type { Address } from '../../../../actor/address.js';
import type { DigestMismatch, StateDigest } from '../../messages.js';
import type { HealthContext } from '../health/health-context.js';
import type { ReplicaRepair } from '../health/replica-repair.js';
import type { ReplicaRetentionPolicy } from '../replica-retention-policy.js';
import type { AuditSchedule } from './audit-schedule.js';
import type { DivergenceHandler } from './divergence-handler.js';
import type { StateHasher } from './state-hasher.js';

interface StateAuditorParts {
  readonly retention: Pick<ReplicaRetentionPolicy, 'isDormant'>;
  readonly repair: Pick<ReplicaRepair, 'checkDamage'>;
  readonly hasher: Pick<StateHasher, 'isBusy'>;
  readonly audits: Pick<AuditSchedule, 'isActive' | 'onTimer' | 'restart' | 'watchCopy'>;
  readonly divergence: Pick<DivergenceHandler, 'compare' | 'conclude' | 'onHash' | 'reset'>;
  /** Returns true while the operator makes the others copy this replica's state. */
  isChosen(): boolean;
}

/** Decides when the learners compare their states: after their digests have differed, after a snapshot was installed, and periodically. */
export class StateAuditor {
  constructor(
    private readonly healthContext: HealthContext,
    private readonly parts: StateAuditorParts,
  ) {}

  /** Repeats the comparisons whose outcome was open when the node stopped. */
  start(): void {
    const { replica } = this.healthContext;
    const { audits } = this.parts;
    const { current } = replica.health;
    audits.restart();
    if (current.isCopy) audits.watchCopy();
    if (current.isCopy || current.split.isOpen) this.compareAgain();
  }

  compareAgain(): void {
    if (this.healthContext.replica.health.isServing && this.#canCompare) this.parts.divergence.compare();
  }

  /** Abandons the comparisons of the previous state, and compares the copy. Call after a snapshot was installed. */
  afterInstall(): void {
    this.cancel();
    if (this.healthContext.replica.digestLog.canCompareCopies) this.#compareCopy();
  }

  /** Call after a change of the members, since the state of a new member is often a copy, and only members are compared. */
  afterMembersChanged(): void {
    if (this.healthContext.replica.health.current.isCopy) this.#compareCopy();
  }

  #compareCopy(): void {
    this.parts.audits.watchCopy();
    if (this.#canCompare) this.parts.divergence.compare();
  }

  /** Abandons the comparisons, because the state is replaced. */
  cancel(): void {
    this.parts.divergence.reset();
  }

  /** Handles the local leader role's finding that the learners' digests differ. */
  onDigestMismatch(dispute: DigestMismatch): void {
    const { replica } = this.healthContext;
    const { repair, divergence } = this.parts;
    const { status, repairs } = replica.health.current;
    if (repair.checkDamage() || status.cause === 'tied' || dispute.to < repairs.next) return;
    if (dispute.finding === 'only results differ') return divergence.conclude('majority', dispute);
    if (dispute.finding !== 'recheck' && this.parts.isChosen()) return;
    divergence.compare(dispute);
  }

  onAuditTimer(): void {
    const { healthContext } = this;
    const { replica } = healthContext;
    const { retention, audits, divergence, hasher } = this.parts;
    audits.onTimer();
    if (hasher.isBusy || retention.isDormant) return;
    const { isServing, current } = replica.health;
    const isUseful = current.split.isOpen || current.isCopy || healthContext.peers.length > 0;
    if (isServing && isUseful && audits.isActive && this.#canCompare) divergence.compare();
  }

  onStateDigest(hash: StateDigest, { node }: Address): void {
    this.parts.divergence.onHash(hash, node);
  }

  get #canCompare(): boolean {
    const { membershipView, self } = this.healthContext;
    return membershipView.learners.includes(self);
  }
}
