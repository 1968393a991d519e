import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Replica } from '../../../replication/replica.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type { MultiPaxosMessage } from '../messages.js';
import { DiskHeadroom } from './disk-headroom.js';
import { StateSize } from './state-size.js';

/**
 * Min pause after a snapshot before another is written only to close a log gap: `least` in ms, and `times` as a multiple of the last
 * snapshot's duration.
 */
const GAP_SNAPSHOT_COOLDOWN = { least: 60_000, times: 20 };
/**
 * Jitter: each snapshot is due earlier by a random fraction up to this value. Otherwise nodes that execute the same log would all snapshot
 * at once, and a large snapshot slows a node down.
 */
const MAX_JITTER_FRACTION = 0.25;
/** Snapshot size in bytes from which snapshots are written less often, to limit write amplification. */
const LARGE_SNAPSHOT_BYTES = 16 * 1024 * 1024;
/** Max fraction of `logBytes` that may accumulate before a large snapshot is due. The log is kept in memory and read at every start. */
const MAX_LOG_FRACTION = 0.25;
/** Fraction of the snapshot interval that applies to an on-disk state, whose checkpoint is cheap because it does not copy the state. */
const ON_DISK_INTERVAL_FRACTION = 0.25;

/** Passes the chunks through, and calls `tell` with their total size in bytes after the last one. */
export function* withByteCount(pieces: Iterable<Uint8Array>, tell: (bytes: number) => void): Generator<Uint8Array> {
  let size = 0;
  for (const piece of pieces) {
    size += piece.length;
    yield piece;
  }
  tell(size);
}

/**
 * Writes durable snapshots of this node's state, one at a time. A snapshot is due after a configured amount of log, or earlier if:
 *
 * - The local log has a gap, because the learner fetched entries from peers. Nothing beyond the gap could be recovered from this disk.
 * - Disk space is low and the snapshot frees more log than it occupies. New commands are refused, so they would never make it due.
 */
export class SnapshotWriter {
  /** Slots (and, in `#bytes`, bytes) executed since the last snapshot was started. */
  #slots = 0;
  #bytes = 0;
  readonly #room: DiskHeadroom;
  readonly #state: StateSize;
  #next: number;
  /** The first slot not covered by the snapshot being written; undefined if none is. */
  #writing: number | undefined;
  #begunAt = 0;
  #hasGap = false;
  /** The jittered fraction of `every` after which the next snapshot is due. */
  #share: number;
  /** A durable snapshot of all slots below this one has been requested. */
  #wanted = 0;
  /** Until this time, a log gap does not trigger a snapshot. */
  #restsUntil = Number.NEGATIVE_INFINITY;
  #bytesWritten = 0;

  /**
   * `every` is the snapshot interval in slots or bytes of log, whichever comes first. For a large snapshot, the interval grows to the
   * snapshot's own size, bounded by a fraction of `logBytes`. `lastSize` is the size in bytes of the restored snapshot.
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
    this.#room = new DiskHeadroom(context, every);
    this.#share = this.#drawShare();
  }

  /** The first slot not covered by a durable snapshot. */
  get next(): number {
    return this.#next;
  }

  /** The last known size of the state in bytes. */
  get size(): number {
    return this.replica.bytesOnDisk ?? this.#state.measured;
  }

  /** Estimated size in bytes of a snapshot taken now. */
  get estimate(): number {
    return this.replica.bytesOnDisk ?? this.#state.estimated;
  }

  /** True if a requested snapshot is not durable yet. */
  get isWanted(): boolean {
    return this.#next < this.#wanted;
  }

  /** Total bytes of snapshot data that the storage has consumed since startup. */
  get bytesWritten(): number {
    return this.#bytesWritten;
  }

  /** True if the last installed state, or a later one, is in a durable snapshot. Valid only immediately after `written`. */
  get hasSavedInstalled(): boolean {
    return this.#bytes < Number.POSITIVE_INFINITY;
  }

  get isRoomShort(): boolean {
    return this.#room.isShort;
  }

