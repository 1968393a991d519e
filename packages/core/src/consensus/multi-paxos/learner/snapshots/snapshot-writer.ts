import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Replica } from '../../../../replication/replica.js';
import type { ConsensusEvent } from '../../../trace-events.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';
import { DiskHeadroom } from '../../shared/disk-headroom.js';
import { LogMemory } from '../../shared/log-memory.js';
import { StateSizeEstimator } from './state-size-estimator.js';

/**
 * Min pause after a snapshot before another is written only because the local log lacks entries that were fetched from peers. `least` is in
 * ms, and `times` is a multiple of the last snapshot's duration; the longer pause applies.
 */
const GAP_SNAPSHOT_COOLDOWN = { least: 60_000, times: 20 };
/**
 * Number of snapshots after a change of the membership to which the min pause in ms does not apply. A distant acceptor misses the proposals
 * of a new era until it has learned of that era, so its log gets further gaps just after the snapshot that the change requires.
 */
const PROMPT_GAP_SNAPSHOTS = 2;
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

/** Passes the chunks through, and calls `onTotal` with their total size in bytes after the last one. */
export function* withByteCount(chunks: Iterable<Uint8Array>, onTotal: (bytes: number) => void): Generator<Uint8Array> {
  let size = 0;
  for (const chunk of chunks) {
    size += chunk.length;
    yield chunk;
  }
  onTotal(size);
}

/**
 * Writes durable snapshots of this node's state, one at a time. A snapshot is due after a configured amount of log, or earlier if:
 *
 * - The local log has a gap, because the learner fetched entries from peers. Nothing beyond the gap could be recovered from this disk.
 * - The logs of the node's groups exceed their part of the memory budget.
 * - Disk space is low and the snapshot frees more log than it occupies. New commands are refused, so they would never make it due.
 *
 * With `EXTRA_SNAPSHOT_PAUSE`, extra snapshots follow commands. They do not postpone the ordinary ones, and include the change feed since
 * the last ordinary one, which a replay of the log would otherwise have restored.
 */
export class SnapshotWriter {
  readonly logMemory: LogMemory;
  /** Number of slots executed since the last snapshot was started. */
  #slots = 0;
  /** Bytes of log executed since the last snapshot was started. */
  #bytes = 0;
  readonly #headroom: DiskHeadroom;
  readonly #stateSize: StateSizeEstimator;
  /** The size of an on-disk state at the last check for a due snapshot. */
  #bytesOnDisk: number | undefined;
  #next: number;
  /** The first slot not covered by a durable ordinary snapshot. */
  #ordinaryNext: number;
  #isWritingExtra = false;
  /** The first slot not covered by the snapshot being written; undefined if none is. */
  #writingBelow: number | undefined;
  #startedAt = 0;
  #hasGap = false;
  /** The jittered fraction of `interval` after which the next snapshot is due. */
  #jitterFactor: number;
  /** A durable snapshot of all slots below this one has been requested. */
  #requestedBelow = 0;
  /** Until this time, no snapshot is written merely because the local log lacks entries that were fetched from peers. */
  #cooldownUntil = Number.NEGATIVE_INFINITY;
  /** The end of the part of that pause which depends on the last snapshot's duration. */
  #shortCooldownUntil = Number.NEGATIVE_INFINITY;
  /** The membership in the last snapshot, and the number of snapshots that have had it. */
  #lastMembership: { readonly membership: Replica['membership']; readonly snapshots: number };
  /** Total bytes of snapshot data that the storage has consumed since startup. */
  bytesWritten = 0;

