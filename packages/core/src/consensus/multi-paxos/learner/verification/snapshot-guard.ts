import { availableMajority, isMajority } from '../../shared/learner-majority.js';
import type { HealthContext } from '../health/health-context.js';
import type { ChecksumLog } from './checksum-log.js';
import type { Peer, PeerChecksums } from './peer-checksums.js';

/** Keeps a catch-up by snapshot from erasing or outvoting acknowledged writes. (`RULES.md` §4.10, rule 6) */
export class SnapshotGuard {
  /** `ownLog` returns this replica's current checksums. */
  constructor(
    private readonly healthContext: HealthContext,
    private readonly peers: PeerChecksums,
    private readonly ownLog: () => ChecksumLog,
  ) {}

  /**
   * Returns false if `node` must not catch up from this replica's snapshot, because a majority may have acknowledged other writes. `next`
   * is the position in its request, which is beyond its last report if later reports were lost.
   */
  maySendTo(node: string, next: number): boolean {
    const { replica, membershipView } = this.healthContext;
    const requester = this.peers.compareWith(node);
    if (requester.standing === 'repairing') return true;
    if (replica.health.isVerified(replica.next) && Math.max(requester.recordedEnd, next) <= replica.next) return true;
    // A node that is down may have sided with the requester since its last report.
    const suspects = (requester.differsAt ?? 0) > this.ownLog().verifiedEnd ? this.peers.down : [];
    const mayDiffer = (peer: Peer) => suspects.includes(peer.node) || this.#mayHaveOtherWrites(peer, peer.node === node ? next : 0);
    const differing = this.peers.all.filter(mayDiffer).map((peer) => peer.node);
    if (!isMajority(differing.length, membershipView)) return true;
    if (differing.includes(node)) return false;
    const isMember = this.healthContext.peers.includes(node);
    const couldVerifyCopy =
      !isMember || membershipView.learners.length - differing.length >= availableMajority(membershipView, differing, []);
    return !couldVerifyCopy || !(this.peers.hasContradiction || this.#isUnverifiedCopy);
  }

  /**
   * Returns false if this replica has all writes that `peer` has recorded or has executed below `next`, or has verified others there, or
   * has waived verification there and knows of no difference. (rule 7)
   */
  #mayHaveOtherWrites({ node, standing, recordedEnd, agreedEnd, differsAt }: Peer, next: number): boolean {
    const log = this.ownLog();
    if (standing === undefined) return true;
    const waivedEnd = differsAt === undefined ? log.waivedEnd : 0;
    if (Math.max(recordedEnd, next) <= Math.max(agreedEnd, log.verifiedEnd, waivedEnd)) return false;
    // Slots without application code leave a gap in the history after a restart. An equal checksum after the gap covers the same writes.
    const [own] = log.changes(recordedEnd);
    return next > recordedEnd || own === undefined || own.checksum !== this.peers.reports.get(node)?.recorded?.checksum;
  }

  get #isUnverifiedCopy(): boolean {
    const log = this.ownLog();
    return log.at(log.verifiedEnd) === undefined && this.healthContext.replica.health.current.loadedEnd > log.verifiedEnd;
  }
}
