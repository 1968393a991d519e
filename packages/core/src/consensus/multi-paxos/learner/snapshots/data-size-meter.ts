import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { formatForLog } from '../../../../replication/apply-errors.js';
import type { Replica } from '../../../../replication/replica.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';
import type { SnapshotWriter } from './snapshot-writer.js';

/** The average rate at which the groups of a thread are measured. It takes about 1% of a core for a state of small objects. */
const BYTES_PER_MS = 500;
/** Pause in ms between two chunks, so that the node can do its other work. */
const STEP_PAUSE_MS = 2;
/** A huge container blocks the thread while it is copied. A step of 30 ms delays the next measurement by 18 s, and one of 300 ms by 30 min. */
const pauseAfterStepMs = (stepMs: number): number => Math.min(20 * stepMs ** 2, 3_600_000);

/** All replicas of a group read their data at about the same time. Beyond both of these, that would delay the group's calls. */
const BUSY_GROUP = { bytes: 1024 * 1024, slotsPerSecond: 50 };

/** The time from which the groups of a thread may begin their next measurement. */
class Pace {
  readyAt = Number.NEGATIVE_INFINITY;
}

/**
 * Measures a replica's data on request, by reading a snapshot in small steps. The sizes of log entries do not show what a command overwrites
 * or deletes, and equal replicas write their durable snapshots at different times. A state machine that knows its size is not read, and
 * one that would block the node has only an estimate. A large, busy group writes durable snapshots regularly, and has their size.
 */
export class DataSizeMeter {
  /** The last measured size, or null before the first. */
  bytes: number | null = null;
  readonly #pace: Pace;
  /** The replica's next slot at the last measurement. */
  #measuredBelow: number | undefined;
  #lastRequest: { readonly at: number; readonly next: number };
  #isPending = false;
  #scan: { readonly next: number; readonly chunks: Iterator<Uint8Array>; bytes: number } | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Pick<Replica, 'next' | 'reportedBytes' | 'snapshotsInSteps' | 'snapshotOfData'>,
    private readonly snapshots: Pick<SnapshotWriter, 'estimate' | 'next' | 'size'>,
  ) {
    this.#pace = context.shared?.(Pace) ?? new Pace();
    this.#lastRequest = { at: context.now(), next: replica.next };
  }

  onMeasureData(): void {
    const { replica, snapshots } = this;
    const [now, last] = [this.context.now(), this.#lastRequest];
    this.#lastRequest = { at: now, next: replica.next };
    const isBusy = 1000 * (replica.next - last.next) > BUSY_GROUP.slotsPerSecond * (now - last.at);
    const knownBytes = replica.reportedBytes ?? (replica.snapshotsInSteps ? undefined : snapshots.estimate);
    if (knownBytes !== undefined) this.bytes = knownBytes;
    else if (isBusy && (this.bytes ?? snapshots.estimate) > BUSY_GROUP.bytes) {
      this.#endScan();
      if (snapshots.next > (this.#measuredBelow ?? 0)) [this.bytes, this.#measuredBelow] = [snapshots.size, snapshots.next];
    } else if (!this.#isPending && this.#measuredBelow !== replica.next) {
      const startAt = Math.max(this.#pace.readyAt, now);
      this.#pace.readyAt = startAt + (this.bytes ?? snapshots.estimate) / BYTES_PER_MS;
      this.#isPending = true;
      this.#startTimer(startAt - now);
    }
  }

  onMeasureStepTimer(): void {
    const { context } = this;
    const startedAt = context.now();
    try {
      if (this.#step()) this.#startTimer(STEP_PAUSE_MS);
      else this.#endScan();
    } catch (error) {
      context.logger.warn(`this node cannot measure the size of its data: ${formatForLog(error)}`);
      this.#endScan();
    }
    this.#pace.readyAt = Math.max(this.#pace.readyAt, startedAt + pauseAfterStepMs(context.now() - startedAt));
  }

  /** Reads one chunk. Returns false after the last one. */
  #step(): boolean {
    const scan = (this.#scan ??= { next: this.replica.next, chunks: this.replica.snapshotOfData()[Symbol.iterator](), bytes: 0 });
    const { done, value } = scan.chunks.next();
    if (done) [this.bytes, this.#measuredBelow] = [scan.bytes, scan.next];
    else scan.bytes += value.length;
    return !done;
  }

  #endScan(): void {
    if (this.#isPending) this.effects.stopTimer('measure');
    this.#scan?.chunks.return?.();
    [this.#scan, this.#isPending] = [undefined, false];
  }

  #startTimer(ms: number): void {
    this.effects.startTimer('measure', Math.ceil(ms), { kind: Kind.measureStepTimer });
  }
}
