import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Replica } from '../../../replication/replica.js';
import type { Restoring } from '../../../replication/state-machine.js';
import type { FragmentKept, MultiPaxosMessage, SnapshotFragment, SnapshotSize } from '../messages.js';
import { EtaEstimator } from './eta-estimator.js';
import { FragmentStore } from './fragment-store.js';
import { SnapshotReceiver } from './snapshot-transfer.js';

/**
 * Flow-control windows in bytes: the max in flight on the link, and the max waiting for this node's disk. On a busy machine messages and
 * disks are slow, so fetching one fragment at a time would take minutes for a large state. Heartbeats queue after the fragments on the
 * link.
 */
const WINDOW_BYTES = { link: 2 * 1024 * 1024, disk: 16 * 1024 * 1024 };
/** Max number of fragments in a window, since fragments may be tiny. */
const MAX_WINDOW_FRAGMENTS = 256;
/**
 * Timeout for a silent donor: ten times `retry` or, if longer, half the duration of the transfer so far, capped at `most` ms. It grows
 * because abandoning a donor loses all fragments received from it.
 */
const DONOR_TIMEOUT = { retries: 10, part: 1 / 2, most: 20_000 };
/** Max interval between unanswered requests, as a multiple of `retry`. Without this backoff, a slow donor would send everything twice. */
const MAX_RETRY_BACKOFF_FACTOR = 4;

/** A complete snapshot of all slots below `next`, which is not installed yet. */
export interface FetchedState {
  readonly state: Restoring;
  readonly donor: string;
  readonly next: number;
}

/** An incoming snapshot transfer. */
interface Transfer {
  readonly receiver: SnapshotReceiver;
  /** The fragments below this number need not be resent, even after a restart. */
  safe: number;
  /** Approximate size of the snapshot in bytes; 0 if the donor has not reported it, because its version sends fragments only on request. */
  size: number;
  /** Min time in ms for which the donor may be silent. */
  readonly patience: number;
  readonly begunAt: number;
  heardAt: number;
  /** Number of requests sent since the donor last responded. */
  asked: number;
}

/**
 * The receiving side of a snapshot transfer: fetches another learner's state fragment by fragment. A sliding window limits how far the
 * donor may run ahead of this node's disk. The donor sends a fragment between any two of its other tasks, so every transfer finishes
 * regardless of load. (`RULES.md` §4.2)
 */
export class SnapshotFetcher {
  #transfer: Transfer | undefined;
  readonly #kept: FragmentStore;
  readonly #etaEstimator = new EtaEstimator();
  /** Total number of snapshot fragments received, across all transfers. */
  fetched = 0;

