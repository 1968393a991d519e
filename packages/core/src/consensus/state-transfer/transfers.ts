import type { ActorContext } from '../../actor/actor.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import { exposeGauges } from '../../actor/gauges.js';
import { ChunkAssembler, fragmentsOf } from './fragments.js';
import type { NextStatePart, StatePart } from './messages.js';

/** Max bytes of snapshot data in one part. */
const MAX_PART_BYTES = 48 * 1024;

/** Max number of snapshots being sent concurrently. */
const MAX_OUTGOING_SNAPSHOTS = 2;

interface OutgoingSnapshot {
  readonly to: Address;
  readonly parts: Iterator<StatePart>;
  last: StatePart;
  /** True if the receiver has requested a part since the last call of `help`. */
  goesOn: boolean;
  /** True if this transfer started, or a part was requested, since the sender last rejected another transfer for lack of capacity. */
  isWanted: boolean;
}

function* partsOf(snapshot: number, pieces: Iterable<Uint8Array>): Generator<StatePart, undefined> {
  let part = 0;
  for (const { bytes, ends } of fragmentsOf(pieces, MAX_PART_BYTES))
    yield { kind: 'part', snapshot, part: part++, bytes, ends: ends ? 'piece' : 'nothing' };
  yield { kind: 'part', snapshot, part, bytes: new Uint8Array(0), ends: 'snapshot' };
  return undefined;
}

/** Sends snapshots to replicas that lag too far behind. The receiver pulls one part at a time. */
export class StateSender {
  readonly #sending = new Map<string, OutgoingSnapshot>();

  constructor(private readonly effects: Effects<StatePart | NextStatePart>) {}

  /** Starts sending a snapshot, or resends the last part of a stalled transfer. `snapshot` creates the snapshot and a random id for it. */
  help(to: Address, snapshot: () => { readonly name: number; readonly pieces: Iterable<Uint8Array> }): void {
    let sending = this.#sending.get(to.node);
    if (sending === undefined) {
      if (this.#sending.size >= MAX_OUTGOING_SNAPSHOTS && !this.#makesRoom()) return;
      const { name, pieces } = snapshot();
      const parts = partsOf(name, pieces);
      sending = { to, parts, last: parts.next().value as StatePart, goesOn: false, isWanted: true };
      this.#sending.set(to.node, sending);
    }
    if (!sending.goesOn) this.effects.send(to, sending.last);
    sending.goesOn = false;
  }

  next({ snapshot, part }: NextStatePart, { node }: Address): void {
    const sending = this.#sending.get(node);
    if (sending?.last.snapshot !== snapshot) return;
    // The receiver does not know this snapshot, or has all of it.
    if (part === 0 || sending.last.ends === 'snapshot') {
      this.#sending.delete(node);
      return;
    }
    sending.goesOn = true;
    sending.isWanted = true;
    if (part === sending.last.part + 1) sending.last = sending.parts.next().value as StatePart;
    if (part === sending.last.part) this.effects.send(sending.to, sending.last);
  }

  /**
   * Evicts one idle transfer, so that an abandoned one does not retain its snapshot forever. Returns false if all are active: they
   * continue, and the rejected replica will ask again.
   */
  #makesRoom(): boolean {
    for (const [node, { isWanted }] of this.#sending) if (!isWanted) return this.#sending.delete(node);
    for (const sending of this.#sending.values()) sending.isWanted = false;
    return false;
  }
}

/** Reassembles another replica's snapshot from its parts. */
export class StateReceiver {
  #snapshot: number | undefined;
  #next = 0;
  /** Time in ms at which the last part arrived. */
  #at = 0;
  #pieces: Uint8Array[] = [];
  #fragments = new ChunkAssembler();
  #bytes = 0;

  /** `patience` is the time in ms after which a stalled transfer may be abandoned for another snapshot. */
  constructor(
    private readonly effects: Effects<StatePart | NextStatePart>,
    private readonly context: Pick<ActorContext, 'now'>,
    private readonly patience: number,
  ) {}

  /** Bytes received of the snapshot in transfer; undefined if there is none, or its sender has timed out. */
  get bytes(): number | undefined {
    return this.#snapshot === undefined || this.context.now() - this.#at > this.patience ? undefined : this.#bytes;
  }

  /** Handles a part and requests the next one. Returns the snapshot's chunks once it is complete. */
  part({ snapshot, part, bytes, ends }: StatePart, from: Address): readonly Uint8Array[] | undefined {
    const now = this.context.now();
    if (part === 0 && this.#snapshot !== snapshot && (this.#snapshot === undefined || now - this.#at > this.patience)) {
      this.#snapshot = snapshot;
      this.#next = 0;
      this.#pieces = [];
      this.#fragments = new ChunkAssembler();
      this.#bytes = 0;
    }
    const isKnown = snapshot === this.#snapshot;
    if (isKnown && part === this.#next) {
      this.#next++;
      this.#at = now;
      this.#bytes += bytes.length;
      const piece = ends === 'snapshot' ? undefined : this.#fragments.add({ bytes: bytes.slice(), ends: ends === 'piece' });
      if (piece !== undefined) this.#pieces.push(piece);
    }
    this.effects.send(from, { kind: 'nextPart', snapshot, part: isKnown ? this.#next : 0 });
    if (!isKnown || ends !== 'snapshot' || part !== this.#next - 1) return undefined;
    const pieces = this.#pieces;
    this.#pieces = [];
    this.#snapshot = undefined;
    return pieces;
  }
}

/** Max time to wait for the next part before accepting a snapshot from another node, as a multiple of the reply timeout. */
const PART_TIMEOUT_FACTOR = 5;

/**
 * State transfer: combines a snapshot sender and receiver, for a role that does both. `retry` is the reply timeout in ms. The gauge
 * `catchingUp` reports the progress of an incoming snapshot.
 */
export class StateTransfers {
  readonly #sender: StateSender;
  readonly #receiver: StateReceiver;

  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'random'> & Partial<Pick<ActorContext, 'gauges'>>,
    effects: Effects<StatePart | NextStatePart>,
    retry: number,
  ) {
    this.#sender = new StateSender(effects);
    this.#receiver = new StateReceiver(effects, context, PART_TIMEOUT_FACTOR * retry);
    if (context.gauges !== undefined) exposeGauges(context.gauges, { catchingUp: () => this.#lacks });
  }

  get #lacks(): string | undefined {
    const { bytes } = this.#receiver;
    return bytes === undefined ? undefined : `it fetches the state of another node, and has ${Math.floor(bytes / 1e6)} MB of it`;
  }

  /** Starts sending a snapshot, or resends the last part of a stalled transfer. */
  help(to: Address, snapshot: () => Iterable<Uint8Array>): void {
    this.#sender.help(to, () => ({ name: this.context.random.uint32(), pieces: snapshot() }));
  }

  nextPart(message: NextStatePart, from: Address): void {
    this.#sender.next(message, from);
  }

  /** Handles a received part. Returns the snapshot's chunks once it is complete. */
  part(message: StatePart, from: Address): readonly Uint8Array[] | undefined {
    return this.#receiver.part(message, from);
  }
}
