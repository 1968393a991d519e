import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Replica } from '../../../replication/replica.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { SnapshotWriter } from './snapshot-writer.js';

/** Max time in ms that a stop waits for a stalled snapshot on a nearly full disk. */
const FULL_DISK_TIMEOUT_MS = 1000;

/**
 * Writes a learner's final snapshot during an orderly stop. The learner first executes every slot that its node has voted for, as long as
 * that makes progress. Then it stops executing and writes a snapshot, so that the next start, possibly of a different program, replays
 * nothing.
 */
export class FinalSnapshot {
  #phase: 'running' | 'draining' | 'writing' | 'abandoned' = 'running';
  /** All slots below this one are known to be chosen. */
  #chosenEnd = 0;
  /** The slot after this node's last vote; infinite until the local acceptor has responded. */
  #votedEnd = 0;
  #last = { progress: 0, at: 0 };

  /** `retryMs` is how long draining waits for the next slot. */
  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'logger' | 'address'>,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly retryMs: number,
    private readonly replica: Pick<Replica, 'next'>,
    private readonly snapshots: Pick<SnapshotWriter, 'wanted' | 'isWanted' | 'bytesWritten' | 'isRoomShort'>,
  ) {}

  /** True if the state must not change any more. */
  get isFrozen(): boolean {
    return this.#phase === 'writing' || this.#phase === 'abandoned';
  }

  /** True if the node may stop. */
  get isDone(): boolean {
    return this.#phase === 'abandoned' || (this.#phase === 'writing' && !this.snapshots.isWanted);
  }

  /** A counter that increases while draining or writing makes progress. */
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

  /**
   * Starts the snapshot once draining is complete. Call after executing entries. `isTrusted` is false if the state must not be saved at
   * all.
   */
  advance(isTrusted: boolean): void {
    if (this.#phase !== 'draining') return;
    if (!isTrusted) this.#phase = 'abandoned';
    else if (this.replica.next >= Math.max(this.#chosenEnd, this.#votedEnd)) {
      this.#phase = 'writing';
      this.snapshots.wanted(this.replica.next);
    }
  }

  /** Called periodically. Ends draining if it has stalled, and abandons a snapshot that is stalled on a full disk. */
  checkProgress(): void {
    if (this.isDone) return;
    if (this.progress === this.#last.progress) {
      // The remaining slots are undecided or unavailable, so stop waiting for them.
      this.#chosenEnd = this.#votedEnd = 0;
      if (this.snapshots.isRoomShort && this.context.now() - this.#last.at >= FULL_DISK_TIMEOUT_MS) {
        this.#phase = 'abandoned';
        return this.context.logger.warn('there is not enough disk space for a final snapshot, so the next start replays the log');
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
