import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Replica } from '../../../replication/replica.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type { MultiPaxosMessage } from '../messages.js';
import { FreeRoom } from './free-room.js';
import { StateSize } from './state-size.js';

/** The pause between two snapshots that are only written for a gap: in ms, and as a multiple of the time that the last one took. */
const GAP_PAUSE = { least: 60_000, times: 20 };
/**
 * By up to this part a snapshot is due earlier, which is drawn for each: nodes that execute the same log would all write theirs at once, and
 * a large one slows a node down.
 */
const MOST_EARLY = 0.25;
/** Bytes of a snapshot from which on it is written more seldom, so that the disk does not write many times what callers do. */
const LARGE = 16 * 1024 * 1024;
/** A log may hold so much before a large one is due, as a part of what it can hold at all: it is kept in memory, and read at each start. */
const MOST_LOGGED = 0.25;
/** A state on disk writes no copy of itself, so its checkpoint is due after this part already. */
const ON_DISK = 0.25;

/** The same pieces; `tell` is called with the sum of their bytes after the last. */
export function* counted(pieces: Iterable<Uint8Array>, tell: (bytes: number) => void): Generator<Uint8Array> {
  let size = 0;
  for (const piece of pieces) {
    size += piece.length;
    yield piece;
  }
  tell(size);
}

/**
 * Keeps the state of this node in durable snapshots, one at a time. A new one is due after a certain amount of the log, and earlier
 *
 * - if the log of this node has a gap, because the learner got the entries from others: from this disk alone, nobody could read beyond
 *   the gap;
 * - if room is short and the snapshot frees more of the log than it takes: no further commands would make it due, since they are refused.
 */
export class SnapshotWriter {
  /** How much was executed since the last snapshot was begun. */
  #slots = 0;
  #bytes = 0;
  readonly #room: FreeRoom;
  readonly #state: StateSize;
  #next: number;
  /** Everything below it is in the snapshot that is being written. */
  #writing: number | undefined;
  #begunAt = 0;
  #hasGap = false;
  /** The part of `every` after which the next one is due. */
  #share: number;
  /** Others wait until everything below it is in a durable snapshot. */
  #wanted = 0;
  /** Until then a gap is no reason for a snapshot. */
  #restsUntil = Number.NEGATIVE_INFINITY;
  #bytesWritten = 0;

  /**
   * `every`: a snapshot is due after this much of the log, in slots or bytes, whichever comes first; a large one after as much log as it has bytes itself,
   * within `logBytes`. `lastSize`: bytes of the snapshot that was restored.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly every: { readonly slots: number; readonly bytes: number },
    private readonly replica: Pick<Replica, 'next' | 'checkpoint' | 'syncing' | 'saved' | 'bytesOnDisk'>,
    private readonly logBytes = 0,
    lastSize = 0,
  ) {
    this.#state = new StateSize(lastSize);
    this.#next = replica.next;
    this.#room = new FreeRoom(context, every);
    this.#share = this.#drawShare();
  }

  /** Everything below it is in a durable snapshot. */
  get next(): number {
    return this.#next;
  }

  /** Bytes of the state, as far as that is known. */
  get size(): number {
    return this.replica.bytesOnDisk ?? this.#state.measured;
  }

  /** About how many bytes one would have now. */
  get estimate(): number {
    return this.replica.bytesOnDisk ?? this.#state.estimated;
  }

  /** Whether somebody waits for a snapshot of what is executed. */
  get isWanted(): boolean {
    return this.#next < this.#wanted;
  }

  /** Bytes of all snapshots that the storage has read since the start. */
  get bytesWritten(): number {
    return this.#bytesWritten;
  }

  get isRoomShort(): boolean {
    return this.#room.isShort;
  }

  /** A slot was executed. */
  executed(bytes: number): void {
    this.#slots++;
    this.#bytes += bytes;
    this.#state.executed(bytes);
  }

  /** Entries were executed that the log of this node does not have. */
  missed(): void {
    this.#hasGap = true;
  }

  /** Others wait for a snapshot of everything below `below`. */
  wanted(below: number): void {
    this.#wanted = Math.max(this.#wanted, below);
  }

  /** The state came from another node, and cannot be restored from the data of this one. */
  installed(): void {
    this.#bytes = Number.POSITIVE_INFINITY;
  }

  /** `behind`: more is chosen than was executed, as far as this node knows. */
  writeIfDue(behind: boolean): void {
    if (this.#writing !== undefined || !this.#isDue(behind)) return;
    this.#hasGap = false;
    this.#begunAt = this.context.now();
    this.#slots = 0;
    this.#bytes = 0;
    this.#share = this.#drawShare();
    this.#writing = this.replica.next;
    const { syncing } = this.replica;
    // What is to be synced is what was applied until now, so later commands must not get into the snapshot.
    const state = syncing === undefined ? { [Symbol.iterator]: () => this.#pieces() } : [...this.#pieces()];
    this.effects.checkpoint(state, { kind: 'checkpointed' }, syncing);
    if (this.context.tracing) this.effects.trace({ event: 'snapshot', next: this.replica.next } satisfies ConsensusEvent);
  }

  #drawShare(): number {
    return 1 - (this.context.random.uint32() / 2 ** 32) * MOST_EARLY;
  }

  /** The state as it is when the storage has room for it, and begins: later than it was asked, perhaps, and more than once. */
  #pieces(): Generator<Uint8Array> {
    return this.#metered(counted(this.replica.checkpoint(), (bytes) => this.#state.measure(bytes)));
  }

  *#metered(pieces: Iterable<Uint8Array>): Generator<Uint8Array> {
    for (const piece of pieces) {
      this.#bytesWritten += piece.length;
      yield piece;
    }
  }

  /** How many times as much log as for a small one. */
  get #stretch(): number {
    const { bytes } = this.every;
    if (this.replica.bytesOnDisk !== undefined) return ON_DISK;
    return this.size < LARGE ? 1 : Math.max(1, Math.min(this.size, this.logBytes * MOST_LOGGED) / bytes);
  }

  #isDue(behind: boolean): boolean {
    const { slots, bytes } = this.every;
    const part = this.#share * this.#stretch;
    const closesGap = this.#hasGap && !behind && this.context.now() >= this.#restsUntil;
    const isWanted = this.#next < this.#wanted && this.replica.next >= this.#wanted;
    // Until a checkpoint names what is on disk, a start would have to do all of it again.
    const isFirst = this.#next === 0 && this.#slots > 0 && this.replica.bytesOnDisk !== undefined;
    if (isFirst || closesGap || isWanted || this.#slots >= slots * part || this.#bytes >= bytes * part) return true;
    return this.#bytes >= Math.max(this.#room.leastLogged, this.size) && this.#room.isShort;
  }

  /** The one that was being written is durable. */
  written(): void {
    this.replica.saved();
    this.#next = this.#writing ?? this.#next;
    this.#writing = undefined;
    const now = this.context.now();
    this.context.meter?.duration('snapshot', now - this.#begunAt);
    this.#restsUntil = now + Math.max(GAP_PAUSE.least, GAP_PAUSE.times * (now - this.#begunAt));
    if (this.context.tracing) this.effects.trace({ event: 'snapshotted', next: this.#next } satisfies ConsensusEvent);
  }
}
