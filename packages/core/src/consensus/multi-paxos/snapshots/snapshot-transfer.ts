import type { Random } from '../../../actor/random.js';
import type { Restoring } from '../../../replication/state-machine.js';
import { ChunkAssembler, type Fragment, fragmentsOf } from '../../state-transfer/fragments.js';
import type { SnapshotAhead, SnapshotFragment } from '../messages.js';
import { MESSAGE_CHUNK_BYTES } from '../sizes.js';

/** Max number of concurrent outgoing transfers. */
const MAX_TRANSFERS = 2;
/** Default time in ms without a request after which a view is dropped. */
const VIEW_IDLE_TIMEOUT_MS = 120_000;
/** Idle time in ms after which a receiver is evicted in favour of a waiting one: `done` if it was sent all fragments, otherwise `gone`. */
const EVICT_AFTER_IDLE_MS = { gone: 30_000, done: 1000 };

/** A receiver's window: it needs no fragment below `from`, and accepts all below `end` without requesting them. */
type ReceiveWindow = Omit<SnapshotAhead, 'kind'>;

/** A point-in-time view of the state, taken when it was requested, as a sequence of chunks. */
export interface SnapshotView {
  /** The view covers all slots below this one. */
  readonly next: number;
  readonly pieces: Iterable<Uint8Array>;
}

/** A cursor that reads a view fragment by fragment. */
class FragmentCursor {
  readonly #fragments: Iterator<Fragment, undefined>;
  #read: Fragment | undefined;
  /** The fragments that may be requested again, starting with number `#first`. */
  #kept: SnapshotFragment[] = [];
  #first = 0;
  /** The next fragment to send without a request, provided that it is below `#end`. */
  #ahead = 0;
  #end = 0;
  askedAt = 0;

  constructor(
    readonly transfer: number,
    private readonly cut: number,
    readonly next: number,
    pieces: Iterable<Uint8Array>,
  ) {
    this.#fragments = fragmentsOf(pieces, MESSAGE_CHUNK_BYTES);
    this.#read = this.#fragments.next().value;
  }

  /** True if the last fragment was sent. */
  get isSent(): boolean {
    return this.#read === undefined;
  }

  /** Closes the view. An on-disk state may hold resources open for it. */
  end(): void {
    this.#fragments.return?.();
  }

  /**
   * Returns the fragment with the given number, which is the next one or one that the receiver may have missed. Releases all earlier
   * fragments.
   */
  fragment(fragment: number): SnapshotFragment | undefined {
    this.#letGo(fragment);
    const found = this.#at(fragment);
    if (found !== undefined) this.#ahead = fragment + 1;
    return found;
  }

  allow({ from, end }: ReceiveWindow): void {
    this.#letGo(from);
    this.#end = end;
  }

  get isAllowed(): boolean {
    return this.#end > 0;
  }

  /** Returns the next fragment that the window allows sending without a request. */
  unasked(): SnapshotFragment | undefined {
    const found = this.#ahead < this.#end ? this.#at(this.#ahead) : undefined;
    if (found !== undefined) this.#ahead++;
    return found;
  }

  #at(fragment: number): SnapshotFragment | undefined {
    const read = this.#read;
    if (fragment === this.#first + this.#kept.length && read !== undefined) {
      this.#read = this.#fragments.next().value;
      const { transfer, cut, next } = this;
      this.#kept.push({ kind: 'snapshotFragment', transfer, cut, next, fragment, last: this.isSent, ...read });
    }
    return this.#kept[fragment - this.#first];
  }

  #letGo(below: number): void {
    const gone = Math.min(below - this.#first, this.#kept.length);
    if (gone <= 0) return;
    this.#kept = this.#kept.slice(gone);
    this.#first += gone;
  }
}

/** The donor's side of snapshot transfers. Keeps one view of the state per receiver, and reads it as the receiver accepts fragments. */
export class SnapshotSender {
  readonly #readings = new Map<string, FragmentCursor>();
  /** Windows that arrived before the request for the transfer's first fragment. */
  readonly #allowed = new Map<string, ReceiveWindow>();

  constructor(
    private readonly random: Random,
    private readonly idle = VIEW_IDLE_TIMEOUT_MS,
  ) {}

  /** Number of open views. */
  get size(): number {
    return this.#readings.size;
  }

  has(node: string): boolean {
    return this.#readings.has(node);
  }

  /** Ends the transfer to `node` and closes its view. */
  end(node: string): void {
    this.#readings.get(node)?.end();
    this.#readings.delete(node);
  }

