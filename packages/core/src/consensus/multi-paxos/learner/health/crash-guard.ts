import { Kind } from '../../messages/kinds.js';
import type { ThrowingBatch } from '../apply-errors/majority-poll.js';
import type { ReplayCheck } from '../replay/replay-check.js';
import { AttemptLock } from './attempt-lock.js';
import type { HealthContext } from './health-context.js';
import { type Attempt, type HealthRecord, IDLE } from './health-record.js';

/**
 * Delay in ms, plus random jitter of up to the same amount, before replaying the first batch that may have crashed the previous replay. A
 * process that keeps dying at startup for another reason then dies during the delay, so no batch is blamed.
 */
const QUIET_PERIOD_MS = 1000;
/**
 * Max number of batches per thread that are recorded on disk one by one before their replay, so that a crash can be traced to its batch.
 * Each costs two fsyncs, so the rest of the replay shares a single record.
 */
const MAX_ATTEMPTS_AFTER_CRASH = 64;
const MAX_ATTEMPTS_AFTER_FAILED_REPLAY = 1024;
/** Number of failed attempts after which a batch is quarantined. A single one may be a `kill -9` that happened to hit the replay. */
const ATTEMPTS_BEFORE_QUARANTINE = 2;
/** Number of failed attempts after which a quarantine is no longer retried automatically. */
const MAX_ATTEMPTS_PER_BATCH = 3;

const REPLAYING: Attempt = { ...IDLE, stage: 'replaying' };

/**
 * Crash-loop protection: finds a poison batch that kills or hangs the node, and quarantines it. When replaying a batch that has no stored
 * digest to show that it once finished, the learner first records its slot on disk. If two such replays die there, the next start does not
 * execute that slot. Batches chosen after startup are not recorded, so normal operation has no overhead. Counting the first execution, a node
 * therefore dies three times before the quarantine. (`RULES.md` §4.9)
 */
export class CrashGuard {
  readonly #lock: AttemptLock;
  /** The attempt that the previous run left on disk. */
  readonly recovered: Attempt;
  /** The slot whose batch may have crashed this node. Execution stops there until the batch is retried or skipped. */
  #suspect: number | undefined;
  /** The batch that is quarantined because it throws, which only log formats below 10 do. */
  throwing: ThrowingBatch | undefined;
  /** The slot of the batch, suspected of crashing the node, that this run is trying to execute again. */
  #retried: number | undefined;
  /** The slot after the last vote that the local acceptor recovered at startup, once it has reported that. */
  votedEnd: number | undefined;
  /** The end of the startup replay: all slots below it were voted for or chosen before startup. Later batches run unrecorded. */
  #replayEnd = 0;
  #hasCaughtUpBefore = false;
  /** True once a batch without a stored digest has finished. Until then, the previous run's record stays in effect. */
  #hasSurvived = false;
  /** The last slot whose execution was recorded on disk beforehand, and from which the state machine returned. */
  #lastFinished: number | undefined;
  /**
   * Whether a batch is being executed under an on-disk record that would blame it for a crash (`open`). `ending` means that the record that
   * clears the batch is not durable yet.
   */
  #attempt: 'none' | 'open' | 'ending' = 'none';
  #quietUntil: number | undefined;

