import type { Random } from '../../../../actor/random.js';
import { RefusedError } from '../../../../errors.js';
import type { IncrementalRestore } from '../../../../replication/state-machine.js';
import { ChunkAssembler, type Fragment, fragmentsOf } from '../../../state-transfer/chunk-assembler.js';
import { Kind } from '../../messages/kinds.js';
import type { SnapshotFragment, SnapshotWindow } from '../../messages.js';
import { MESSAGE_CHUNK_BYTES } from '../../shared/message-size-limits.js';

/** Max bytes of a snapshot in flight. A voter's Accepts and heartbeats queue after them on the link. */
export const LINK_WINDOW_BYTES = 2 * 1024 * 1024;
/** Max factor by which other traffic is assumed to slow a transfer. It covers a link with 0.5 Mbit/s to spare. */
export const MAX_SHARED_LINK_FACTOR = 8;
const MAX_TRANSFERS = 2;
/** Default time in ms without a request from the receiver, after which an outgoing transfer and its view of the state are dropped. */
const VIEW_IDLE_TIMEOUT_MS = 120_000;
/** Idle time in ms after which a receiver is evicted in favour of a waiting one: `done` if it was sent all fragments, otherwise `gone`. */
const EVICT_AFTER_IDLE_MS = { gone: 30_000, done: 1000 };

/**
 * The flow-control window of a node that receives a snapshot: it needs no fragment below `from`, and accepts all below `end` unrequested.
 */
type ReceiveWindow = Omit<SnapshotWindow, 'kind'>;

/** A point-in-time view of the state, taken when it was requested, as a sequence of chunks. */
export interface SnapshotView {
  /** The snapshot contains the effects of all slots below this one. */
  readonly next: number;
  readonly pieces: Iterable<Uint8Array>;
}

/** The sender's position in one outgoing snapshot, which it reads fragment by fragment. */
class FragmentCursor {
  readonly #fragments: Iterator<Fragment, undefined>;
  #upcoming: Fragment | undefined;
  /** The snapshot fragments kept in case the receiver missed them and asks again, starting with fragment number `#first`. */
  #buffered: SnapshotFragment[] = [];
  #first = 0;
  /** The number of the next snapshot fragment to send unrequested, once the receiver's flow-control window includes it. */
  #nextToPush = 0;
  #end = 0;
  /** The fragments below this number have arrived. Infinite for a receiver that does not report it, whose window is then the only limit. */
  #received = Number.POSITIVE_INFINITY;
  /** The number of the last fragment that was requested after it had been sent. */
  #lastResent: number | undefined;
  /** When the receiver last requested a fragment or moved its window. */
  requestedAt = 0;
  /** True if the state machine cannot produce the rest of the snapshot. */
  hasFailed = false;

  constructor(
    readonly transfer: number,
    private readonly cut: number,
    readonly next: number,
    chunks: Iterable<Uint8Array>,
  ) {
    this.#fragments = fragmentsOf(chunks, MESSAGE_CHUNK_BYTES);
    this.#readAhead();
  }

  get isSent(): boolean {
    return this.#upcoming === undefined;
  }

  /** Stops reading the snapshot, which releases any resources that an on-disk state holds open for it. */
  end(): void {
    this.#fragments.return?.();
  }

