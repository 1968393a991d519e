import type { ActorContext } from '../../actor/actor.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import { exposeGauges } from '../../actor/expose-computed-gauges.js';
import type { StateTransferGauges } from '../../status/built-in-gauges.js';
import { ChunkAssembler, fragmentsOf } from './chunk-assembler.js';
import type { NextStatePart, StatePart } from './messages.js';

const MAX_PART_BYTES = 48 * 1024;

const MAX_OUTGOING_SNAPSHOTS = 2;

interface OutgoingSnapshot {
  readonly to: Address;
  readonly parts: Iterator<StatePart>;
  last: StatePart;
  /**
   * True if the receiver has requested a part since `sendSnapshot` was last called. If not, the transfer has stalled and its last part is
   * resent.
   */
  goesOn: boolean;
  /**
   * True if this transfer has started or progressed since the sender last had to reject another transfer for lack of capacity. An inactive
   * transfer may be evicted.
   */
  isActive: boolean;
}

function* partsOf(snapshot: number, chunks: Iterable<Uint8Array>): Generator<StatePart, undefined> {
  let part = 0;
  for (const { bytes, ends } of fragmentsOf(chunks, MAX_PART_BYTES))
    yield { kind: 'part', snapshot, part: part++, bytes, ends: ends ? 'piece' : 'nothing' };
  yield { kind: 'part', snapshot, part, bytes: new Uint8Array(0), ends: 'snapshot' };
  return undefined;
}

/** Max time to wait for the next part before accepting a snapshot from another node, as a multiple of the reply timeout. */
const PART_TIMEOUT_FACTOR = 5;

/**
 * Sends snapshots to lagging replicas and receives them from others, for a role that does both. The receiver pulls one part at a
 * time. `retry` is the reply timeout in ms. The progress of an incoming snapshot appears in the node's status as `catchingUp`.
 */
export class StateTransfers {
  readonly #outgoing = new Map<string, OutgoingSnapshot>();
  /** The id of the incoming snapshot. */
  #snapshot: number | undefined;
  #next = 0;
  /** Time in ms at which the last part arrived. */
  #lastPartAt = 0;
  #chunks: Uint8Array[] = [];
  #assembler = new ChunkAssembler();
  #bytes = 0;
  /** The time in ms after which a stalled incoming transfer may be abandoned for another snapshot. */
  readonly #timeoutMs: number;

  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'random'> & Partial<Pick<ActorContext, 'gauges' | 'memory'>>,
    private readonly effects: Effects<StatePart | NextStatePart>,
    retry: number,
  ) {
    this.#timeoutMs = PART_TIMEOUT_FACTOR * retry;
    const isCopyingState = (): true | undefined => this.#catchUpStatus !== undefined || undefined;
    if (context.gauges !== undefined)
      exposeGauges<StateTransferGauges>(context.gauges, { catchingUp: () => this.#catchUpStatus, isCopyingState });
  }

  /** Undefined if no snapshot is being received, or its sender has gone silent. */
  get #catchUpStatus(): string | undefined {
    if (this.#snapshot === undefined || this.context.now() - this.#lastPartAt > this.#timeoutMs) return undefined;
    return `it is fetching the state of another node, and has ${Math.floor(this.#bytes / 1e6)} MB of it`;
  }

  /** Starts sending a snapshot, or resends the last part of a stalled transfer. */
  sendSnapshot(to: Address, snapshot: () => Iterable<Uint8Array>): void {
    let transfer = this.#outgoing.get(to.node);
    if (transfer === undefined) {
      if (this.#outgoing.size >= MAX_OUTGOING_SNAPSHOTS && !this.#evictIdle()) return;
      const parts = partsOf(this.context.random.uint32(), snapshot());
      transfer = { to, parts, last: parts.next().value as StatePart, goesOn: false, isActive: true };
      this.#outgoing.set(to.node, transfer);
    }
    if (!transfer.goesOn) this.effects.send(to, transfer.last);
    transfer.goesOn = false;
  }

  sendNextPart({ snapshot, part }: NextStatePart, { node }: Address): void {
    const transfer = this.#outgoing.get(node);
    if (transfer?.last.snapshot !== snapshot) return;
    // End the transfer if the receiver has the whole snapshot, or if it asks for part 0, which means that it has no record of this
    // snapshot.
    if (part === 0 || transfer.last.ends === 'snapshot') {
      this.#outgoing.delete(node);
      return;
    }
    transfer.goesOn = true;
    transfer.isActive = true;
    if (part === transfer.last.part + 1) transfer.last = transfer.parts.next().value as StatePart;
    if (part === transfer.last.part) this.effects.send(transfer.to, transfer.last);
  }

  /**
   * Evicts one idle transfer, so that an abandoned one does not retain its snapshot forever. Returns false if all are active: they
   * continue, and the rejected replica will ask again.
   */
  #evictIdle(): boolean {
    for (const [node, { isActive }] of this.#outgoing) if (!isActive) return this.#outgoing.delete(node);
    for (const transfer of this.#outgoing.values()) transfer.isActive = false;
    return false;
  }

  /** Handles a part and requests the next one. Returns the snapshot's chunks once it is complete. */
  receivePart({ snapshot, part, bytes, ends }: StatePart, from: Address): readonly Uint8Array[] | undefined {
    const now = this.context.now();
    if (part === 0 && this.#snapshot !== snapshot && (this.#snapshot === undefined || now - this.#lastPartAt > this.#timeoutMs)) {
      this.#snapshot = snapshot;
      this.#next = 0;
      this.#chunks = [];
      this.#assembler = new ChunkAssembler();
      this.#bytes = 0;
    }
    const isKnown = snapshot === this.#snapshot;
    if (isKnown && part === this.#next) {
      this.#next++;
      this.#lastPartAt = now;
      this.#bytes += bytes.length;
      const chunk = ends === 'snapshot' ? undefined : this.#assembler.add({ bytes: bytes.slice(), ends: ends === 'piece' });
      if (chunk !== undefined) this.#chunks.push(chunk);
    }
    this.effects.send(from, { kind: 'nextPart', snapshot, part: isKnown ? this.#next : 0 });
    if (!isKnown || ends !== 'snapshot' || part !== this.#next - 1) return undefined;
    const chunks = this.#chunks;
    this.#chunks = [];
    this.#snapshot = undefined;
    // The chunks and the replaced state are about to become garbage.
    this.context.memory?.stateReplaced?.();
    return chunks;
  }
}
