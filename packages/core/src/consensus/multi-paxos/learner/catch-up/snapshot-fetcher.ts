import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Replica, ReplicaRestoring } from '../../../../replication/replica.js';
import { Kind } from '../../messages/kinds.js';
import type { FragmentDurable, MultiPaxosMessage, SnapshotFragment, SnapshotSizeOrGone } from '../../messages.js';
import { transferAllowanceMs } from '../../shared/loss-detector.js';
import { MESSAGE_CHUNK_BYTES } from '../../shared/message-size-limits.js';
import { CatchUpLink } from './catch-up-link.js';
import { EtaEstimator } from './eta-estimator.js';
import { FragmentStore } from './fragment-store.js';
import { LINK_WINDOW_BYTES, MAX_SHARED_LINK_FACTOR, SnapshotReceiver } from './snapshot-transfer.js';

/**
 * Flow-control windows in bytes: the max in flight on the link, and the max waiting for this node's disk. On a busy machine messages and
 * disks are slow, so fetching one fragment at a time would take minutes for a large state.
 */
const WINDOW_BYTES = { link: LINK_WINDOW_BYTES, disk: 16 * 1024 * 1024 };
/** Max number of fragments in a window, since fragments may be tiny. */
const MAX_WINDOW_FRAGMENTS = 256;
/**
 * Timeout for a snapshot sender that has gone silent: ten times `retryMs` or, if longer, half the duration of the transfer so far, capped
 * at `most` ms. It grows because switching to another sender loses all fragments received so far.
 */
const DONOR_TIMEOUT = { retries: 10, part: 1 / 2, most: 20_000 };
/**
 * Max interval between repeats of an unanswered request for a snapshot fragment, as a multiple of `retryMs`. Without this backoff, a slow
 * sender would send every fragment twice.
 */
const MAX_RETRY_BACKOFF_FACTOR = 4;
/** The factor by which each fragment shrinks the longest interval between fragments, so that a loss lengthens only the next few timeouts. */
const INTERVAL_DECAY = 15 / 16;

/** A completely received snapshot of all slots below `next`, sent by node `donor`, which has not replaced this replica's state yet. */
interface FetchedState {
  readonly state: ReplicaRestoring;
  readonly donor: string;
  readonly next: number;
}

interface Transfer {
  readonly receiver: SnapshotReceiver<ReplicaRestoring>;
  /** The snapshot fragments below this number are acknowledged: the sender need not resend them, even if this node restarts. */
  ackedBelow: number;
  /**
   * Approximate size of the snapshot in bytes. It is 0 until the sender has reported it. Until then, each fragment is
   * requested separately.
   */
  size: number;
  /** Min time in ms for which the snapshot's sender may be silent before the transfer is abandoned. */
  readonly minTimeoutMs: number;
  readonly startedAt: number;
  lastResponseAt: number;
  /** When the next fragment was last found to wait behind those of other groups. */
  queuedAt: number;
  /** When the fragments below each `end` were requested, in ascending order. It has only those that have not arrived. */
  readonly requests: { readonly end: number; sentAt: number }[];
  /** Number of requests sent since the snapshot's sender last responded. */
  asked: number;
  /** The size of the largest fragment that has arrived, which is the estimate for the next. */
  fragmentBytes: number;
  /** The longest recent time in ms between two fragments. It includes the other traffic on the link. */
  intervalMs: number;
  /** Fragments that arrived before an earlier one, by number. On TCP, the short end of a chunk overtakes its other fragments. */
  readonly early: Map<number, SnapshotFragment>;
}

const donorTimeoutMsOf = ({ minTimeoutMs, startedAt, lastResponseAt }: Transfer): number =>
  Math.max(minTimeoutMs, Math.min((lastResponseAt - startedAt) * DONOR_TIMEOUT.part, DONOR_TIMEOUT.most));

/**
 * The receiving side of a snapshot transfer: fetches another learner's state fragment by fragment. A sliding window limits how far the
 * donor may run ahead of this node's disk. The donor sends a fragment between any two of its other tasks, so every transfer finishes
 * regardless of load. (`RULES.md` §4.2)
 */