  /** The fragment must be the next one, or one that the receiver may have missed. Releases all earlier fragments. */
  fragment(fragment: number): SnapshotFragment | undefined {
    this.#releaseBelow(fragment);
    const found = this.#fragmentAt(fragment);
    if (found === undefined) return undefined;
    const isResend = fragment < this.#nextToPush;
    // A fragment may only be late, and a second copy of the window would delay the next ones further. If its successor is missing too, the
    // window is lost. A receiver that does not report `received` discards the fragments after a missing one.
    const keepsWindow = isResend && Number.isFinite(this.#received) && fragment - 1 !== this.#lastResent;
    if (!keepsWindow) this.#nextToPush = fragment + 1;
    if (isResend) this.#lastResent = fragment;
    return found;
  }

  /** Returns false if the window is a repeat of the last one. */
  updateSendWindow({ from, end, received = Number.POSITIVE_INFINITY }: ReceiveWindow): boolean {
    const hasMoved = from > this.#first || end !== this.#end || received !== this.#received;
    this.#releaseBelow(from);
    this.#end = end;
    this.#received = received;
    this.#nextToPush = Math.max(this.#nextToPush, this.#first);
    return hasMoved;
  }

  /** True if the receiver has sent a flow-control window, and so accepts fragments without requesting each one. */
  get isAllowed(): boolean {
    return this.#end > 0;
  }

  nextUnrequested(): SnapshotFragment | undefined {
    const found = this.#nextToPush < this.#end && this.#bytesInFlight < LINK_WINDOW_BYTES ? this.#fragmentAt(this.#nextToPush) : undefined;
    if (found !== undefined) this.#nextToPush++;
    return found;
  }

  get #bytesInFlight(): number {
    let bytes = 0;
    for (let at = this.#received; at < this.#nextToPush; at++) bytes += this.#buffered[at - this.#first]?.bytes.length ?? 0;
    return bytes;
  }

  #fragmentAt(fragment: number): SnapshotFragment | undefined {
    const read = this.#upcoming;
    if (fragment === this.#first + this.#buffered.length && read !== undefined) {
      this.#readAhead();
      if (this.hasFailed) return undefined;
      const { transfer, cut, next } = this;
      this.#buffered.push({ kind: Kind.snapshotFragment, transfer, cut, next, fragment, last: this.isSent, ...read });
    }
    return this.#buffered[fragment - this.#first];
  }

  #readAhead(): void {
    try {
      this.#upcoming = this.#fragments.next().value;
    } catch (error) {
      if (!(error instanceof RefusedError && error.code === 'STATE_GONE')) throw error;
      [this.#upcoming, this.hasFailed] = [undefined, true];
    }
  }

  #releaseBelow(below: number): void {
    const gone = Math.min(below - this.#first, this.#buffered.length);
    if (gone <= 0) return;
    this.#buffered = this.#buffered.slice(gone);
    this.#first += gone;
  }
}

/** The donor's side of snapshot transfers. Keeps one view of the state per receiver, and reads it as the receiver accepts fragments. */
export class SnapshotSender {
  readonly #cursors = new Map<string, FragmentCursor>();
  /**
   * By receiver, a flow-control window that arrived before the request for the transfer's first fragment. It is applied when the transfer
   * starts.
   */
  readonly #earlyWindows = new Map<string, ReceiveWindow>();

  constructor(
    private readonly random: Random,
    private readonly idleTimeoutMs = VIEW_IDLE_TIMEOUT_MS,
    /** Called when a transfer has ended because the state machine cannot produce the rest of its snapshot. */
    private readonly onFailure: (node: string, transfer: number) => void = () => {},
  ) {}

  /** Number of outgoing snapshot transfers, each of which holds a view of the state. */
  get size(): number {
    return this.#cursors.size;
  }

  transferTo(node: string): Readonly<Pick<FragmentCursor, 'next' | 'requestedAt' | 'isAllowed'>> | undefined {
    return this.#cursors.get(node);
  }

  end(node: string): void {
    this.#cursors.get(node)?.end();
    this.#cursors.delete(node);
  }

