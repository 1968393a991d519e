import { type ChecksumAt, checksumIn } from '../../../../replication/divergence/checksum-chain.js';
import type { ConfirmationReport, DisputeEvidence } from '../../messages/confirmation.js';
import { lastHeartbeatOf } from '../../shared/peer-liveness.js';
import type { HealthContext } from '../health/health-context.js';

/** Time in ms without a heartbeat or report after which a node counts as down. */
const DOWN_AFTER_MS = 1000;
/** Max number of a peer's votes that wait for this replica to reach their position. */
const MAX_PENDING_VOTES = 256;

/** Another node's last report, and how its votes compare with this replica's checksums. */
export class Peer {
  /** The highest position at which it has voted for this replica's checksum, in this replica's round. */
  agreedEnd = 0;
  /** The lowest position after that at which it has voted for another checksum, or 0. */
  differsAt = 0;
  /** The votes that have not been compared yet. */
  pendingVotes: ChecksumAt[] = [];
  /** Its oldest report of a confirmed position that has not been compared yet. A replica that lags would never reach the newest. */
  pendingClaim: ConfirmationReport | undefined;
  evidence: DisputeEvidence | undefined;
  /** It gets a report after each slot until this time. */
  subscribedUntil = Number.NEGATIVE_INFINITY;
  heardAt = 0;

  constructor(
    readonly node: string,
    public report: ConfirmationReport,
  ) {}

  /** The position of its last vote. */
  get votedEnd(): number {
    return this.report.votes.at(-1)?.next ?? 0;
  }
}

/** Keeps the reports of the other replicas and of the witnesses, and compares them with this replica's checksums. */
export class PeerReports {
  readonly #peers = new Map<string, Peer>();
  readonly #startedAt: number;
  /** True if a replica has run with `confirm: false`. It claims nothing, and sends its votes only on request. */
  hasPassive = false;

  constructor(private readonly healthContext: HealthContext) {
    this.#startedAt = healthContext.context.now();
  }

  get(node: string): Peer | undefined {
    return this.#peers.get(node);
  }

  get all(): Iterable<Peer> {
    return this.#peers.values();
  }

  get isEmpty(): boolean {
    return this.#peers.size === 0;
  }

  isDown(node: string): boolean {
    const { context, self } = this.healthContext;
    const heardAt = Math.max(lastHeartbeatOf(context, node)?.at ?? this.#startedAt, this.#peers.get(node)?.heardAt ?? this.#startedAt);
    return node !== self && heardAt < context.now() - DOWN_AFTER_MS;
  }

  /** Returns true if `node` has voted for other writes than this replica's unconfirmed ones. */
  differs(node: string): boolean {
    return (this.#peers.get(node)?.differsAt ?? 0) > this.healthContext.replica.chain.confirmed.next;
  }

  add(node: string, report: ConfirmationReport): Peer {
    let peer = this.#peers.get(node);
    if (peer === undefined) this.#peers.set(node, (peer = new Peer(node, report)));
    peer.report = report;
    this.hasPassive ||= report.standing === 'passive';
    peer.heardAt = this.healthContext.context.now();
    peer.evidence = report.evidence ?? peer.evidence;
    this.#queue(peer);
    return peer;
  }

  #queue(peer: Peer): void {
    const { report, pendingVotes } = peer;
    if (report.round > (peer.pendingClaim?.round ?? -1)) peer.pendingClaim = report;
    if (report.round !== this.healthContext.replica.chain.round) return;
    // The oldest votes stay, so that a replica that lags can compare some.
    if (pendingVotes.length >= MAX_PENDING_VOTES) pendingVotes.length = MAX_PENDING_VOTES / 2;
    pendingVotes.push(...report.votes.slice(-MAX_PENDING_VOTES));
  }

  /** Compares the votes whose position this replica has reached. Returns a peer that has just been found to differ, if any. */
  compareVotes(): Peer | undefined {
    const { chain, next } = this.healthContext.replica;
    let found: Peer | undefined;
    for (const peer of this.#peers.values()) {
      const { pendingVotes } = peer;
      let kept = 0;
      for (const vote of pendingVotes) {
        if (vote.next > next) pendingVotes[kept++] = vote;
        else if (vote.next <= chain.confirmed.next) continue;
        else if (checksumIn(chain, vote.next) === vote.checksum) {
          peer.agreedEnd = Math.max(peer.agreedEnd, vote.next);
          if (vote.next >= peer.differsAt) peer.differsAt = 0;
        } else if (vote.next > peer.agreedEnd && (!this.differs(peer.node) || vote.next < peer.differsAt)) {
          peer.differsAt = vote.next;
          found = peer;
        }
      }
      pendingVotes.length = kept;
    }
    return found;
  }

  /** Compares the last reports again, because this replica has another state or round. */
  restart(): void {
    for (const peer of this.#peers.values()) {
      Object.assign(peer, { agreedEnd: 0, differsAt: 0, pendingVotes: [], pendingClaim: undefined });
      this.#queue(peer);
    }
  }

  /** Forgets the nodes that are down and fail the test, such as former members. */
  retain(isKept: (node: string) => boolean): void {
    for (const node of this.#peers.keys()) if (!isKept(node) && this.isDown(node)) this.#peers.delete(node);
  }
}