export class SnapshotFetcher {
  #transfer: Transfer | undefined;
  readonly #store: FragmentStore;
  readonly link: CatchUpLink;
  readonly #etaEstimator = new EtaEstimator();
  /** Total number of snapshot fragments received, across all transfers. */
  fetched = 0;
  /** The size of the last completed transfer, and the time in ms for which its donor may be silent. */
  completed = { bytes: 0, donorTimeoutMs: 0 };

  /**
   * `retryMs` is the time before a fragment is requested again, and `wait` schedules a call of `retryOrAbandon` after the given ms.
   * `snapshotBytes` is the amount of log between two snapshots. For `retained`, see `FragmentStore`.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Pick<Replica, 'next' | 'restoring'>,
    private readonly retryMs: number,
    snapshotBytes: number,
    private readonly wait: (ms: number) => void,
    retained?: Iterable<Uint8Array>,
  ) {
    this.link = context.shared?.(CatchUpLink) ?? new CatchUpLink();
    this.#store = new FragmentStore(context, effects, snapshotBytes, retained);
  }

  get hasFragmentsOnDisk(): boolean {
    return !this.#store.isEmpty;
  }

  get isActive(): boolean {
    return this.#transfer !== undefined;
  }

  /** True from the donor's first response until the transfer ends. */
  get isReceiving(): boolean {
    return (this.#transfer?.size ?? 0) > 0;
  }

  /** Human-readable description of how much of the transfer remains. */
  get status(): string | undefined {
    if (this.#transfer === undefined) return undefined;
    const { receiver, size } = this.#transfer;
    const { donor, bytes } = receiver;
    if (size <= bytes) return `it is fetching the state of ${donor}, and has ${Math.floor(bytes / 1e6)} MB of it`;
    const time = this.#etaEstimator.estimate(size - bytes, this.context.now());
    return `${Math.ceil((size - bytes) / 1e6)} MB behind${time ? `, ${time}` : ''}; it is fetching the state of ${donor}`;
  }

  begin(donor: string): void {
    this.#store.startNewSnapshot();
    this.#start(new SnapshotReceiver(donor, this.context.random.uint32(), this.replica.restoring()));
    this.#requestMissing();
  }

  /** Resumes the transfer that an earlier incarnation started. Returns the state if all its fragments are already on disk. */
  resume(): FetchedState | undefined {
    const found = this.#recovered();
    if (found === undefined || found.next <= this.replica.next) {
      this.#store.clear();
      return undefined;
    }
    const { receiver, last } = found;
    if (last) return { state: receiver.into, donor: receiver.donor, next: found.next };
    this.#store.resume();
    // Give the snapshot's sender the max time to respond, since just after a restart the connection to it may not be established yet.
    this.#start(receiver, DONOR_TIMEOUT.most);
    this.#requestMissing();
    return undefined;
  }

  /** Returns the snapshot's approximate size, or 0 if that is unknown. Undefined unless this is the first fragment of the active transfer. */
  sizeAtStart({ transfer: number, fragment }: SnapshotFragment, donor: string): number | undefined {
    const { receiver, size } = this.#transfer ?? {};
    return fragment === 0 && receiver?.expected === 0 && receiver.transfer === number && receiver.donor === donor ? size : undefined;
  }

  /** Handles a fragment. Returns the restored state if the fragment was the last one. */
  onFragment(fragment: SnapshotFragment, donor: string): ReplicaRestoring | undefined {
    const transfer = this.#transfer;
    // A fragment of an abandoned transfer was requested earlier than any pending one.
    const requests = transfer?.receiver.transfer === fragment.transfer ? transfer.requests : [];
    const { sentAt = Number.NEGATIVE_INFINITY } = requests.find(({ end }) => fragment.fragment < end) ?? {};
    this.link.onResponse(donor, this.context.self.group, { bytes: fragment.bytes.length, sentAt }, this.context.now());
    if (transfer?.receiver.donor !== donor) return undefined;
    transfer.fragmentBytes = Math.max(transfer.fragmentBytes, fragment.bytes.length);
    const { receiver, size, early } = transfer;
    if (!receiver.acceptFragment(fragment)) {
      if (fragment.transfer === receiver.transfer) this.#onUnexpectedFragment(transfer, fragment);
      return undefined;
    }
    this.#recordArrival(transfer);
    transfer.asked = 0;
    for (let accepted = fragment; ;) {
      this.fetched++;
      if (this.#store.add(donor, accepted, Math.max(size, receiver.bytes))) transfer.ackedBelow = receiver.expected;
      if (accepted.last) break;
      const following = early.get(receiver.expected);
      early.delete(receiver.expected);
      if (following === undefined || !receiver.acceptFragment(following)) return void this.#advanceWindow(transfer);
      accepted = following;
    }
    this.completed = { bytes: receiver.bytes, donorTimeoutMs: donorTimeoutMsOf(transfer) };
    this.link.onSnapshotFetched(receiver.bytes);
    this.#endTransfer();
    return receiver.into;
  }

  #endTransfer(): void {
    this.#transfer = undefined;
    this.link.endTransfer(this.context.self.group);
  }

  #recordArrival(transfer: Transfer): void {
    const now = this.context.now();
    transfer.intervalMs = Math.max(now - transfer.lastResponseAt, transfer.intervalMs * INTERVAL_DECAY);
    transfer.lastResponseAt = now;
  }

  #onUnexpectedFragment(transfer: Transfer, fragment: SnapshotFragment): void {
    const { receiver, early } = transfer;
    // The link is still delivering an earlier window, and another request would queue a copy of it.
    if (fragment.fragment < receiver.expected) this.#recordArrival(transfer);
    else if (fragment.fragment > receiver.expected && fragment.fragment < receiver.expected + MAX_WINDOW_FRAGMENTS) {
      const earlyBytes = [...early.values()].reduce((sum, { bytes }) => sum + bytes.length, 0);
      if (earlyBytes < WINDOW_BYTES.link) early.set(fragment.fragment, fragment);
    }
    this.#awaitFragment(transfer);
  }