  /**
   * `interval` is the snapshot interval in slots or bytes of log, whichever comes first. For a large snapshot, the interval grows to the
   * snapshot's own size, bounded by a fraction of `logBytes`. `lastSize` is the size in bytes of the restored snapshot.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly interval: { readonly slots: number; readonly bytes: number },
    private readonly replica: Pick<Replica, 'next' | 'checkpoint' | 'checkpointSync' | 'onCheckpointDurable' | 'isOnDisk' | 'bytesOnDisk'> &
      Partial<Pick<Replica, 'needsCheckpoint' | 'onCheckpointRequested' | 'membership' | 'changes' | 'extraSnapshotPauseMs'>>,
    private readonly logBytes = 0,
    lastSize = 0,
  ) {
    this.#stateSize = new StateSizeEstimator(lastSize);
    this.#next = replica.next;
    // The feed of a restored extra snapshot begins at the last ordinary one.
    this.#ordinaryNext = (replica.extraSnapshotPauseMs && replica.changes?.first) ?? replica.next;
    this.#lastMembership = { membership: replica.membership, snapshots: PROMPT_GAP_SNAPSHOTS };
    this.#headroom = new DiskHeadroom(context, interval);
    this.logMemory = new LogMemory(context, interval.bytes, () => (replica.isOnDisk ? 0 : this.#stateSize.measured));
    this.#jitterFactor = this.#drawJitterFactor();
  }

  /** The first slot not covered by a durable snapshot. */
  get next(): number {
    return this.#next;
  }

  /** The last known size of the state in bytes. */
  get size(): number {
    return this.replica.bytesOnDisk ?? this.#stateSize.measured;
  }

  /** Estimated size in bytes of a snapshot taken now. */
  get estimate(): number {
    return this.replica.bytesOnDisk ?? this.#stateSize.estimated;
  }

  /** True while a snapshot that was explicitly requested through `request` is not durable yet. */
  get isRequested(): boolean {
    return this.#ordinaryNext < this.#requestedBelow;
  }

  /**
   * True if the last state received from another node, or a later state, is in a durable local snapshot. Valid only immediately after
   * `onDurable`.
   */
  get hasSavedInstalled(): boolean {
    return this.#bytes < Number.POSITIVE_INFINITY;
  }

  get isDiskSpaceLow(): boolean {
    return this.#headroom.isLow;
  }

  executed(bytes: number): void {
    this.#slots++;
    this.#bytes += bytes;
    this.#stateSize.addExecutedBytes(bytes);
    this.logMemory.addExecutedBytes(bytes);
  }

  /** Records that the learner executed entries that are missing from the local log. */
  recordGap(): void {
    this.#hasGap = true;
  }

  /** Requests a durable snapshot that includes all slots below `below`, without waiting for the regular snapshot interval. */
  request(below: number): void {
    this.#requestedBelow = Math.max(this.#requestedBelow, below);
  }

  /** Makes a snapshot due, because the state came from another node and cannot be recovered from local data. */
  onStateInstalled(): void {
    this.#bytes = Number.POSITIVE_INFINITY;
  }

  /**
   * Starts writing a snapshot of the state if one is due and none is being written. `behind` is true if this node knows of chosen slots
   * that it has not executed.
   */
  writeIfDue(behind: boolean): void {
    if (this.#writingBelow !== undefined) return;
    if (!this.#isDue(behind)) return this.#writeExtraIfDue();
    this.#hasGap = false;
    this.#lastMembership = { membership: this.replica.membership, snapshots: this.#snapshotsOfMembership + 1 };
    this.#slots = 0;
    this.#bytes = 0;
    this.logMemory.onSnapshotStarted();
    this.#jitterFactor = this.#drawJitterFactor();
    this.#write();
  }

  /** Starts an extra snapshot if commands were executed since the last snapshot, or a timer if the pause has not passed. */
  #writeExtraIfDue(): void {
    const { extraSnapshotPauseMs, changes } = this.replica;
    if (extraSnapshotPauseMs === undefined || (changes?.last ?? -1) < this.#next || this.#headroom.isLow) return;
    const pauseMs = extraSnapshotPauseMs(this.#stateSize.estimated + (this.replica.bytesOnDisk ?? 0));
    if (pauseMs === undefined) return;
    const waitMs = this.#startedAt + pauseMs - this.context.now();
    if (waitMs > 0) this.effects.startTimer('extraSnapshot', Math.ceil(waitMs), { kind: Kind.continueExecution });
    else this.#write(this.#ordinaryNext);
  }

  /** `changesFrom` is given for an extra snapshot. */
  #write(changesFrom?: number): void {
    this.#isWritingExtra = changesFrom !== undefined;
    this.#startedAt = this.context.now();
    this.#writingBelow = this.replica.next;
    this.replica.onCheckpointRequested?.();
    const { checkpointSync } = this.replica;
    // For a state machine that syncs its own files, serialize now rather than lazily. The sync covers only the commands applied so far, so
    // later ones must stay out of the snapshot.
    const state =
      checkpointSync === undefined ? { [Symbol.iterator]: () => this.#serialize(changesFrom) } : [...this.#serialize(changesFrom)];
    this.effects.checkpoint(state, { kind: Kind.checkpointDurable }, checkpointSync);
    if (this.context.tracing) this.effects.trace({ event: 'snapshot', next: this.replica.next } satisfies ConsensusEvent);
  }

  #drawJitterFactor(): number {
    return 1 - (this.context.random.uint32() / 2 ** 32) * MAX_JITTER_FRACTION;
  }

  /**
   * Serializes the state as of the moment when the storage has space and starts writing. That may be later than the request, and may happen
   * more than once.
   */
  #serialize(changesFrom: number | undefined): Generator<Uint8Array> {
    return this.#countingBytes(withByteCount(this.replica.checkpoint(changesFrom), (bytes) => this.#stateSize.recordSnapshotSize(bytes)));
  }

  *#countingBytes(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
    for (const chunk of chunks) {
      this.bytesWritten += chunk.length;
      yield chunk;
    }
  }

