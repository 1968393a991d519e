import type { Address } from '../../../../actor/address.js';
import type { CatchUpRequest, SnapshotRequest, SnapshotWindow } from '../../messages.js';
import type { LearnerCore } from '../learner-core.js';

/** Passes the peers' requests for entries and snapshots to the `CatchUpServer`, unless this replica's state must not be copied. */
export class CatchUpRequestHandler {
  constructor(private readonly learner: LearnerCore) {}

  onCatchUpRequest(request: CatchUpRequest, sender: Address): void {
    const { replica, catchUpServer } = this.learner;
    if (replica.health.isTrusted || !replica.health.needsSnapshot) catchUpServer.catchUp(request, sender);
  }

  onSnapshotRequest(request: SnapshotRequest, sender: Address): void {
    if (this.learner.confirmer.forbidsCopy) return;
    // Serve no snapshot of a state that may be wrong. The check is needed here because a learner under repair requests a snapshot without
    // waiting for an offer.
    // Spec rule "copy: the donor's state is trusted"
    const isSuspect = this.learner.repair.checkDamage() || !this.learner.replica.health.isTrusted;
    if (!isSuspect) this.learner.catchUpServer.send(request, sender);
  }

  onSnapshotWindow(window: SnapshotWindow, sender: Address): void {
    this.learner.catchUpServer.updateSendWindow(window, sender);
  }
}
