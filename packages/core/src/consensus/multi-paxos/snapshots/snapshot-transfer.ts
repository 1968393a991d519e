import type { Random } from '../../../actor/random.js';
import type { Restoring } from '../../../replication/state-machine.js';
import { type Fragment, fragmentsOf, Pieces } from '../../state-transfer/fragments.js';
import type { SnapshotAhead, SnapshotFragment } from '../messages.js';
import { PIECE_BYTES } from '../sizes.js';

/** Receivers that are served at a time. */
const MAX_TRANSFERS = 2;
/** ms without a request after which the view is dropped, unless said. */
const IDLE = 120_000;
/** ms without a request after which a receiver counts as gone, or as done if it was sent everything, if another waits. */
const SEEMS = { gone: 30_000, done: 1000 };

/** The receiver needs no fragment before `from`, and takes all before `end` without asking. */
type Ahead = Omit<SnapshotAhead, 'kind'>;

/** A view of the state at the moment of the request, in pieces. */
export interface Cut {
  /** Everything below it is in the view. */
  readonly next: number;
  readonly pieces: Iterable<Uint8Array>;
}

/** Reads a view, fragment by fragment. */
class Reading {
  readonly #fragments: Iterator<Fragment, undefined>;
  #read: Fragment | undefined;
  /** Those that may be asked for again, from number `#first` on. */
  #kept: SnapshotFragment[] = [];
  #first = 0;
  /** The next to send unasked, if it is below `#end`. */
  #ahead = 0;
  #end = 0;
  askedAt = 0;

  constructor(
    readonly transfer: number,
    private readonly cut: number,
    readonly next: number,
    pieces: Iterable<Uint8Array>,
  ) {
    this.#fragments = fragmentsOf(pieces, PIECE_BYTES);
    this.#read = this.#fragments.next().value;
  }

  /** Whether the last fragment was sent. */
  get isSent(): boolean {
    return this.#read === undefined;
  }

  /** Nobody reads on: a state on disk may hold something open for it. */
  end(): void {
    this.#fragments.return?.();
  }

  /** The fragment with this number: the next, or one that the receiver may lack. It needs none before that. */
  fragment(fragment: number): SnapshotFragment | undefined {
    this.#letGo(fragment);
    const found = this.#at(fragment);
    if (found !== undefined) this.#ahead = fragment + 1;
    return found;
  }

  allow({ from, end }: Ahead): void {
    this.#letGo(from);
    this.#end = end;
  }

  get isAllowed(): boolean {
    return this.#end > 0;
  }

  /** The next that is to be sent unasked. */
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

/** The donor's side: one view for each receiver, read as it takes the fragments. */
export class SnapshotSender {
  readonly #readings = new Map<string, Reading>();
  /** What was allowed before the first fragment was asked for. */
  readonly #allowed = new Map<string, Ahead>();

  constructor(
    private readonly random: Random,
    private readonly idle = IDLE,
  ) {}

  /** How many views it keeps. */
  get size(): number {
    return this.#readings.size;
  }

  has(node: string): boolean {
    return this.#readings.has(node);
  }

  /** The receiver needs no more. */
  end(node: string): void {
    this.#readings.get(node)?.end();
    this.#readings.delete(node);
  }

  endAll(): void {
    for (const node of this.#readings.keys()) this.end(node);
  }

  /**
   * The requested fragment; undefined if the request is a late copy, or if there are too many transfers. `cut` is only called for the first
   * fragment of a new transfer.
   */
  fragment(node: string, transfer: number, index: number, now: number, cut: () => Cut): SnapshotFragment | undefined {
    let reading = this.#readings.get(node);
    if (reading?.transfer !== transfer) {
      if (index !== 0) return undefined;
      if (!this.#readings.has(node) && !this.#hasRoom(now)) return undefined;
      this.end(node);
      const { next, pieces } = cut();
      reading = new Reading(transfer, this.random.uint32(), next, pieces);
      this.#readings.set(node, reading);
      const allowed = this.#allowed.get(node);
      this.#allowed.delete(node);
      if (allowed?.transfer === transfer) reading.allow(allowed);
    }
    reading.askedAt = now;
    return reading.fragment(index);
  }

  /** False if the view for that transfer is gone. */
  allow(node: string, ahead: Ahead, now: number): boolean {
    const reading = this.#readings.get(node);
    if (reading?.transfer !== ahead.transfer) {
      if (ahead.from !== 0) return false;
      this.#allowed.set(node, ahead);
      return true;
    }
    reading.askedAt = now;
    reading.allow(ahead);
    return true;
  }

  /** Everything below it is in the view that the receiver is sent. */
  nextOf(node: string): number | undefined {
    return this.#readings.get(node)?.next;
  }

  /** Whether that receiver takes fragments without asking for each. */
  isAllowed(node: string): boolean {
    return this.#readings.get(node)?.isAllowed ?? false;
  }

  /** The next fragment that a receiver takes unasked: of each in turn. */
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

  /** Drops views that nobody asks for any more, since a view keeps an old state in memory. */
  letGo(now: number): void {
    for (const [node, { askedAt }] of this.#readings) if (now - askedAt > this.idle) this.end(node);
  }

  /** A receiver that is done or gone must not keep others out: they would ask here for seconds before they try another donor. */
  #hasRoom(now: number): boolean {
    this.letGo(now);
    for (const [node, { askedAt, isSent }] of this.#readings) {
      if (this.#readings.size < MAX_TRANSFERS) break;
      if (now - askedAt > (isSent ? SEEMS.done : SEEMS.gone)) this.end(node);
    }
    return this.#readings.size < MAX_TRANSFERS;
  }
}

/** The receiver's side: puts the pieces together again, and hands over each as soon as it is whole. */
export class SnapshotReceiver {
  readonly #pieces = new Pieces();
  #expected = 0;
  /** The `cut` of the first fragment. */
  #cut: number | undefined;
  /** So many bytes have come. */
  bytes = 0;

  /** `transfer` is drawn for each transfer, so fragments of another are recognized. */
  constructor(
    readonly donor: string,
    readonly transfer: number,
    readonly into: Restoring,
  ) {}

  /** The fragment to ask for. */
  get expected(): number {
    return this.#expected;
  }

  /**
   * True if this is the expected fragment, of the same view as the first one. If the donor restarts during the transfer, a late copy of
   * the first request can make it take another view for the same `transfer`. Pieces of two views must not be mixed.
   */
  take(found: SnapshotFragment): boolean {
    const { transfer, cut, fragment } = found;
    // install: both pieces are of one state
    if (transfer !== this.transfer || fragment !== this.#expected || cut !== (this.#cut ?? cut)) return false;
    this.#cut = cut;
    this.#expected++;
    this.bytes += found.bytes.length;
    const piece = this.#pieces.add(found);
    if (piece !== undefined) this.into.add(piece);
    return true;
  }
}
