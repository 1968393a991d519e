import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import { type Entry, sizeOfEntry } from '../../../../replication/log/entry.js';
import type { Replica, ReplicaRestoring } from '../../../../replication/replica.js';
import { emitEvent } from '../../../../status/events.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage, SnapshotFragment, SnapshotSizeOrGone } from '../../messages.js';
import { LossDetector, transferAllowanceMs } from '../../shared/loss-detector.js';
import type { MembershipView } from '../../shared/membership-view.js';
import { MESSAGE_CHUNK_BYTES } from '../../shared/message-size-limits.js';
import { withoutDownNodes } from '../../shared/peer-liveness.js';
import { EtaEstimator } from './eta-estimator.js';
import { LagDetector } from './lag-detector.js';
import { SnapshotFetcher } from './snapshot-fetcher.js';
import { MAX_SHARED_LINK_FACTOR } from './snapshot-transfer.js';

/** The number of retry intervals for which a learner that prefers entries keeps asking for entries after a snapshot offer. */
const OFFER_DELAY_RETRIES = 4;

/** The donor of an installed snapshot, which retains the following entries until this learner has caught up. */
interface Donor {
  readonly address: Address;
  /** When the last fragment or catch-up response arrived. */
  advancedAt: number;
  /** The first of the leader's entries that did not fit in the buffer. Further ones are of no use until the replica has reached it. */
  overflowSlot: number;
}

/**
 * Catch-up for a lagging learner. Requests the missing entries from the other learners and then the acceptors, one at a time. A learner
 * that no longer has the entries offers a snapshot instead, which `SnapshotFetcher` transfers. (`RULES.md` §4.2)
 */
export class CatchUpClient {
  #peerRotation = 0;
  #commit: number;
  /** The latest commit index that only a client has reported, and the time until which the peers are asked for it. */
  #unproven = { commit: 0, until: 0 };
  /** True while the catch-up timer is running; the missing entries may still be in flight. */
  #isTimerRunning = false;
  /**
   * The replica's next slot when the catch-up timer was last started or a peer was last asked. Shows whether the learner has advanced
   * since.
   */
  #nextAtLastCheck: number;
  /** The peer that last sent entries or a snapshot. It has the subsequent entries, which other peers may have truncated. */
  #source: Address | undefined;
  #donor: Donor | undefined;
  /** The value of `isCopying` that the leaders were last sent, or are about to be. */
  #reportsCopying = false;
  /** The first snapshot offer since the replica reached the slot `next`. */
  #firstOffer: { readonly next: number; readonly at: number } | undefined;
  /** True while this learner needs a snapshot, and other groups use up the link. */
  #awaitsLink = false;
  /** The error message describing how this node's on-disk state was lost, if it was. */
  #lostStateMessage: string | undefined;
  /** The unanswered request for the entries from slot `next` on. */
  #request:
    | { readonly next: number; readonly node: string; readonly firstSentAt: number; readonly sentAt: number; readonly sends: number }
    | undefined;
  /** The size of the last response in this catch-up, which is the estimate for the next. */
  #responseBytes = 0;
  /** The number of responses in this catch-up that brought nothing new. Each shows that a request was resent too early. */
  #duplicates = 0;
  /** The number of large responses that were the first of a series, or took longer than a retry interval, which no round trip does. */
  #countedResponses = 0;
  /** The commit index that came with the leader's last entries, and their arrival time. A voter tracks them only in a catch-up. */
  #leaderStream = { commit: 0, at: Number.NEGATIVE_INFINITY };
  readonly #lossDetector = new LossDetector();
  readonly fetcher: SnapshotFetcher;
  readonly #lagDetector = new LagDetector();
  readonly #etaEstimator = new EtaEstimator();