  endAll(): void {
    for (const node of this.#readings.keys()) this.end(node);
  }

  /**
   * Returns the requested fragment; undefined if the request is stale or there are too many transfers. `cut` is called only for the first
   * fragment of a new transfer.
   */
  fragment(node: string, transfer: number, index: number, now: number, cut: () => SnapshotView): SnapshotFragment | undefined {
    let reading = this.#readings.get(node);
    if (reading?.transfer !== transfer) {
      if (index !== 0) return undefined;
      if (!this.#readings.has(node) && !this.#hasRoom(now)) return undefined;
      this.end(node);
      const { next, pieces } = cut();
      reading = new FragmentCursor(transfer, this.random.uint32(), next, pieces);
      this.#readings.set(node, reading);
      const allowed = this.#allowed.get(node);
      this.#allowed.delete(node);
      if (allowed?.transfer === transfer) reading.allow(allowed);
    }
    reading.askedAt = now;
    return reading.fragment(index);
  }

  /** Updates a receiver's window. Returns false if the view for that transfer is gone. */
  allow(node: string, receiveWindow: ReceiveWindow, now: number): boolean {
    const reading = this.#readings.get(node);
    if (reading?.transfer !== receiveWindow.transfer) {
      if (receiveWindow.from !== 0) return false;
      this.#allowed.set(node, receiveWindow);
      return true;
    }
    reading.askedAt = now;
    reading.allow(receiveWindow);
    return true;
  }

  /** Returns the first slot not covered by the view being sent to `node`. */
  nextOf(node: string): number | undefined {
    return this.#readings.get(node)?.next;
  }

  /** True if `node` accepts fragments without requesting each one. */
  isAllowed(node: string): boolean {
    return this.#readings.get(node)?.isAllowed ?? false;
  }

  /** Returns the next fragment to send without a request, serving the receivers round-robin. */
  unasked(): { readonly node: string; readonly fragment: SnapshotFragment } | undefined {
    for (const [node, reading] of this.#readings) {
      const fragment = reading.unasked();
      if (fragment === undefined) continue;
      this.#readings.delete(node);
      this.#readings.set(node, reading);
      return { node, fragment };
    }
    return undefined;
  }

  /** Drops idle views, since a view keeps an old state in memory. */
  letGo(now: number): void {
    for (const [node, { askedAt }] of this.#readings) if (now - askedAt > this.idle) this.end(node);
  }

  /**
   * True if another transfer may start. First evicts receivers that are done or gone, since a blocked receiver would keep retrying here for
   * seconds before it tried another donor.
   */
  #hasRoom(now: number): boolean {
    this.letGo(now);
    for (const [node, { askedAt, isSent }] of this.#readings) {
      if (this.#readings.size < MAX_TRANSFERS) break;
      if (now - askedAt > (isSent ? EVICT_AFTER_IDLE_MS.done : EVICT_AFTER_IDLE_MS.gone)) this.end(node);
    }
    return this.#readings.size < MAX_TRANSFERS;
  }
}

/** The receiver's side of a snapshot transfer. Reassembles fragments into chunks, and passes on each chunk as soon as it is complete. */
export class SnapshotReceiver {
  readonly #chunkAssembler = new ChunkAssembler();
  #expected = 0;
  /** The `cut` of the first fragment. */
  #cut: number | undefined;
  /** Number of bytes received so far. */
  bytes = 0;

  /** `transfer` is a random id, which distinguishes this transfer's fragments from those of others. */
  constructor(
    readonly donor: string,
    readonly transfer: number,
    readonly into: Restoring,
  ) {}

  /** The number of the next fragment to request. */
  get expected(): number {
    return this.#expected;
  }

  /**
   * Accepts a fragment. Returns true if it is the expected one and comes from the same view as the first. If the donor restarts during the
   * transfer, a delayed copy of the first request can make it take another view for the same `transfer`. Chunks of two views must not be
   * mixed.
   */
  take(found: SnapshotFragment): boolean {
    const { transfer, cut, fragment } = found;
    // install: both pieces are of one state
    if (transfer !== this.transfer || fragment !== this.#expected || cut !== (this.#cut ?? cut)) return false;
    this.#cut = cut;
    this.#expected++;
    this.bytes += found.bytes.length;
    const piece = this.#chunkAssembler.add(found);
    if (piece !== undefined) this.into.add(piece);
    return true;
  }
}
