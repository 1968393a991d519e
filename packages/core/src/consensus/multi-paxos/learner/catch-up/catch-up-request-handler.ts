import type { Address } from '../../../../actor/address.js';
import { impliesCapability } from '../../../../replication/peer-capabilities.js';
import type { Replica } from '../../../../replication/replica.js';
import type { CatchUpRequest, ComparisonStateRequest, SnapshotRequest, SnapshotWindow } from '../../messages.js';
import type { ApplyLoop } from '../apply-loop.js';
import type { ReplicaRepair } from '../health/replica-repair.js';
import type { ProgressReporter } from '../progress-reporter.js';
import type { CatchUpServer } from './catch-up-server.js';

/** The learner's components that the admission of catch-up requests uses. */
interface AdmissionDependencies {
  readonly replica: Replica;
  readonly applyLoop: ApplyLoop;
  readonly catchUpServer: CatchUpServer;
  readonly repair: ReplicaRepair;
  readonly reports: ProgressReporter;
  readonly confirmer: { readonly forbidsCopy: boolean };
  readonly divergence: { wouldBreakTie(node: string): boolean };
}

/** Lets write verification refuse to serve a snapshot. */
export interface SnapshotVeto {
  /** Returns false if `node`, which has executed the slots below `next`, must not catch up from this replica's snapshot. */
  maySendSnapshotTo(node: string, next?: number): boolean;
  /** Returns true if the window belongs to no snapshot transfer, and has been handled. */
  interceptWindow(window: SnapshotWindow, sender: Address): boolean;
}

/** Passes the peers' requests for entries and snapshots to the `CatchUpServer`, unless this replica's state must not be copied. */
export class CatchUpRequestHandler {
  constructor(
    private readonly learner: AdmissionDependencies,
    private readonly veto: SnapshotVeto,
  ) {}

  onCatchUpRequest(request: CatchUpRequest, sender: Address): void {
    const { replica, applyLoop, catchUpServer, reports } = this.learner;
    const needsSnapshot = request.next < applyLoop.tail.firstRetained;
    if (needsSnapshot && !this.veto.maySendSnapshotTo(sender.node, request.next)) reports.snapshotRefused(sender.node, request.next);
    else if (replica.health.isTrusted || !replica.health.needsSnapshot) catchUpServer.catchUp(request, sender);
  }

  onSnapshotRequest(request: SnapshotRequest, sender: Address): void {
    if (!this.veto.maySendSnapshotTo(sender.node) || this.learner.divergence.wouldBreakTie(sender.node)) return;
    if (this.learner.confirmer.forbidsCopy) return;
    // Serve no snapshot of a state that may be wrong. The check is needed here because a learner under repair requests a snapshot without
    // waiting for an offer. Older formats also compare states through this request.
    const { health, repair, format } = this.learner.replica;
    // Spec rule "copy: the donor's state is trusted"
    const isSuspect =
      this.learner.repair.checkDamage() || (!health.isTrusted && (repair !== undefined || impliesCapability(format, 'stateComparison')));
    if (!isSuspect) this.learner.catchUpServer.send(request, sender);
  }

  /** Handles the flow-control window of a learner that is fetching this one's snapshot. */
  onSnapshotWindow(window: SnapshotWindow, sender: Address): void {
    if (!this.veto.interceptWindow(window, sender)) this.learner.catchUpServer.updateSendWindow(window, sender);
  }

  onComparisonStateRequest(request: ComparisonStateRequest, sender: Address): void {
    const { replica, catchUpServer, repair } = this.learner;
    if (!repair.checkDamage()) catchUpServer.send(request, sender, () => replica.snapshotOfLiveState());
  }
}