  /** `retryMs` is the time in ms before a request is retried. `snapshotBytes` is the snapshot interval in bytes of log. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly membershipView: Pick<MembershipView, 'catchUpSources'>,
    private readonly retryMs: number,
    private readonly replica: Pick<Replica, 'next' | 'restoring'> & Partial<Pick<Replica, 'scratchSpace'>>,
    /**
     * Returns the first slot whose entry is not available locally. Earlier entries may be present but unexecuted, waiting for a later log
     * entry.
     */
    private readonly missing: () => number = () => replica.next,
    snapshotBytes = 0,
    /** The learner's other auxiliary storage records, which must be kept when the fetched snapshot fragments are deleted. */
    retained?: Iterable<Uint8Array>,
    private readonly retention: { readonly isDormant: boolean } = { isDormant: false },
  ) {
    this.fetcher = new SnapshotFetcher(context, effects, replica, retryMs, snapshotBytes, (ms) => this.#armTimer(ms), retained);
    this.#commit = replica.next;
    this.#nextAtLastCheck = replica.next;
  }

  /** The target of the catch-up: the highest known commit index, unless the learner is dormant. */
  get commit(): number {
    return this.#commit > this.replica.next && this.retention.isDormant ? this.replica.next : this.#commit;
  }

  /** Records that all slots below `commit` are chosen. */
  learnCommit(commit: number): void {
    this.#commit = Math.max(this.#commit, commit);
    this.#updateLag();
  }

  /** Asks the peers for the slots below `commit` for one retry interval. The learner counts as behind only if one of them confirms that. */
  verifyCommit(commit: number): void {
    this.#unproven = { commit, until: this.context.now() + this.retryMs };
    if (!this.#isTimerRunning) this.#armTimer(this.retryMs / 6);
  }

  #requestUnproven(): void {
    const { commit, until } = this.#unproven;
    if (commit <= this.replica.next || this.context.now() >= until) return;
    if (this.replica.next === this.#nextAtLastCheck) this.requestFromNextPeer();
    this.#armTimer(this.retryMs / 6);
  }

  /** Like `learnCommit`, for entries that are about to be executed. A learner that keeps up measures its lag only in `executed`. */
  beforeExecution(commit: number): void {
    this.#commit = Math.max(this.#commit, commit);
    if (!this.#lagDetector.isLevel) this.#updateLag();
  }

  /** Updates the lag detector, so that it knows when the learner caught up. Call after executing entries. */
  executed(): void {
    if (this.#reportsCopying) this.#reportCopying();
    if (this.#lagDetector.isLevel && this.replica.next >= this.#commit) return;
    this.#lagDetector.update(this.#commit, this.replica.next, this.context.now());
  }

  lostState(how: string): void {
    this.#lostStateMessage = how;
  }

  get behind(): number {
    return Math.max(0, this.commit - this.replica.next);
  }

  /** Total number of snapshot fragments received, across all transfers. */
  get fetchedFragments(): number {
    return this.fetcher.fetched;
  }

  /** A count that grows with each snapshot fragment, when large responses begin, and while the bandwidth limits them. */
  get transferProgress(): number {
    return this.fetchedFragments + this.#countedResponses;
  }

  get hasLargeResponses(): boolean {
    return this.#transferMs(1) > 0;
  }

  /** Human-readable description of what this learner must still fetch to catch up; undefined if it is keeping up. */
  get status(): string | undefined {
    this.#updateLag();
    if (this.fetcher.isActive) return this.fetcher.status;
    if (this.#lostStateMessage !== undefined && this.replica.next === 0)
      return `${this.#lostStateMessage}, and no other node has offered the state yet. If none has it, put it back and restart that node, or restore a backup`;
    if (!this.#lagDetector.isBehind(this.context.now())) return undefined;
    if (!this.#lagDetector.isLagging) return 'it has just reached the known end of the log, and must keep up for a moment';
    const time = this.#etaEstimator.estimate(this.behind, this.context.now());
    return `it must still execute at least ${this.behind} ${this.behind === 1 ? 'slot' : 'slots'} of the log${time ? `, which takes ${time}` : ''}`;
  }

  /** True if `status` reports only that this learner executes its entries too slowly. */
  get hasBacklog(): boolean {
    this.#updateLag();
    return !this.isFetching && this.#lagDetector.hasBacklog(this.context.now());
  }

  #updateLag(): void {
    const now = this.context.now();
    this.#lagDetector.update(this.#commit, this.replica.next, now);
    if (this.#lagDetector.isLagging && !this.fetcher.isActive) this.#etaEstimator.sample(this.behind, now);
    else this.#etaEstimator.reset();
  }

  /** Schedules a catch-up request after a short delay, since the missing entries usually arrive without one. */
  requestSoon(): void {
    if (this.#isTimerRunning || this.behind === 0) return;
    this.#armTimer(this.retryMs / 6);
  }

  /** Requests the missing entries from `node` without that delay, unless a catch-up is running. */
  requestNow(node: string): void {
    if (this.missing() >= this.commit || this.#request !== undefined || this.#awaitsLink || this.fetcher.isActive) return;
    const isSource = node !== this.context.self.node && this.membershipView.catchUpSources.learners.includes(node);
    if (isSource && !this.isInTransit) this.requestEntries(this.context.address('learner', node));
  }

  /** Records a peer's response. Call before its entries are executed. */
  onResponse(first: number, entries: readonly Entry[], node: string): void {
    const request = this.#request;
    if (this.#donor !== undefined) this.#donor.advancedAt = this.context.now();
    const isFirst = !this.hasLargeResponses;
    if (entries.length > 0) this.#responseBytes = entries.reduce((sum, entry) => sum + sizeOfEntry(entry), 0);
    // Any other response answers an earlier request, and so was ahead on the link.
    const sentAt = request?.node === node && request.next === first ? request.firstSentAt : Number.NEGATIVE_INFINITY;
    if (entries.length > 0)
      this.fetcher.link.onResponse(node, this.context.self.group, { bytes: this.#responseBytes, sentAt }, this.context.now());
    const isSlow = request !== undefined && this.context.now() - request.firstSentAt > this.retryMs;
    if (entries.length > 0 && this.hasLargeResponses && (isFirst || isSlow)) this.#countedResponses++;
    if (request !== undefined && first < request.next && first + entries.length <= request.next) {
      this.#duplicates++;
      this.#lossDetector.onResponse(request.sentAt, this.context.now());
    } else {
      // A quick response shows that the queue has drained, so a later loss need not wait for it.
      if (request !== undefined && !isSlow) this.#duplicates = 0;
      this.#request = undefined;
    }
  }

  /** True if the missing slots may still be on a slow link, so that a request would only queue a copy behind them. */
  get isInTransit(): boolean {
    return this.fetcher.isReceiving || this.#isResponseInTransit || this.#areEntriesInTransit;
  }

  get #isResponseInTransit(): boolean {
    const request = this.#request;
    if (request?.next !== this.missing()) return false;
    const { context, retryMs } = this;
    if (this.fetcher.link.isQueued(request.node, context.self.group, { retryMs, sentAt: request.sentAt }, context.now())) return true;
    const transferMs = this.#transferMs(request.sends);
    return transferMs > 0 && !this.#lossDetector.isLost(request.sentAt, this.retryMs + transferMs, this.context.now());
  }

  /** Returns the time to allow for the response to a request that was sent `sends` times. Each duplicate doubles it. */
  #transferMs(sends: number): number {
    return transferAllowanceMs(this.#responseBytes, sends + this.#duplicates) * Math.min(2 ** this.#duplicates, MAX_SHARED_LINK_FACTOR);
  }

  /** Records that the leader's entries have reached the commit index `commit`. `isRemote` is true if another node sent them directly. */
  onLeaderEntries(commit: number, isRemote = false): void {
    if (isRemote || this.#responseBytes > 0) this.#leaderStream = { commit, at: this.context.now() };
  }

  /** Records that this node's phase 1 has started or advanced. The promises carry the missing entries, and phase 2 then delivers them. */
  onPhase1Progress(): void {
    this.#leaderStream = { commit: 0, at: this.context.now() };
  }

  /**
   * True if the missing entries are queued on the leader's link, which is still delivering. Large responses with the same entries would take
   * the bandwidth that this queue needs to drain.
   */
  get #areEntriesInTransit(): boolean {
    const [{ commit, at }, transferMs] = [this.#leaderStream, this.#transferMs(1)];
    return transferMs > 0 && this.context.now() - at < this.retryMs + transferMs && this.missing() >= commit;
  }

  continueFrom(source: Address): void {
    this.#source = source;
    if (!this.isInTransit) this.requestEntries(source);
    this.#armTimer(this.retryMs);
  }

  /** Requests the entries after a snapshot that was just installed. */
  continueFromDonor(address: Address): void {
    this.#donor = { address, advancedAt: this.context.now(), overflowSlot: 0 };
    // No response has shown its size yet. After a large copy, the donor is likely to have a full one.
    this.#responseBytes = Math.min(this.fetcher.completed.bytes, MESSAGE_CHUNK_BYTES);
    this.continueFrom(address);
  }

  /** The donor of the installed snapshot, unless it has timed out. */
  get #activeDonor(): Donor | undefined {
    const donor = this.#donor;
    return donor !== undefined && this.context.now() - donor.advancedAt < this.fetcher.completed.donorTimeoutMs ? donor : undefined;
  }

  /** Records that the leader's entries from slot `first` on did not all fit in the buffer. */
  onBufferFull(first: number): void {
    const donor = this.#activeDonor;
    if (donor === undefined || this.isCopying) return;
    donor.overflowSlot = first;
    this.#reportCopying();
  }

  /** True while a donor sends this learner its state, or the entries after it with no room left for the leader's. */
  get isCopying(): boolean {
    return this.fetcher.isReceiving || this.replica.next < (this.#activeDonor?.overflowSlot ?? 0);
  }

  /** Sends the next progress report now if `isCopying` has changed, so that the leader pauses or resumes its entries. */
  #reportCopying(): void {
    if (this.#reportsCopying === this.isCopying) return;
    this.#reportsCopying = !this.#reportsCopying;
    this.effects.startTimer('report', 0, { kind: Kind.progressReportTimer });
  }

  /** Makes `source` the peer to ask next for missing entries, unless one is already selected, because it is known to have them. */
  preferSource(source: Address): void {
    this.#source ??= source;
  }

  get #peers(): readonly Address[] {
    const { learners, acceptors } = this.membershipView.catchUpSources;
    const otherNodes = [...learners, ...acceptors].filter((node) => node !== this.context.self.node);
    const candidates = withoutDownNodes(this.context, otherNodes);
    const others = (role: string, nodes: readonly string[]): readonly Address[] =>
      nodes.filter((node) => candidates.includes(node)).map((node) => this.context.address(role, node));
    return [...others('learner', learners), ...others('acceptor', acceptors)];
  }

  /**
   * Asks a peer for entries that this learner may have missed. During a catch-up, the response would only be a duplicate. So it would while
   * the leader's entries keep arriving, because each of them reveals any earlier loss.
   */
  poll(): void {
    const isLeaderSending = this.context.now() - this.#leaderStream.at < this.retryMs + transferAllowanceMs(MESSAGE_CHUNK_BYTES, 1);
    if (!this.#isTimerRunning && !isLeaderSending) this.requestFromNextPeer();
  }

  requestFromNextPeer(): void {
    const { acceptors } = this.membershipView.catchUpSources;
    const peers = this.#peers;
    const peer = peers[this.#peerRotation++ % peers.length];
    if (peer !== undefined) this.requestEntries(peer);
    else if (acceptors.includes(this.context.self.node)) this.requestEntries(this.context.address('acceptor'));
  }

  requestEntries(peer: Address): void {
    if (this.retention.isDormant) return;
    this.#nextAtLastCheck = this.replica.next;
    const next = this.missing();
    const now = this.context.now();
    const { firstSentAt, sends } = this.#request?.next === next ? this.#request : { firstSentAt: now, sends: 0 };
    // A poll for entries that may not exist expects no response.
    this.#request = next < this.commit ? { next, node: peer.node, firstSentAt, sentAt: now, sends: sends + 1 } : undefined;
    this.effects.send(peer, { kind: Kind.catchUpRequest, next });
  }

  /** Handles the catch-up timer: retries if the response did not arrive or was insufficient. */
  onTimer(): void {
    this.#isTimerRunning = false;
    // Retry an active snapshot transfer. If its sender has stopped responding, abandon it and try another peer.
    if (this.fetcher.isActive && this.fetcher.retryOrAbandon()) return;
    this.#reportCopying();
    if (this.behind === 0) {
      this.#responseBytes = this.#duplicates = 0;
      this.#donor = undefined;
    } else if (this.isInTransit) {
      this.#lagDetector.markLagging(this.#commit, this.context.now());
      return this.requestSoon();
    }
    this.#awaitsLink &&= this.behind > 0 && !this.fetcher.link.hasRoomForTransfer(this.context.now());
    if (this.#awaitsLink) return this.#armTimer(this.retryMs);
    const source = this.#source;
    this.#source = undefined;
    if (this.behind === 0) return this.#requestUnproven();
    // The learner is advancing without a peer's help, as when the local acceptor replays its log after a restart. Keep waiting, since peers
    // may have truncated those entries and would offer a full snapshot.
    if (source === undefined && this.replica.next > this.#nextAtLastCheck) return this.requestSoon();
    this.#lagDetector.markLagging(this.#commit, this.context.now());
    if (source === undefined) {
      this.requestFromNextPeer();
      // A peer that lacks the entries does not respond, so each is asked once in quick succession. Later requests are resends.
      return (this.#request?.sends ?? 0) > this.#peers.length ? this.#armTimer(this.retryMs) : this.requestSoon();
    }
    // Ask the peer that last supplied entries once more before trying the other peers.
    this.requestEntries(source);
    this.#armTimer(this.retryMs);
  }

  /**
   * Handles a learner's offer of a snapshot of all slots below `next`. With `prefersEntries`, the other peers are first asked for the
   * entries. `mayReplaceState` returns false until the current state is saved.
   */
  onSnapshotOffer(next: number, { node }: Address, prefersEntries = false, mayReplaceState = (): boolean => true): void {
    const donor = this.#activeDonor?.address;
    // The donor still has the entries that this peer lacks, and its response is only late.
    if (donor !== undefined && donor.node !== node) {
      this.#source = donor;
      return this.requestSoon();
    }
    this.#request = undefined;
    if (next <= this.replica.next || this.fetcher.isActive) return;
    if (this.#source !== undefined && this.#source.node !== node) return;
    if (this.#source === undefined && this.replica.next > this.#nextAtLastCheck) return this.requestSoon();
    // Another peer may still have the entries, which need no room for a transfer.
    const isDelayed = this.#delaysOffer(prefersEntries);
    this.#awaitsLink = !isDelayed && !this.fetcher.link.hasRoomForTransfer(this.context.now());
    if (!isDelayed && !this.#awaitsLink && mayReplaceState()) return this.fetchSnapshotFrom(node, next);
    this.learnCommit(next);
    this.requestSoon();
  }

  /** A peer loses its spilled log when it restarts, so another peer may still have the entries that spare a copy of a large state. */
  #delaysOffer(prefersEntries: boolean): boolean {
    const [{ next, scratchSpace }, now] = [this.replica, this.context.now()];
    if (next === 0 || (scratchSpace === undefined && !prefersEntries)) return false;
    if (this.#firstOffer?.next !== next) this.#firstOffer = { next, at: now };
    return now < this.#firstOffer.at + OFFER_DELAY_RETRIES * this.retryMs;
  }

  /** Starts to fetch a snapshot from `node`, which has executed all slots below `next`. */
  fetchSnapshotFrom(node: string, next: number): void {
    emitEvent(this.effects, { event: 'snapshot transfer', from: node, next });
    this.#donor = undefined;
    this.fetcher.begin(node);
  }

  get isFetching(): boolean {
    return this.fetcher.isActive;
  }

  /** Abandons the snapshot that this learner is fetching, if any, and deletes the fragments received so far. */
  abandonSnapshot(): void {
    this.fetcher.discardTransfer();
    this.#reportCopying();
  }

  sizeAtStart(fragment: SnapshotFragment, { node }: Address): number | undefined {
    return this.fetcher.sizeAtStart(fragment, node);
  }

  /** Handles a snapshot fragment. Returns the restored state if the fragment was the last one. */
  onFragment(fragment: SnapshotFragment, { node }: Address): ReplicaRestoring | undefined {
    const state = this.fetcher.onFragment(fragment, node);
    if (state === undefined) return undefined;
    this.#isTimerRunning = false;
    this.effects.stopTimer('catchUp');
    this.#reportCopying();
    return state;
  }

  onSnapshotSizeOrGone(message: SnapshotSizeOrGone, { node }: Address): void {
    const isGone = this.fetcher.isGone(message, node);
    this.#reportCopying();
    if (!isGone) return;
    this.#isTimerRunning = false;
    this.requestSoon();
  }

  /** Releases the fetched fragments, once this learner's state is in a durable snapshot or is ahead of the fetched one. */
  onStateSaved(): void {
    if (!this.fetcher.isActive) this.fetcher.discardTransfer();
  }

  #armTimer(ms: number): void {
    this.#isTimerRunning = true;
    this.#nextAtLastCheck = this.replica.next;
    this.effects.startTimer('catchUp', ms, { kind: Kind.catchUpTimer });
  }
}
