import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Replica } from '../../../replication/replica.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { SnapshotWriter } from './snapshot-writer.js';

/** How long a stop waits for a snapshot that makes no progress on a disk that is nearly full. */
const FULL_DISK_TIMEOUT_MS = 1000;

/**
 * The last work of a learner in an orderly stop. It first executes every slot that its node has voted for, as long as that makes
 * progress. Then it executes nothing more and writes a snapshot, so the next start, perhaps of another program, replays nothing.
 */
export class FinalSnapshot {
  #phase: 'running' | 'draining' | 'writing' | 'abandoned' = 'running';
  /** Slots below it are known to be chosen. */
  #chosenEnd = 0;
  /** The slot after the last vote of this node; infinite until its acceptor has answered. */
  #votedEnd = 0;
  #last = { progress: 0, at: 0 };

  /** `retryMs`: how long draining waits for the next slot. */
  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'logger' | 'address'>,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly retryMs: number,
    private readonly replica: Pick<Replica, 'next'>,
    private readonly snapshots: Pick<SnapshotWriter, 'wanted' | 'isWanted' | 'bytesWritten' | 'isRoomShort'>,
  ) {}

  /** Whether the state must stay as it is. */
  get isFrozen(): boolean {
    return this.#phase === 'writing' || this.#phase === 'abandoned';
  }

  /** Whether the node may stop. */
  get isDone(): boolean {
    return this.#phase === 'abandoned' || (this.#phase === 'writing' && !this.snapshots.isWanted);
  }

  /** Grows while the work advances. */
  get progress(): number {
    return this.replica.next + this.snapshots.bytesWritten;
  }

  begin(chosenEnd: number, hasAcceptor: boolean): void {
    if (this.#phase !== 'running') return;
    this.#phase = 'draining';
    this.#chosenEnd = chosenEnd;
    if (hasAcceptor) {
      this.#votedEnd = Number.POSITIVE_INFINITY;
      this.effects.send(this.context.address('acceptor'), { kind: 'resume', next: this.replica.next, wantsVotedEnd: true });
    }
    this.#watch();
  }

  votedEnd(end: number): void {
    this.#votedEnd = end;
  }

  /** Call it after executing. `isTrusted`: whether the state may be saved at all. */
  advance(isTrusted: boolean): void {
    if (this.#phase !== 'draining') return;
    if (!isTrusted) this.#phase = 'abandoned';
    else if (this.replica.next >= Math.max(this.#chosenEnd, this.#votedEnd)) {
      this.#phase = 'writing';
      this.snapshots.wanted(this.replica.next);
    }
  }

  /** By timer. */
  checkProgress(): void {
    if (this.isDone) return;
    if (this.progress === this.#last.progress) {
      // The remaining slots are not decided, or not available.
      this.#chosenEnd = this.#votedEnd = 0;
      if (this.snapshots.isRoomShort && this.context.now() - this.#last.at >= FULL_DISK_TIMEOUT_MS) {
        this.#phase = 'abandoned';
        return this.context.logger.warn('the disk has no room for a final snapshot, so the next start replays the log');
      }
    }
    this.#watch();
  }

  #watch(): void {
    const { progress } = this;
    if (progress !== this.#last.progress) this.#last = { progress, at: this.context.now() };
    this.effects.startTimer('stop', this.retryMs, { kind: 'stopTimer' });
  }
}
