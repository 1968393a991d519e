import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { ReplayCheck } from '../replay/replay-check.js';
import { AttemptLock } from './attempt-lock.js';
import { IDLE, type Progress, progressIn, progressRecord, REPLAYING } from './crash-guard-record.js';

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
/** Time in ms that an operator has to skip a provisionally quarantined batch before the node retries it. */
const RETRY_AFTER_MS = 60_000;

/**
 * Crash-loop protection: finds a poison batch that kills or hangs the node, and quarantines it. When replaying a batch that has no stored
 * digest to show that it once finished, the learner first records its slot on disk. If two such replays die there, the next start does not
 * execute that slot. Batches chosen after startup are not recorded, so normal operation has no overhead. Counting the first execution, a node
 * therefore dies three times before the quarantine. (`RULES.md` §4.9)
 */
export class CrashGuard {
  readonly #lock: AttemptLock;
  #retryAt: number;
  /** The progress record that the previous run left on disk. */
  readonly #recovered: Progress;
  #progress: Progress;
  #pendingWrites = 0;
  /** The slot whose batch may have crashed this node, or threw. Execution stops there until the batch is retried or skipped. */
  #suspect: number | undefined;
  /** The positions of the commands that throw, if an exception caused the quarantine. */
  #throwing: readonly number[] | undefined;
  /** The slot of the batch, suspected of crashing the node, that this run is trying to execute again. */
  #retried: number | undefined;
  /** The slot after the last vote that the local acceptor recovered at startup. */
  #votedEnd = 0;
  /**
   * The slot at which the startup replay ends: all slots below it were voted for or chosen before startup. Later batches run without a
   * crash record.
   */
  #replayEnd = 0;
  #hasCaughtUpBefore = false;
  /**
   * True if a batch that had no stored digest, and so may have caused the last crash, has finished since startup. Until then, the previous
   * run's progress record stays in effect.
   */
  #hasSurvived = false;
  /** The last slot whose execution was recorded on disk beforehand, and from which the state machine returned. */
  #lastFinished: number | undefined;
  /**
   * Whether a batch is being executed under an on-disk record that would blame it for a crash (`open`). `ending` means that the record that
   * clears the batch is not durable yet.
   */
  #attempt: 'none' | 'open' | 'ending' = 'none';
  #quietUntil: number | undefined;

  /**
   * Loads the previous run's record of which batch it was executing, and quarantines that batch if two replays of it failed.
   * Throws `MalformedError`.
   */
  constructor(
    private readonly context: Pick<ActorContext, 'self' | 'recovered' | 'now' | 'random' | 'shared'>,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: { readonly next: number },
    private readonly replay: Pick<ReplayCheck, 'end' | 'wasCancelled' | 'flush' | 'sync'>,
    /** Returns true if the disk is so full that a record of the batch about to run might never become durable. */
    private readonly isDiskLow: () => boolean,
  ) {
    this.#lock = context.shared?.(AttemptLock) ?? new AttemptLock();
    this.#retryAt = context.now() + RETRY_AFTER_MS;
    this.#progress = this.#recovered = progressIn(context.recovered.aside);
    const { stage, slot, attempts } = this.#recovered;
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
    return this.#suspect === this.replica.next ? this.#suspect : undefined;
  }

  /** The positions of the commands that throw in the quarantined batch; undefined if the node died or hung in it. */
  get throwingCommands(): readonly number[] | undefined {
    return this.#throwing;
  }

