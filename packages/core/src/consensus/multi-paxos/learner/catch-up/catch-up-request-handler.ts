import type { Address } from '../../../../actor/address.js';
import { impliesCapability } from '../../../../replication/peer-capabilities.js';
import { Kind } from '../../messages/kinds.js';
import type { CatchUpRequest, ComparisonStateRequest, SnapshotRequest, SnapshotWindow } from '../../messages.js';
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
    // waiting for an offer. Older formats also compare states through this request.
    const { health, repair, format } = this.learner.replica;
    // Spec rule "copy: the donor's state is trusted"
    const isSuspect =
      this.learner.repair.checkDamage() || (!health.isTrusted && (repair !== undefined || impliesCapability(format, 'stateComparison')));
    if (!isSuspect) this.learner.catchUpServer.send(request, sender);
  }

  onSnapshotWindow(window: SnapshotWindow, sender: Address): void {
    this.learner.catchUpServer.updateSendWindow(window, sender);
  }

  /**
   * A learner of 0.13 that runs SQLite's named writes withholds its results until its peers report their checksums. It stops waiting for
   * that once a peer has refused transfer 0, which never exists. Below log format 10, it sends this window itself.
   */
  onChecksumRequest(sender: Address): void {
    this.onSnapshotWindow({ kind: Kind.snapshotWindow, transfer: 0, from: 1, end: 0 }, sender);
  }

  onComparisonStateRequest(request: ComparisonStateRequest, sender: Address): void {
    const { replica, catchUpServer, repair } = this.learner;
    if (!repair.checkDamage()) catchUpServer.send(request, sender, () => replica.snapshotOfLiveState());
  }
}