  /** Advances the window once a fragment and all earlier ones are durable on this node. */
  onFragmentDurable({ transfer: number, fragment }: FragmentDurable): void {
    const transfer = this.#transfer;
    if (transfer?.receiver.transfer !== number || fragment < transfer.ackedBelow) return;
    transfer.ackedBelow = fragment + 1;
    this.#advanceWindow(transfer);
  }

  /** Records the reported size. Returns true if the donor no longer has the snapshot, so that another must be fetched. */
  isGone({ transfer: number, bytes }: SnapshotSizeOrGone, donor: string): boolean {
    const transfer = this.#transfer;
    if (transfer?.receiver.transfer !== number || transfer.receiver.donor !== donor) return false;
    transfer.size = bytes;
    this.#etaEstimator.sample(bytes - transfer.receiver.bytes, this.context.now());
    if (bytes === 0) this.discardTransfer();
    return bytes === 0;
  }

  /** Retries after a period without fragments. Returns false if the donor timed out and the transfer was abandoned. */
  retryOrAbandon(): boolean {
    const transfer = this.#transfer as Transfer;
    const { receiver, lastResponseAt, size } = transfer;
    if (transfer.ackedBelow < receiver.expected) {
      // Received fragments are still waiting for the local disk, so the sender is not at fault. If the disk lacks space, stop persisting
      // them.
      if (!this.#store.hasDiskSpace(Math.max(size, receiver.bytes))) {
        this.#store.clear();
        transfer.ackedBelow = receiver.expected;
      }
      this.#advanceWindow(transfer);
      return true;
    }
    const now = this.context.now();
    const { sentAt = now } = transfer.requests[0] ?? {};
    if (this.link.isQueued(receiver.donor, this.context.self.group, { retryMs: this.retryMs, sentAt }, now)) {
      // A repeated request also counts as queued at first, which must not keep a donor that ignores it.
      if (transfer.asked <= 1) transfer.queuedAt = now;
      this.#awaitFragment(transfer);
    } else if (transfer.asked === 0 || now - Math.max(lastResponseAt, transfer.queuedAt) < donorTimeoutMsOf(transfer))
      this.#requestMissing();
    else this.discardTransfer();
    return this.isActive;
  }

  /** Ends the transfer and releases its fragments, because they are covered by a durable snapshot or another snapshot must be fetched. */
  discardTransfer(): void {
    this.#endTransfer();
    this.#store.clear();
  }