  /** Time in ms until the node automatically retries the quarantined batch; undefined if it will not. */
  get retryInMs(): number | undefined {
    const isProvisional = this.#mayRetry && this.#progress.stage !== 'promised';
    return isProvisional ? Math.max(0, this.#retryAt - this.context.now()) : undefined;
  }

  /** True if execution is blocked until a skip mark, the entry that cancels commands of the next batch, is found later in the log. */
  get awaitsMark(): boolean {
    return this.quarantinedSlot !== undefined || this.replay.wasCancelled(this.replica.next);
  }

  /** True if this learner's promise not to retry the quarantined batch is durable. */
  get hasPromised(): boolean {
    return this.#progress.stage === 'promised' && !this.isWriting;
  }

  get isWriting(): boolean {
    return this.#pendingWrites > 0;
  }

  /**
   * True if execution must wait, because an on-disk record says that another batch is running, and a crash now would be blamed on that
   * batch. The learner is woken afterwards.
   */
  get isBlocking(): boolean {
    return this.#lock.blocks(this.context.self) || (this.#attempt === 'ending' && !this.isDiskLow());
  }

  /** The current progress record, if any. It must be kept when `clearAside` deletes the learner's auxiliary storage records. */
  get records(): readonly Uint8Array[] {
    return this.#progress.stage === 'idle' ? [] : [progressRecord(this.#progress)];
  }

  /**
   * Records that the votes which the local acceptor recovered at startup end before slot `end`. Batches up to there are guarded against
   * crashes during replay.
   */
  onLogRecovered(end: number): void {
    this.#votedEnd = end;
    this.#replayEnd = Math.max(this.#replayEnd, end);
  }

  /**
   * Extends the startup replay to the commit index of the first catch-up response; later responses are ignored. That range may contain a
   * batch that crashed this node although the node never voted for it.
   */
  caughtUp(commit: number): void {
    if (!this.#hasCaughtUpBefore) this.#replayEnd = Math.max(this.#replayEnd, commit);
    this.#hasCaughtUpBefore = true;
  }

  /** True if the batch in the next slot may run now. Otherwise the learner is woken when it may. */
  admits(): boolean {
    const slot = this.replica.next;
    // The stored digest shows that a later entry (a skip mark) cancels commands of this batch. Wait for that entry, although this node has
    // no vote for it.
    if (this.replay.wasCancelled(slot)) return false;
    // Never execute the quarantined batch; only the slots before it may run.
    // Spec rule "finish: the batch is not quarantined here"
    if (this.#suspect !== undefined && slot <= this.#suspect) return slot < this.#suspect;
    if (slot < Math.max(this.replay.end, this.#retried ?? 0) || slot >= this.#replayEnd || slot === this.#lastFinished || this.isDiskLow())
      return true;
    if (this.#attempt === 'open') return !this.isWriting && this.#progress.slot === slot;
    if (this.#recordsSlot(slot)) {
      if (this.#hasFailedReplay && this.#isQuiet()) return false;
      this.#lock.acquire(this.context.self);
      this.#attempt = 'open';
      this.#write({ stage: 'attempting', slot, attempts: slot === this.#retried ? this.#recovered.attempts + 1 : 1 });
    } else if (this.#progress.stage !== 'replaying') this.#write(REPLAYING);
    return !this.isWriting;
  }

  /** Records that the state machine returned or threw from the batch in `slot`. */
  onBatchReturned(slot: number): void {
    if (slot < (this.#suspect ?? this.#retried ?? 0) || slot + 1 < this.replay.end) return;
    this.#suspect = this.#throwing = undefined;
    const { stage } = this.#progress;
    if (stage === 'idle' || stage === 'threw') return;
    this.#hasSurvived = true;
    if (stage === 'replaying') return;
    this.#lastFinished = slot;
    this.#endAttempt();
  }

  /** Clears the on-disk record that a batch is running, because the node is about to stop for another reason. */
  abandonAttempt(): void {
    if (this.#attempt === 'open' && !this.isDiskLow()) this.#endAttempt();
  }

  /** True if the batch in `slot` threw when the previous run reached it, so that this node has never executed it. */
  threwBefore(slot: number): boolean {
    return this.#recovered.stage === 'threw' && this.#recovered.slot === slot && slot >= this.replay.end;
  }

  /** Durably records that the batch in the next slot throws, and that this node has never executed it. */
  recordThrow(): void {
    if (!this.isDiskLow()) this.#write({ stage: 'threw', slot: this.replica.next, attempts: 0 });
  }

  /** Withdraws the record written by `recordThrow`, if any. */
  withdrawThrow(): void {
    if (this.#progress.stage === 'threw' && this.#progress.slot === this.replica.next) this.#write(IDLE);
  }

  /**
   * Quarantines the batch in the next slot for an operator to handle, because the commands at the positions `commands` throw. Returns false
   * instead if a stored digest shows that this node has executed the batch before.
   */
  quarantineThrowing(commands: readonly number[]): boolean {
    if (this.replica.next < this.replay.end) return false;
    if (this.quarantinedSlot === undefined) this.effects.send(this.context.self, { kind: 'proceed' });
    this.#suspect = this.replica.next;
    this.#throwing = commands;
    return true;
  }

  /**
   * Updates the on-disk record of the replay's progress after some slots were executed. After a crash, the restarted process finds how far
   * execution got from the stored per-slot digests.
   */
  flush(): void {
    // The batch recorded on disk as running did not run after all. Clear the record, so that the batch is not blamed for a later crash and
    // other groups are not held up.
    if (this.#attempt === 'open' && !this.isWriting) this.#endAttempt();
    if (this.#progress.stage !== 'replaying' || !this.#hasSurvived || this.#suspect !== undefined) return;
    if (this.replica.next >= this.#replayEnd) this.#write(IDLE);
    else this.replay.sync();
  }

  /**
   * Called when the crash guard's record is durable. Returns true if the learner should continue executing now. Otherwise it is woken
   * later, after the thread's other groups that were waiting to execute.
   */
  onRecordDurable(): boolean {
    this.#pendingWrites--;
    if (this.isWriting || this.#attempt !== 'ending') return true;
    this.#attempt = 'none';
    const waiting = this.#lock.release(this.context.self);
    if (waiting.length === 0) return true;
    for (const learner of [...waiting, this.context.self]) this.effects.send(learner, { kind: 'proceed' });
    return false;
  }

  promise(): void {
    const slot = this.quarantinedSlot;
    // Promise not to retry a batch only if it is quarantined here.
    // Spec rule "pledge: it has quarantined the batch"
    if (slot !== undefined && this.#progress.stage !== 'promised') this.#write({ ...this.#progress, stage: 'promised', slot });
  }

  /**
   * Postpones the automatic retry, because an operator is intervening or another replica is about to try the batch. Hanging again would
   * only delay the skip.
   */
  postponeRetry(): void {
    this.#retryAt = this.context.now() + RETRY_AFTER_MS;
  }

  /** Retries the quarantined batch if no operator has skipped it in time. */
  retryIfDue(): void {
    if (this.retryInMs === 0) this.#retry();
  }

  /**
   * Called when another replica reports that it executed the quarantined batch. This node may then have died for another reason, so it
   * retries the batch if a retry is still allowed.
   */
  executedElsewhere(): void {
    if (this.#mayRetry) this.#retry();
    else if (this.quarantinedSlot !== undefined && this.#progress.stage === 'promised')
      this.#write({ ...this.#progress, stage: 'attempting' });
  }

  /** Called on an orderly stop, so that the next start retries a quarantined batch, possibly with a fixed program. */
  onOrderlyStop(): void {
    // Let the next start retry the quarantined batch, unless this node has promised not to retry it so that an operator can skip it.
    // Spec rule "retry: it has not promised, or another replica has executed the batch"
    if (this.#progress.stage === 'attempting' && this.#attempt === 'none') this.#write(REPLAYING);
  }

  get #hasFailedReplay(): boolean {
    return this.#recovered.stage !== 'idle' && this.#recovered.stage !== 'threw';
  }

  get #mayRetry(): boolean {
    return this.quarantinedSlot !== undefined && this.#throwing === undefined && this.#recovered.attempts < MAX_ATTEMPTS_PER_BATCH;
  }

  /**
   * True if `slot` gets its own on-disk record before its batch is replayed, so that a crash can be traced to it. Fewer slots get one
   * unless the previous replay crashed, because an ordinary replay follows every `kill -9`.
   */
  #recordsSlot(slot: number): boolean {
    if (this.#hasFailedReplay) return slot === this.#retried || this.#lock.attempts < MAX_ATTEMPTS_AFTER_FAILED_REPLAY;
    return slot < this.#votedEnd && this.#lock.attempts < MAX_ATTEMPTS_AFTER_CRASH;
  }

  #retry(): void {
    this.#retried = this.replica.next;
    this.#suspect = undefined;
    this.#replayEnd = Math.max(this.#replayEnd, this.#retried + 1);
    this.effects.send(this.context.self, { kind: 'proceed' });
  }

  #endAttempt(): void {
    this.#attempt = 'ending';
    this.#write(REPLAYING);
  }

  #isQuiet(): boolean {
    const now = this.context.now();
    this.#quietUntil ??= now + Math.round(QUIET_PERIOD_MS * (1 + this.context.random.uint32() / 2 ** 32));
    if (now >= this.#quietUntil) return false;
    this.effects.startTimer('quiet', this.#quietUntil - now, { kind: 'proceed' });
    return true;
  }

  #write(progress: Progress): void {
    this.replay.flush();
    this.#progress = progress;
    this.#pendingWrites++;
    this.effects.setAside(progressRecord(progress), { kind: 'progressRecorded' });
  }
}
