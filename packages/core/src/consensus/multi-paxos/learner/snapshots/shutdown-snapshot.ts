import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Entry } from '../../../../replication/log/entry.js';
import type { Replica } from '../../../../replication/replica.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';
import type { RecentLog } from '../recent-log.js';
import type { SnapshotWriter } from './snapshot-writer.js';

/** Max time in ms that a stopping node waits for its final snapshot while that is stalled on a nearly full disk. */
const FULL_DISK_TIMEOUT_MS = 1000;
/** Max time in ms that a stopping node, after its remaining slots, waits for other replicas to confirm its state while the log grows. */
const DISPUTE_TIMEOUT_MS = 5000;
/** Max number of slots by which a stopping learner assumes to be ahead of its acceptor's commit index. */
const MAX_UNCOMMITTED_SLOTS = 64;

/**
 * Writes a learner's final snapshot during an orderly stop. The learner first executes every slot that its node has voted for, as long as
 * that makes progress. Then it stops executing and writes a snapshot, so that the next start, possibly of a different program, replays
 * nothing.
 */
export class ShutdownSnapshot {
  #phase: 'running' | 'draining' | 'writing' | 'abandoned' = 'running';
  /** All slots below this one are known to be chosen. */
  #chosenEnd = 0;
  /** The slot after this node's last vote; infinite until the local acceptor has responded. */
  #votedEnd = 0;
  #hasAcceptor = false;
  #last = { progress: 0, at: 0 };
  /** The time from which the stop no longer waits for a dispute to end. */
  #disputeDeadline = Number.POSITIVE_INFINITY;

  /** `retryMs` is how long the stopping learner waits for each remaining slot before it writes the snapshot without it. */
  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'logger' | 'address'>,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly retryMs: number,
    private readonly replica: Pick<Replica, 'next'>,
    private readonly snapshots: Pick<SnapshotWriter, 'request' | 'isRequested' | 'bytesWritten' | 'isDiskSpaceLow'>,
    private readonly log: Pick<RecentLog, 'entryAt'>,
  ) {}

  get hasBegun(): boolean {
    return this.#phase !== 'running';
  }

  get isRequested(): boolean {
    return this.#phase === 'writing';
  }

  /** True once the stopping learner must execute no more entries, because its final snapshot was requested or abandoned. */
  get isFrozen(): boolean {
    return this.#phase === 'writing' || this.#phase === 'abandoned';
  }

  /** True once the final snapshot is durable or was abandoned, so that it no longer delays the node's shutdown. */
  get isDone(): boolean {
    return this.#phase === 'abandoned' || (this.#phase === 'writing' && !this.snapshots.isRequested);
  }

  /** A counter for detecting a stalled stop. It increases whenever a slot is executed or snapshot bytes are written. */
  get progress(): number {
    return this.replica.next + this.snapshots.bytesWritten;
  }

  begin(chosenEnd: number, hasAcceptor: boolean): void {
    if (this.#phase !== 'running') return;
    this.#phase = 'draining';
    this.#chosenEnd = chosenEnd;
    this.#hasAcceptor = hasAcceptor;
    if (hasAcceptor) {
      this.#votedEnd = Number.POSITIVE_INFINITY;
      this.effects.send(this.context.address('acceptor'), { kind: Kind.resumeLearnerFeed, next: this.replica.next, wantsVotedEnd: true });
    }
    this.#armTimer();
  }

  onVotedEnd(end: number): void {
    this.#votedEnd = end;
  }

  /**
   * Starts the final snapshot once the stopping learner has executed its remaining slots. Call after executing entries. If the state may
   * have diverged (`isTrusted` is false), the snapshot is abandoned instead. While the state `isDisputed`, the snapshot waits until the
   * stop stalls or `DISPUTE_TIMEOUT_MS` has passed, and is then abandoned.
   */
  startIfDrained(isTrusted: boolean, isDisputed: boolean): void {
    if (this.#phase === 'running') return;
    if (!isTrusted) this.#phase = 'abandoned';
    if (this.#phase !== 'draining' || !this.#isDrained) return;
    if (!isDisputed) {
      this.#phase = 'writing';
      if (this.#hasAcceptor) this.#passLastEntries();
      this.snapshots.request(this.replica.next);
    } else if (this.context.now() >= this.#disputeDeadline) this.#abandon('the other replicas have not confirmed the state');
  }

  /**
   * Called periodically during a stop. If nothing has progressed, stops waiting for the remaining slots, and abandons a snapshot that is
   * stalled on a full disk.
   */
  checkProgress(): void {
    if (this.isDone) return;
    const now = this.context.now();
    if (this.#isDrained) this.#disputeDeadline = Math.min(this.#disputeDeadline, now + DISPUTE_TIMEOUT_MS);
    if (this.progress === this.#last.progress) {
      // The shutdown has made no progress since the last check. The slots still to execute are undecided or unavailable, so snapshot
      // without them.
      this.#chosenEnd = this.#votedEnd = 0;
      this.#disputeDeadline = now;
      if (this.snapshots.isDiskSpaceLow && now - this.#last.at >= FULL_DISK_TIMEOUT_MS)
        return this.#abandon('there is not enough disk space');
    }
    this.#armTimer();
  }

  /** After the restart, only the acceptor's log can supply the last entries to a node that has stopped earlier. */
  #passLastEntries(): void {
    const { next } = this.replica;
    const lastExecuted: Entry[] = [];
    for (let slot = next - 1; slot >= next - MAX_UNCOMMITTED_SLOTS; slot--) {
      const entry = this.log.entryAt(slot);
      if (entry === undefined) break;
      lastExecuted.unshift(entry);
    }
    this.effects.send(this.context.address('acceptor'), { kind: Kind.resumeLearnerFeed, next, lastExecuted });
  }

  #abandon(reason: string): void {
    this.#phase = 'abandoned';
    this.context.logger.warn(`${reason} for a final snapshot, so the next start replays the log`);
  }

  get #isDrained(): boolean {
    return this.replica.next >= Math.max(this.#chosenEnd, this.#votedEnd);
  }

  #armTimer(): void {
    const { progress } = this;
    if (progress !== this.#last.progress) this.#last = { progress, at: this.context.now() };
    this.effects.startTimer('stop', this.retryMs, { kind: Kind.finalSnapshotProgressTimer });
  }
}
