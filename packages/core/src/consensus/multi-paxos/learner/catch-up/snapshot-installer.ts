import type { Address } from '../../../../actor/address.js';
import type { ReplicaRestoring } from '../../../../replication/replica.js';
import { emitEvent } from '../../../../status/events.js';
import type { ConsensusEvent } from '../../../trace-events.js';
import { Kind } from '../../messages/kinds.js';
import type { SnapshotFragment, SnapshotOffer } from '../../messages.js';
import type { LearnerCore } from '../learner-core.js';
import type { SnapshotAdmission } from './snapshot-admission.js';

/** Replaces a learner's state with another learner's snapshot, to catch up or to repair it. */
export class SnapshotInstaller {
  constructor(
    private readonly learner: LearnerCore,
    private readonly admission: SnapshotAdmission,
  ) {}

  /** Continues a transfer that a restart has interrupted. */
  resume(): void {
    const { context, catchUp, confirmer, repair, saver } = this.learner;
    const fetched = catchUp.fetcher.resume();
    if (fetched === undefined) return;
    if (repair.accepts(fetched.next) && confirmer.voter.accepts(fetched.state.chain, fetched.next) && !saver.isPending)
      this.#install(fetched.state, context.address('learner', fetched.donor));
    else catchUp.abandonSnapshot();
  }

  onSnapshotOffer({ next }: SnapshotOffer, peer: Address): void {
    const { replica, catchUp, repair, saver, finalSnapshot } = this.learner;
    const { health } = replica;
    if (!this.admission.admitsOffer(next, peer)) return;
    repair.peerReached(next, peer);
    if (!health.isTrusted || health.needsSnapshot || finalSnapshot.isFrozen) return;
    catchUp.onSnapshotOffer(next, peer, health.current.split.isOpen, () => saver.prepare());
  }

  onSnapshotFragment(fragment: SnapshotFragment, peer: Address): void {
    const { replica, catchUp, repair, saver, finalSnapshot } = this.learner;
    const { health } = replica;
    repair.checkDamage();
    if (!(health.isTrusted || health.needsSnapshot) || finalSnapshot.isFrozen) return;
    const state = this.admission.receive(fragment, peer);
    if (state === undefined) return;
    const { voter } = this.learner.confirmer;
    if (!voter.accepts(state.chain, fragment.next)) {
      voter.copied.onRefused();
      this.learner.manualRepair.onSnapshotRefused();
      return catchUp.abandonSnapshot();
    }
    // The state may have advanced, or have come into dispute, during the transfer.
    const mayReplace = (): boolean => !saver.isPending || saver.prepare();
    if (health.needsSnapshot) return repair.accepts(fragment.next) && mayReplace() ? this.#install(state, peer) : catchUp.abandonSnapshot();
    // Install the snapshot only if it is ahead of this replica, or level with a damaged one, so that the state never moves backwards.
    // Spec rule "install: it is not behind what was executed"
    if (fragment.next > replica.next && mayReplace()) return this.#install(state, peer);
    if (fragment.next === replica.next && replica.defect !== undefined && mayReplace()) return this.#install(state, peer);
    // The learner must save its state first, or has reached the snapshot's slot by other means. It may still lag, so keep catching up.
    catchUp.onStateSaved();
    catchUp.requestSoon();
  }

  #install(state: ReplicaRestoring, donor: Address): void {
    const { context, effects, replica, applyLoop, replay, catchUp, repair, reports, saver, snapshots } = this.learner;
    saver.beforeInstall();
    state.finish();
    context.memory?.stateReplaced?.();
    const { next, health } = replica;
    applyLoop.installed();
    // The stored digests of the slots after the snapshot may stem from a different history, which a replay would not match.
    replay.discardFrom(next);
    catchUp.learnCommit(next);
    this.learner.manualRepair.afterInstall(donor.node);
    this.learner.hooks.afterInstall();
    if (health.needsSnapshot) {
      repair.installed(donor.node);
      reports.repaired(snapshots.next);
    } else health.report({ kind: 'installed' });
    // Such a copy would otherwise never regain its vote.
    if (!replica.digestLog.canCompareCopies) health.report({ kind: 'agreed', isUnanimous: true });
    this.admission.installed();
    emitEvent(effects, { event: 'snapshot installed', from: donor.node, next });
    if (context.tracing) effects.trace({ event: 'install', next, state: replica.metadata } satisfies ConsensusEvent);
    // Opening an on-disk state is slow, so in that case yield to the event loop before executing further entries.
    if (replica.bytesOnDisk === undefined) this.learner.hooks.proceed();
    else effects.startTimer('busy', 0, { kind: Kind.continueExecution });
    reports.resumeAcceptor();
    catchUp.continueFromDonor(donor);
  }
}