  endAll(): void {
    for (const node of this.#cursors.keys()) this.end(node);
  }

  /**
   * Returns the requested snapshot fragment; undefined if the request is stale or there are too many transfers. `cut` takes a point-in-time
   * view of the state, and is called only for the first fragment of a new transfer.
   */
  fragment(node: string, transfer: number, index: number, now: number, cut: () => SnapshotView): SnapshotFragment | undefined {
    let cursor = this.#cursors.get(node);
    if (cursor?.transfer !== transfer) {
      if (index !== 0) return undefined;
      if (!this.#cursors.has(node) && !this.#hasCapacity(now)) return undefined;
      this.end(node);
      const { next, pieces } = cut();
      cursor = new FragmentCursor(transfer, this.random.uint32(), next, pieces);
      this.#cursors.set(node, cursor);
      const earlyWindow = this.#earlyWindows.get(node);
      this.#earlyWindows.delete(node);
      if (earlyWindow?.transfer === transfer) cursor.updateSendWindow(earlyWindow);
    }
    cursor.requestedAt = now;
    const found = cursor.fragment(index);
    if (!cursor.hasFailed) return found;
    this.#fail(node, transfer);
    return undefined;
  }

  /** Updates the range of snapshot fragments that `node` accepts unrequested. Returns false if the snapshot for that transfer is gone. */
  updateSendWindow(node: string, receiveWindow: ReceiveWindow, now: number): boolean {
    const cursor = this.#cursors.get(node);
    if (cursor?.transfer !== receiveWindow.transfer) {
      if (receiveWindow.from !== 0) return false;
      this.#earlyWindows.set(node, receiveWindow);
      return true;
    }
    // A receiver whose disk hangs repeats its window for as long as that lasts.
    if (cursor.updateSendWindow(receiveWindow)) cursor.requestedAt = now;
    return true;
  }

  /** Serves the receivers round-robin. */
  nextUnrequested(): { readonly node: string; readonly fragment: SnapshotFragment } | undefined {
    for (const [node, cursor] of this.#cursors) {
      const fragment = cursor.nextUnrequested();
      if (cursor.hasFailed) this.#fail(node, cursor.transfer);
      if (fragment === undefined) continue;
      this.#cursors.delete(node);
      this.#cursors.set(node, cursor);
      return { node, fragment };
    }
    return undefined;
  }

  /** Ends the outgoing snapshot transfers whose receivers have gone silent, since each keeps an old version of the state in memory. */
  releaseIdle(now: number): void {
    for (const [node, { requestedAt }] of this.#cursors) if (now - requestedAt > this.idleTimeoutMs) this.end(node);
  }

  #fail(node: string, transfer: number): void {
    this.end(node);
    this.onFailure(node, transfer);
  }

  /**
   * True if another outgoing transfer may start. To make room, first evicts receivers that have all their fragments or have gone silent,
   * since a refused receiver would keep retrying here for seconds before it tried another node.
   */
  #hasCapacity(now: number): boolean {
    this.releaseIdle(now);
    for (const [node, { requestedAt, isSent }] of this.#cursors) {
      if (this.#cursors.size < MAX_TRANSFERS) break;
      if (now - requestedAt > (isSent ? EVICT_AFTER_IDLE_MS.done : EVICT_AFTER_IDLE_MS.gone)) this.end(node);
    }
    return this.#cursors.size < MAX_TRANSFERS;
  }
}

/** The receiver's side of a snapshot transfer. Reassembles fragments into chunks, and passes on each chunk as soon as it is complete. */
export class SnapshotReceiver<Into extends IncrementalRestore = IncrementalRestore> {
  readonly #chunkAssembler = new ChunkAssembler();
  #expected = 0;
  /** The random id of the state view that the first fragment came from. Fragments of any other view are rejected. */
  #cut: number | undefined;
  bytes = 0;

  /**
   * `donor` is the node that sends the snapshot, which is restored `into` a new state. `transfer` is a random id that distinguishes this
   * transfer's fragments from those of others.
   */
  constructor(
    readonly donor: string,
    readonly transfer: number,
    readonly into: Into,
  ) {}

  /** The number of the next snapshot fragment that this receiver needs. Fragments are accepted only in order. */
  get expected(): number {
    return this.#expected;
  }

  /**
   * Accepts a fragment. Returns true if it is the expected one and comes from the same view as the first. If the donor restarts during the
   * transfer, a delayed copy of the first request can make it take another view for the same `transfer`. Chunks of two views must not be
   * mixed.
   */
  acceptFragment(found: SnapshotFragment): boolean {
    const { transfer, cut, fragment } = found;
    // Accept only the next fragment of the same snapshot, so that fragments of two states are never combined.
    // Spec rule "install: both pieces are of one state"
    if (transfer !== this.transfer || fragment !== this.#expected || cut !== (this.#cut ?? cut)) return false;
    this.#cut = cut;
    this.#expected++;
    this.bytes += found.bytes.length;
    const chunk = this.#chunkAssembler.add(found);
    if (chunk !== undefined) this.into.add(chunk);
    return true;
  }
}