  /** Records that a slot of `bytes` bytes was executed. */
  executed(bytes: number): void {
    this.#slots++;
    this.#bytes += bytes;
    this.#state.executed(bytes);
  }

  /** Records that the learner executed entries that are missing from the local log. */
  missed(): void {
    this.#hasGap = true;
  }

  /** Requests a snapshot of all slots below `below`. */
  wanted(below: number): void {
    this.#wanted = Math.max(this.#wanted, below);
  }

  /** Makes a snapshot due, because the state came from another node and cannot be recovered from local data. */
  installed(): void {
    this.#bytes = Number.POSITIVE_INFINITY;
  }

  /** Starts a snapshot if one is due. `behind` is true if this node knows of chosen slots that it has not executed. */
  writeIfDue(behind: boolean): void {
    if (this.#writing !== undefined || !this.#isDue(behind)) return;
    this.#hasGap = false;
    this.#begunAt = this.context.now();
    this.#slots = 0;
    this.#bytes = 0;
    this.#share = this.#drawShare();
    this.#writing = this.replica.next;
    const { syncing } = this.replica;
    // The sync covers only the commands applied so far, so take the snapshot now to keep later commands out of it.
    const state = syncing === undefined ? { [Symbol.iterator]: () => this.#pieces() } : [...this.#pieces()];
    this.effects.checkpoint(state, { kind: 'checkpointed' }, syncing);
    if (this.context.tracing) this.effects.trace({ event: 'snapshot', next: this.replica.next } satisfies ConsensusEvent);
  }

  #drawShare(): number {
    return 1 - (this.context.random.uint32() / 2 ** 32) * MAX_JITTER_FRACTION;
  }

  /**
   * Serializes the state as of the moment when the storage has space and starts writing. That may be later than the request, and may happen
   * more than once.
   */
  #pieces(): Generator<Uint8Array> {
    return this.#metered(withByteCount(this.replica.checkpoint(), (bytes) => this.#state.measure(bytes)));
  }

  *#metered(pieces: Iterable<Uint8Array>): Generator<Uint8Array> {
    for (const piece of pieces) {
      this.#bytesWritten += piece.length;
      yield piece;
    }
  }

  /** Factor applied to the snapshot interval, relative to that of a small in-memory state. */
  get #stretch(): number {
    const { bytes } = this.every;
    if (this.replica.bytesOnDisk !== undefined) return ON_DISK_INTERVAL_FRACTION;
    return this.size < LARGE_SNAPSHOT_BYTES ? 1 : Math.max(1, Math.min(this.size, this.logBytes * MAX_LOG_FRACTION) / bytes);
  }

  #isDue(behind: boolean): boolean {
    const { slots, bytes } = this.every;
    const part = this.#share * this.#stretch;
    const closesGap = this.#hasGap && !behind && this.context.now() >= this.#restsUntil;
    const isWanted = this.#next < this.#wanted && this.replica.next >= this.#wanted;
    // Until a checkpoint refers to the on-disk state, a restart would have to redo all the work.
    const isFirst = this.#next === 0 && this.#slots > 0 && this.replica.bytesOnDisk !== undefined;
    if (isFirst || closesGap || isWanted || this.#slots >= slots * part || this.#bytes >= bytes * part) return true;
    return this.#bytes >= Math.max(this.#room.leastLogged, this.size) && this.#room.isShort;
  }

  /** Records that the snapshot being written is durable. */
  written(): void {
    this.replica.saved();
    this.#next = this.#writing ?? this.#next;
    this.#writing = undefined;
    const now = this.context.now();
    this.context.meter?.duration('snapshot', now - this.#begunAt);
    this.#restsUntil = now + Math.max(GAP_SNAPSHOT_COOLDOWN.least, GAP_SNAPSHOT_COOLDOWN.times * (now - this.#begunAt));
    if (this.context.tracing) this.effects.trace({ event: 'snapshotted', next: this.#next } satisfies ConsensusEvent);
  }
}
