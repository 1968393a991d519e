import type { Address } from '../../../../actor/address.js';
import type { ReplicaPermissions } from '../../../../replication/health/replica-permissions.js';
import type { ReplicaRestoring } from '../../../../replication/replica.js';
import { emitEvent } from '../../../../status/events.js';
import type { ConsensusEvent } from '../../../trace-events.js';
import { Kind } from '../../messages/kinds.js';
import type { SnapshotFragment, SnapshotOffer } from '../../messages.js';
import type { ApplyLoop } from '../apply-loop.js';
import type { WriteConfirmer } from '../confirmation/write-confirmer.js';
import type { ManualRepair } from '../divergence/manual-repair.js';
import type { HealthContext } from '../health/health-context.js';
import type { ReplicaRepair } from '../health/replica-repair.js';
import type { StateSaver } from '../health/state-saver.js';
import type { LearnerHooks } from '../learner-hooks.js';
import type { ProgressReporter } from '../progress-reporter.js';
import type { ReplayCheck } from '../replay/replay-check.js';
import type { SnapshotWriter } from '../snapshots/snapshot-writer.js';
import type { CatchUpClient } from './catch-up-client.js';
import type { SnapshotAdmission } from './snapshot-admission.js';

interface SnapshotInstallerParts {
  readonly replay: Pick<ReplayCheck, 'discardFrom'>;
  readonly catchUp: Pick<
    CatchUpClient,
    'abandonSnapshot' | 'continueFromDonor' | 'fetcher' | 'learnCommit' | 'onSnapshotOffer' | 'onStateSaved' | 'requestSoon'
  >;
  readonly reports: Pick<ProgressReporter, 'repaired' | 'resumeAcceptor'>;
  readonly snapshots: Pick<SnapshotWriter, 'next'>;
  readonly applyLoop: Pick<ApplyLoop, 'installed'>;
  readonly saver: Pick<StateSaver, 'beforeInstall' | 'prepare'>;
  readonly repair: Pick<ReplicaRepair, 'accepts' | 'checkDamage' | 'installed' | 'peerReached'>;
  readonly confirmer: Pick<WriteConfirmer, 'voter'>;
  readonly admission: Pick<SnapshotAdmission, 'admitsOffer' | 'installed' | 'receive'>;
  readonly manualRepair: Pick<ManualRepair, 'afterInstall' | 'onSnapshotRefused'>;
  readonly hooks: Pick<LearnerHooks, 'afterInstall' | 'proceed'>;
  readonly permissions: Pick<ReplicaPermissions, 'holds' | 'may'>;
}

/** Replaces a learner's state with another learner's snapshot, to catch up or to repair it. */
export class SnapshotInstaller {
  constructor(
    private readonly healthContext: HealthContext,
    private readonly parts: SnapshotInstallerParts,
  ) {}

  /** Continues a transfer that a restart has interrupted. */
  resume(): void {
    const { context } = this.healthContext;
    const { catchUp, confirmer, repair, permissions } = this.parts;
    const fetched = catchUp.fetcher.resume();
    if (fetched === undefined) return;
    if (repair.accepts(fetched.next) && confirmer.voter.accepts(fetched.state.chain, fetched.next) && permissions.may('replace'))
      this.#install(fetched.state, context.address('learner', fetched.donor));
    else catchUp.abandonSnapshot();
  }

  onSnapshotOffer({ next }: SnapshotOffer, peer: Address): void {
    const { replica } = this.healthContext;
    const { catchUp, repair, saver, permissions } = this.parts;
    const { health } = replica;
    if (!this.parts.admission.admitsOffer(next, peer)) return;
    repair.peerReached(next, peer);
    // A repair selects its own donor.
    if (health.needsSnapshot || !permissions.may('replace', 'unsaved')) return;
    catchUp.onSnapshotOffer(next, peer, health.current.split.isOpen, () => saver.prepare());
  }

  onSnapshotFragment(fragment: SnapshotFragment, peer: Address): void {
    const { replica } = this.healthContext;
    const { catchUp, repair, saver, permissions } = this.parts;
    const { health } = replica;
    repair.checkDamage();
    if (!permissions.may('replace', 'unsaved')) return;
    const state = this.parts.admission.receive(fragment, peer);
    if (state === undefined) return;
    const { voter } = this.parts.confirmer;
    if (!voter.accepts(state.chain, fragment.next)) {
      voter.copied.onRefused();
      this.parts.manualRepair.onSnapshotRefused();
      return catchUp.abandonSnapshot();
    }
    // The state may have advanced, or have come into dispute, during the transfer.
    const mayReplace = (): boolean => {
      if (permissions.holds('unsaved')) saver.prepare();
      return permissions.may('replace');
    };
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
    const { context, effects, replica } = this.healthContext;
    const { applyLoop, replay, catchUp, repair, reports, saver, snapshots } = this.parts;
    saver.beforeInstall();
    state.finish();
    context.memory?.stateReplaced?.();
    const { next, health } = replica;
    applyLoop.installed();
    // The stored digests of the slots after the snapshot may stem from a different history, which a replay would not match.
    replay.discardFrom(next);
    catchUp.learnCommit(next);
    this.parts.manualRepair.afterInstall(donor.node);
    this.parts.hooks.afterInstall();
    if (health.needsSnapshot) {
      repair.installed(donor.node);
      reports.repaired(snapshots.next);
    } else health.report({ kind: 'installed' });
    // Such a copy would otherwise never regain its vote.
    if (!replica.digestLog.canCompareCopies) health.report({ kind: 'agreed', isUnanimous: true });
    this.parts.admission.installed();
    emitEvent(effects, { event: 'snapshot installed', from: donor.node, next });
    if (context.tracing) effects.trace({ event: 'install', next, state: replica.metadata } satisfies ConsensusEvent);
    // Opening an on-disk state is slow, so in that case yield to the event loop before executing further entries.
    if (replica.bytesOnDisk === undefined) this.parts.hooks.proceed();
    else effects.startTimer('busy', 0, { kind: Kind.continueExecution });
    reports.resumeAcceptor();
    catchUp.continueFromDonor(donor);
  }
}