  /**
   * Factor by which the configured snapshot interval is scaled: below 1 for an on-disk state, whose checkpoints are cheap, and above 1 for
   * a large in-memory state.
   */
  get #intervalFactor(): number {
    const { bytes } = this.interval;
    if (this.#bytesOnDisk !== undefined) return ON_DISK_INTERVAL_FRACTION;
    return this.size < LARGE_SNAPSHOT_BYTES ? 1 : Math.max(1, Math.min(this.size, this.logBytes * MAX_LOG_FRACTION) / bytes);
  }

  get #snapshotsOfMembership(): number {
    return this.#lastMembership.membership === this.replica.membership ? this.#lastMembership.snapshots : 0;
  }

  get #hasCooledDown(): boolean {
    return this.context.now() >= (this.#snapshotsOfMembership < PROMPT_GAP_SNAPSHOTS ? this.#shortCooldownUntil : this.#cooldownUntil);
  }

  #isDue(behind: boolean): boolean {
    this.#bytesOnDisk = this.replica.bytesOnDisk;
    const { slots, bytes } = this.interval;
    const factor = this.#jitterFactor * this.#intervalFactor;
    const closesGap = this.#hasGap && !behind && this.#hasCooledDown;
    const isRequested = this.isRequested && this.replica.next >= this.#requestedBelow;
    // Take the first snapshot of an on-disk state immediately. Until one refers to that state, a restart would have to replay the whole
    // log.
    const isFirst = this.#next === 0 && this.#slots > 0 && this.#bytesOnDisk !== undefined;
    if (isFirst || closesGap || isRequested || this.#slots >= slots * factor || this.#bytes >= bytes * factor) return true;
    if (this.logMemory.isExceeded(this.#jitterFactor) || this.replica.needsCheckpoint) return true;
    return this.#bytes >= Math.max(this.#headroom.minLoggedBytes, this.size) && this.#headroom.isLow;
  }

  onDurable(): void {
    this.replica.onCheckpointDurable();
    this.#next = this.#writingBelow ?? this.#next;
    if (!this.#isWritingExtra) this.#ordinaryNext = this.#next;
    this.#writingBelow = undefined;
    const now = this.context.now();
    this.logMemory.onSnapshotDurable(now - this.#startedAt);
    this.context.meter?.duration('snapshot', now - this.#startedAt);
    this.#shortCooldownUntil = now + GAP_SNAPSHOT_COOLDOWN.times * (now - this.#startedAt);
    this.#cooldownUntil = Math.max(now + GAP_SNAPSHOT_COOLDOWN.least, this.#shortCooldownUntil);
    if (this.context.tracing) this.effects.trace({ event: 'snapshotted', next: this.#next } satisfies ConsensusEvent);
  }
}