  /**
   * `retry` is in ms. `snapshotBytes` is the amount of log between two snapshots. `wait` schedules a call of `askAgain` after the given ms.
   * For `retained`, see `FragmentStore`.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Pick<Replica, 'next' | 'restoring'>,
    private readonly retry: number,
    snapshotBytes: number,
    private readonly wait: (ms: number) => void,
    retained?: Iterable<Uint8Array>,
  ) {
    this.#kept = new FragmentStore(context, effects, snapshotBytes, retained);
  }

  get hasFragmentsOnDisk(): boolean {
    return !this.#kept.isEmpty;
  }

  get isUnderWay(): boolean {
    return this.#transfer !== undefined;
  }

  /** Human-readable description of how much of the transfer remains. */
  get lacks(): string | undefined {
    if (this.#transfer === undefined) return undefined;
    const { receiver, size } = this.#transfer;
    const { donor, bytes } = receiver;
    if (size <= bytes) return `it fetches the state of ${donor}, and has ${Math.floor(bytes / 1e6)} MB of it`;
    const time = this.#etaEstimator.untilNone(size - bytes, this.context.now());
    return `${Math.ceil((size - bytes) / 1e6)} MB behind${time ? `, ${time}` : ''}; it fetches the state of ${donor}`;
  }

  begin(donor: string): void {
    this.#kept.begin();
    this.#start(new SnapshotReceiver(donor, this.context.random.uint32(), this.replica.restoring()));
    this.#ask();
  }

  /** Resumes the transfer that an earlier incarnation started. Returns the state if all its fragments are already on disk. */
  resume(): FetchedState | undefined {
    const found = this.#recovered();
    if (found === undefined || found.next <= this.replica.next) {
      this.#kept.clear();
      return undefined;
    }
    const { receiver, last } = found;
    if (last) return { state: receiver.into, donor: receiver.donor, next: found.next };
    this.#kept.goOn();
    // Allow the max timeout, since the connection to the donor may not be established yet.
    this.#start(receiver, DONOR_TIMEOUT.most);
    this.#ask();
    return undefined;
  }

  /** Handles a fragment. Returns the restored state if the fragment was the last one. */
  received(fragment: SnapshotFragment, donor: string): Restoring | undefined {
    const transfer = this.#transfer;
    if (transfer?.receiver.donor !== donor || !transfer.receiver.take(fragment)) return undefined;
    this.fetched++;
    transfer.heardAt = this.context.now();
    transfer.asked = 0;
    const { receiver, size } = transfer;
    if (this.#kept.add(donor, fragment, Math.max(size, receiver.bytes))) transfer.safe = receiver.expected;
    if (!fragment.last) {
      this.#goOn(transfer);
      return undefined;
    }
    this.#transfer = undefined;
    return receiver.into;
  }

  /** Advances the window once a fragment and all earlier ones are durable on this node. */
  kept({ transfer: number, fragment }: FragmentKept): void {
    const transfer = this.#transfer;
    if (transfer?.receiver.transfer !== number || fragment < transfer.safe) return;
    transfer.safe = fragment + 1;
    this.#goOn(transfer);
  }

  /**
   * Records the snapshot size that the donor reported. Returns true if the donor no longer has the snapshot, so that another must be
   * fetched.
   */
  isGone({ transfer: number, bytes }: SnapshotSize, donor: string): boolean {
    const transfer = this.#transfer;
    if (transfer?.receiver.transfer !== number || transfer.receiver.donor !== donor) return false;
    transfer.size = bytes;
    this.#etaEstimator.look(bytes - transfer.receiver.bytes, this.context.now());
    if (bytes === 0) this.drop();
    return bytes === 0;
  }

  /** Retries after a period without fragments. Returns false if the donor timed out and the transfer was abandoned. */
  askAgain(): boolean {
    const transfer = this.#transfer as Transfer;
    const { receiver, begunAt, heardAt, size } = transfer;
    if (transfer.safe < receiver.expected) {
      // The delay is caused by the local disk, not by the donor.
      if (!this.#kept.hasRoom(Math.max(size, receiver.bytes))) {
        this.#kept.clear();
        transfer.safe = receiver.expected;
      }
      this.#goOn(transfer);
      return true;
    }
    const patience = Math.max(transfer.patience, Math.min((heardAt - begunAt) * DONOR_TIMEOUT.part, DONOR_TIMEOUT.most));
    if (this.context.now() - heardAt < patience) this.#ask();
    else this.drop();
    return this.isUnderWay;
  }

  /** Ends the transfer and releases its fragments, because they are covered by a durable snapshot or another snapshot must be fetched. */
  drop(): void {
    this.#transfer = undefined;
    this.#kept.clear();
  }

  /**
   * Rebuilds a transfer from the fragments on disk. Returns undefined if there are none or they are unreadable; they can be fetched again,
   * so that must not prevent startup.
   */
  #recovered(): { readonly receiver: SnapshotReceiver; readonly next: number; readonly last: boolean } | undefined {
    let found: { readonly receiver: SnapshotReceiver; readonly next: number; readonly last: boolean } | undefined;
    try {
      for (const { donor, fragment } of this.#kept.recovered()) {
        const { transfer, next, last } = fragment;
        const receiver = fragment.fragment === 0 ? new SnapshotReceiver(donor, transfer, this.replica.restoring()) : found?.receiver;
        if (receiver?.take(fragment)) found = { receiver, next, last };
      }
      return found;
    } catch (error) {
      this.context.logger.warn('the partly downloaded snapshot is unreadable and will be fetched again', { error });
      return undefined;
    }
  }

  /** Starts tracking a transfer. `patience` is the min time in ms for which the donor may be silent. */
  #start(receiver: SnapshotReceiver, patience = DONOR_TIMEOUT.retries * this.retry): void {
    const now = this.context.now();
    this.#etaEstimator.forget();
    this.#transfer = { receiver, safe: receiver.expected, size: 0, patience, begunAt: now, heardAt: now, asked: 0 };
  }

  /** Requests all fragments from the first missing one on, since later ones may have been lost too. */
  #ask(): void {
    const transfer = this.#transfer as Transfer;
    this.#allow(transfer);
    // All versions understand this request. Donors that support the window continue from the requested fragment.
    this.#request(transfer);
    this.wait(this.retry * Math.min(++transfer.asked, MAX_RETRY_BACKOFF_FACTOR));
  }

  #goOn(transfer: Transfer): void {
    if (transfer.size > 0) this.#allow(transfer);
    else if (transfer.safe === transfer.receiver.expected) this.#request(transfer);
    this.wait(this.retry);
  }

  #request({ receiver }: Transfer): void {
    const { donor, transfer, expected: fragment } = receiver;
    this.effects.send(this.context.address('learner', donor), { kind: 'snapshotRequest', transfer, fragment });
  }

  #allow({ receiver, safe }: Transfer): void {
    const { donor, transfer, expected, bytes } = receiver;
    // Assume that the next fragments have the average size of the previous ones.
    const fitting = (window: number): number => Math.max(1, Math.min(MAX_WINDOW_FRAGMENTS, Math.floor((window * expected) / (bytes + 1))));
    const end = expected === 0 ? 1 : Math.min(expected + fitting(WINDOW_BYTES.link), safe + fitting(WINDOW_BYTES.disk));
    this.effects.send(this.context.address('learner', donor), { kind: 'snapshotAhead', transfer, from: safe, end });
  }
}