  /** Quarantines the batch that the previous run was executing, if two replays of it have failed. */
  constructor(
    private readonly healthContext: HealthContext,
    readonly record: HealthRecord,
    readonly replay: ReplayCheck,
  ) {
    const { context, replica } = healthContext;
    this.#lock = context.shared?.(AttemptLock) ?? new AttemptLock();
    this.recovered = record.attempt;
    const { stage, slot, attempts } = this.recovered;
    if (slot < Math.max(replica.next, replay.end)) return;
    // Quarantine the batch that the previous run was executing, or had promised not to retry. This node has not finished that batch.
    // Spec rule "quarantine: it has no promise, and has not executed the batch"
    if (stage === 'promised' || (stage === 'attempting' && attempts >= ATTEMPTS_BEFORE_QUARANTINE)) this.#suspect = slot;
    else if (stage === 'attempting') this.#retried = slot;
    // Extend the startup replay to a batch that runs again, so that its on-disk record is replaced first.
    if (stage === 'threw' || this.#retried !== undefined) this.#replayEnd = slot + 1;
  }

  /** The slot at which execution is halted because its batch crashed the node or threw; undefined if execution is not halted. */
  get quarantinedSlot(): number | undefined {
    return this.#suspect === this.healthContext.replica.next ? this.#suspect : undefined;
  }

  /** True if the quarantined batch has attempts left. */
  get mayRetry(): boolean {
    return this.quarantinedSlot !== undefined && this.throwing === undefined && this.recovered.attempts < MAX_ATTEMPTS_PER_BATCH;
  }

  /** True if execution is blocked until a skip mark, the entry that cancels commands of the next batch, is found later in the log. */
  get awaitsMark(): boolean {
    return this.quarantinedSlot !== undefined || this.replay.wasCancelled(this.healthContext.replica.next);
  }

  /**
   * True if execution must wait, because an on-disk record says that another batch is running, and a crash now would be blamed on that
   * batch. The learner is woken afterwards.
   */
  get isBlocking(): boolean {
    return this.#lock.blocks(this.healthContext.context.self) || (this.#attempt === 'ending' && !this.healthContext.isDiskLow());
  }

  /** Extends the startup replay to `end`, where the votes that the local acceptor recovered end. */
  onLogRecovered(end: number): void {
    this.votedEnd = end;
    this.#replayEnd = Math.max(this.#replayEnd, end);
  }

  /** Extends the startup replay to the commit index of the first catch-up: a batch may have crashed this node before it voted. */
  caughtUp(commit: number): void {
    if (!this.#hasCaughtUpBefore) this.#replayEnd = Math.max(this.#replayEnd, commit);
    this.#hasCaughtUpBefore = true;
  }

  /** True if the batch in the next slot may run now. Otherwise the learner is woken when it may. */
  mayExecuteNextBatch(): boolean {
    const slot = this.healthContext.replica.next;
    // The stored digest shows that a later entry (a skip mark) cancels commands of this batch. Wait for that entry, although this node has
    // no vote for it.
    if (this.replay.wasCancelled(slot)) return false;
    // Never execute the quarantined batch; only the slots before it may run.
    // Spec rule "finish: the batch is not quarantined here"
    if (this.#suspect !== undefined && slot <= this.#suspect) return slot < this.#suspect;
    if (
      slot < Math.max(this.replay.end, this.#retried ?? 0) ||
      slot >= this.#replayEnd ||
      slot === this.#lastFinished ||
      this.healthContext.isDiskLow()
    )
      return true;
    if (this.#attempt === 'open') return !this.record.isWriting && this.record.attempt.slot === slot;
    if (this.#recordsSlot(slot)) {
      if (this.#hasFailedReplay && this.#isInQuietPeriod()) return false;
      this.#lock.acquire(this.healthContext.context.self);
      this.#attempt = 'open';
      this.write({ stage: 'attempting', slot, attempts: slot === this.#retried ? this.recovered.attempts + 1 : 1 });
    } else if (this.record.attempt.stage !== 'replaying') this.write(REPLAYING);
    return !this.record.isWriting;
  }

  /** Records that the state machine returned or threw from the batch in `slot`. */
  onBatchReturned(slot: number): void {
    if (slot < (this.#suspect ?? this.#retried ?? 0) || slot + 1 < this.replay.end) return;
    this.#suspect = this.throwing = undefined;
    const { stage } = this.record.attempt;
    if (stage === 'idle' || stage === 'threw') return;
    this.#hasSurvived = true;
    if (stage === 'replaying') return;
    this.#lastFinished = slot;
    this.#endAttempt();
  }

  /** Clears the on-disk record that a batch is running, because the node is about to stop for another reason. */
  abandonAttempt(): void {
    if (this.#attempt === 'open' && !this.healthContext.isDiskLow()) this.#endAttempt();
  }

  /** Quarantines the next batch for an operator to handle, because it throws. */
  quarantine(batch: ThrowingBatch): void {
    if (this.quarantinedSlot === undefined) this.healthContext.wake();
    [this.#suspect, this.throwing] = [batch.slot, batch];
  }

  /** Updates the record after some slots were executed. After a crash, the stored digests show how far execution got. */
  flush(): void {
    // The batch recorded on disk as running did not run after all. Clear the record, so that the batch is not blamed for a later crash and
    // other groups are not held up.
    if (this.#attempt === 'open' && !this.record.isWriting) this.#endAttempt();
    if (this.record.attempt.stage !== 'replaying' || !this.#hasSurvived || this.#suspect !== undefined) return;
    if (this.healthContext.replica.next >= this.#replayEnd) this.write(IDLE);
    else this.replay.sync();
  }

  /** Called when a write is durable. Returns false if the learner is woken later, after the thread's other waiting groups. */
  onRecordDurable(): boolean {
    if (this.record.isWriting || this.#attempt !== 'ending') return true;
    this.#attempt = 'none';
    const waiting = this.#lock.release(this.healthContext.context.self);
    if (waiting.length === 0) return true;
    for (const learner of [...waiting, this.healthContext.context.self])
      this.healthContext.effects.send(learner, { kind: Kind.continueExecution });
    return false;
  }

  /** Ends the quarantine, and executes its batch again. */
  retry(): void {
    this.#retried = this.healthContext.replica.next;
    this.#suspect = undefined;
    this.#replayEnd = Math.max(this.#replayEnd, this.#retried + 1);
    this.healthContext.wake();
    this.healthContext.replica.health.report({ kind: 'cleared', cause: 'crashed' });
  }

  /** Called on an orderly stop, so that the next start retries a quarantined batch, possibly with a fixed program. */
  onOrderlyStop(): void {
    // Let the next start retry the quarantined batch, unless this node has promised not to retry it so that an operator can skip it.
    // Spec rule "retry: it has not promised, or another replica has executed the batch"
    if (this.record.attempt.stage === 'attempting' && this.#attempt === 'none') this.write(REPLAYING);
  }

  get #hasFailedReplay(): boolean {
    return this.recovered.stage !== 'idle' && this.recovered.stage !== 'threw';
  }

  /**
   * True if `slot` gets its own on-disk record before its batch is replayed, so that a crash can be traced to it. Fewer slots get one
   * unless the previous replay crashed, because an ordinary replay follows every `kill -9`.
   */
  #recordsSlot(slot: number): boolean {
    if (this.#hasFailedReplay) return slot === this.#retried || this.#lock.attempts < MAX_ATTEMPTS_AFTER_FAILED_REPLAY;
    return slot < (this.votedEnd ?? 0) && this.#lock.attempts < MAX_ATTEMPTS_AFTER_CRASH;
  }

  #endAttempt(): void {
    this.#attempt = 'ending';
    this.write(REPLAYING);
  }

  #isInQuietPeriod(): boolean {
    const now = this.healthContext.context.now();
    this.#quietUntil ??= now + Math.round(QUIET_PERIOD_MS * (1 + this.healthContext.context.random.uint32() / 2 ** 32));
    if (now >= this.#quietUntil) return false;
    this.healthContext.effects.startTimer('quiet', this.#quietUntil - now, { kind: Kind.continueExecution });
    return true;
  }

  /** Replaces the attempt on disk. The pending digests join the write. */
  write(attempt: Attempt): void {
    this.replay.flush();
    this.record.writeAttempt(attempt);
  }
}