  /**
   * Rebuilds a transfer from the fragments on disk. Returns undefined if there are none or they are unreadable; they can be fetched again,
   * so that must not prevent startup.
   */
  #recovered(): { readonly receiver: SnapshotReceiver<ReplicaRestoring>; readonly next: number; readonly last: boolean } | undefined {
    let found: { readonly receiver: SnapshotReceiver<ReplicaRestoring>; readonly next: number; readonly last: boolean } | undefined;
    try {
      for (const { donor, fragment } of this.#store.recovered()) {
        const { transfer, next, last } = fragment;
        const receiver = fragment.fragment === 0 ? new SnapshotReceiver(donor, transfer, this.replica.restoring()) : found?.receiver;
        if (receiver?.acceptFragment(fragment)) found = { receiver, next, last };
      }
      return found;
    } catch (error) {
      this.context.logger.warn('the partly downloaded snapshot is unreadable and will be fetched again', { error });
      return undefined;
    }
  }

  /** `minTimeoutMs` is the min time for which the sender may be silent before the transfer is abandoned. */
  #start(receiver: SnapshotReceiver<ReplicaRestoring>, minTimeoutMs = DONOR_TIMEOUT.retries * this.retryMs): void {
    const now = this.context.now();
    this.#etaEstimator.reset();
    this.link.renewTransfer(this.context.self.group, now);
    this.#transfer = {
      receiver,
      ackedBelow: receiver.expected,
      size: 0,
      minTimeoutMs,
      startedAt: now,
      lastResponseAt: now,
      queuedAt: now,
      requests: [],
      asked: 0,
      fragmentBytes: 0,
      intervalMs: 0,
      early: new Map(),
    };
  }

  /** Requests the first missing fragment. The donor decides whether to resend the later ones too. */
  #requestMissing(): void {
    const transfer = this.#transfer as Transfer;
    this.#sendWindow(transfer);
    this.#request(transfer);
    const [oldest] = transfer.requests;
    if (oldest !== undefined) oldest.sentAt = this.context.now();
    transfer.asked++;
    this.#awaitFragment(transfer);
  }

  /** Restarts the timeout, and allows for the transfer of a fragment. */
  #awaitFragment({ fragmentBytes, size, asked, intervalMs }: Transfer): void {
    this.link.renewTransfer(this.context.self.group, this.context.now());
    // A snapshot often starts with small chunks, which do not predict the next.
    const bytes = Math.max(fragmentBytes, Math.min(size, MESSAGE_CHUNK_BYTES));
    const allowanceMs = transferAllowanceMs(bytes, asked + 1);
    const transferMs = Math.max(allowanceMs, Math.min(intervalMs, allowanceMs * MAX_SHARED_LINK_FACTOR));
    const backoff = Math.max(1, Math.min(asked, MAX_RETRY_BACKOFF_FACTOR));
    this.wait(Math.max(backoff * this.retryMs, this.retryMs + transferMs));
  }

  #advanceWindow(transfer: Transfer): void {
    if (transfer.size > 0) this.#sendWindow(transfer);
    else if (transfer.ackedBelow === transfer.receiver.expected) this.#request(transfer);
    this.#awaitFragment(transfer);
  }

  #request({ receiver }: Transfer): void {
    const { donor, transfer, expected: fragment } = receiver;
    this.effects.send(this.context.address('learner', donor), { kind: Kind.snapshotRequest, transfer, fragment });
  }

  #sendWindow({ receiver, ackedBelow, requests }: Transfer): void {
    const { donor, transfer, expected, bytes } = receiver;
    // Convert a flow-control window from bytes to a number of fragments, assuming that the next fragments have the average size so far.
    const fitting = (window: number): number => Math.max(1, Math.min(MAX_WINDOW_FRAGMENTS, Math.floor((window * expected) / (bytes + 1))));
    const end = expected === 0 ? 1 : Math.min(expected + fitting(this.link.windowBytes), ackedBelow + fitting(WINDOW_BYTES.disk));
    while ((requests[0]?.end ?? Number.POSITIVE_INFINITY) <= expected) requests.shift();
    if (end > (requests.at(-1)?.end ?? expected)) requests.push({ end, sentAt: this.context.now() });
    this.effects.send(this.context.address('learner', donor), {
      kind: Kind.snapshotWindow,
      transfer,
      from: ackedBelow,
      end,
      received: expected,
    });
  }
}
