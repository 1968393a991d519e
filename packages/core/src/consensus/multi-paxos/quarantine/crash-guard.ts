import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { ReplayCheck } from '../replay/replay-check.js';
import { AttemptLock } from './attempt-lock.js';
import { IDLE, type Progress, progressIn, progressRecord, REPLAYING } from './progress.js';

/**
 * Delay in ms before the first attempt if the previous run died during replay, plus random jitter of up to the same amount. A process that
 * keeps dying at startup for another reason then dies before a batch is blamed.
 */
const QUIET_PERIOD_MS = 1000;
/** Max number of recorded attempts per thread, since each costs two fsyncs. The rest of the replay gets a single record. */
const MAX_ATTEMPTS_AFTER_CRASH = 64;
const MAX_ATTEMPTS_AFTER_FAILED_REPLAY = 1024;
/** Number of failed attempts after which a quarantine is no longer retried automatically. A single crash may be a coincidence. */
const MAX_ATTEMPTS_PER_BATCH = 2;
/** Time in ms that an operator has to skip a provisionally quarantined batch before the node retries it. */
const RETRY_AFTER_MS = 60_000;

/**
 * Crash-loop protection: finds a poison batch that kills or hangs the node, and quarantines it. When replaying batches without a digest,
 * the learner records each slot before executing it. If it dies there, the next start does not execute that slot. Batches chosen after
 * startup are not recorded, so normal operation has no overhead. (`RULES.md` §4.9)
 */
export class CrashGuard {
  readonly #lock: AttemptLock;
  #retryAt: number;
  /** The progress record that the previous run left on disk. */
  readonly #recovered: Progress;
  #progress: Progress;
  #pendingWrites = 0;
  /** The quarantined slot, until it is retried or passed. */
  #suspect: number | undefined;
  /** The positions of the commands that throw, if an exception caused the quarantine. */
  #throwing: readonly number[] | undefined;
  /** The slot whose quarantine was lifted for a retry. */
  #retried: number | undefined;
  /** All slots below this one were voted for before startup. */
  #votedEnd = 0;
  /** All slots below this one were voted for or chosen before startup. */
  #end = 0;
  #hasCaughtUpBefore = false;
  /** True if a batch without a digest has finished since startup. Until then, the previous run's record stays in effect. */
  #hasSurvived = false;
  /** The slot of the last attempt from which the state machine returned. */
  #lastFinished: number | undefined;
  /** The state of the current attempt. `ending` means that the record that ends it is not durable yet. */
  #attempt: 'none' | 'open' | 'ending' = 'none';
  #quietUntil: number | undefined;

  /** Recovers the previous run's progress record. Throws `MalformedError`. */
  constructor(
    private readonly context: Pick<ActorContext, 'self' | 'recovered' | 'now' | 'random' | 'shared'>,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: { readonly next: number },
    private readonly replay: Pick<ReplayCheck, 'end' | 'wasCancelled' | 'flush' | 'sync'>,
    /** Returns true if the disk is so full that a record might never become durable. */
    private readonly isRoomShort: () => boolean,
  ) {
    this.#lock = context.shared?.(AttemptLock) ?? new AttemptLock();
    this.#retryAt = context.now() + RETRY_AFTER_MS;
    this.#progress = this.#recovered = progressIn(context.recovered.aside);
    const { stage, slot } = this.#recovered;
    if (slot < Math.max(replica.next, replay.end)) return;
    // quarantine: it has no promise, and has not executed the batch
    if (stage === 'attempting' || stage === 'promised') this.#suspect = slot;
    // The program may have been repaired, so another record must replace this one before the batch runs.
    if (stage === 'threw') this.#end = slot + 1;
  }

  /** The slot at which execution has stopped, if any. */
  get quarantined(): number | undefined {
    return this.#suspect === this.replica.next ? this.#suspect : undefined;
  }

  /** The positions of the commands that throw in the quarantined batch; undefined if the node died or hung in it. */
  get throwing(): readonly number[] | undefined {
    return this.#throwing;
  }

  /** Time in ms until the node automatically retries the quarantined batch; undefined if it will not. */
  get retryInMs(): number | undefined {
    const isProvisional = this.#mayRetry && this.#progress.stage !== 'promised';
    return isProvisional ? Math.max(0, this.#retryAt - this.context.now()) : undefined;
  }

  /** True if execution can continue only once a mark is found later in the log. */
  get awaitsMark(): boolean {
    return this.quarantined !== undefined || this.replay.wasCancelled(this.replica.next);
  }

  /** True if this learner's promise not to retry the quarantined batch is durable. */
  get hasPromised(): boolean {
    return this.#progress.stage === 'promised' && !this.isWriting;
  }

  get isWriting(): boolean {
    return this.#pendingWrites > 0;
  }

  /**
   * True if execution must wait, because the disk records an attempt at another batch, which would be blamed for a crash. The learner is
   * woken afterwards.
   */
  get isBlocking(): boolean {
    return this.#lock.blocks(this.context.self) || (this.#attempt === 'ending' && !this.isRoomShort());
  }

  /** The records that must survive `clearAside`. */
  get records(): readonly Uint8Array[] {
    return this.#progress.stage === 'idle' ? [] : [progressRecord(this.#progress)];
  }

  /** Records that the local acceptor recovered votes below slot `end` at startup. */
  found(end: number): void {
    this.#votedEnd = end;
    this.#end = Math.max(this.#end, end);
  }

  /** Records a catch-up response. The first one may contain a batch at which this node died without having voted for it. */
  caughtUp(commit: number): void {
    if (!this.#hasCaughtUpBefore) this.#end = Math.max(this.#end, commit);
    this.#hasCaughtUpBefore = true;
  }

  /** True if the batch in the next slot may run now. Otherwise the learner is woken when it may. */
  admits(): boolean {
    const slot = this.replica.next;
    // The batch's mark is later in the log, although this node has no vote for it.
    if (this.replay.wasCancelled(slot)) return false;
    // finish: the batch is not quarantined here
    if (this.#suspect !== undefined && slot <= this.#suspect) return slot < this.#suspect;
    if (slot < this.replay.end || slot >= this.#end || slot === this.#lastFinished || this.isRoomShort()) return true;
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
  survived(slot: number): void {
    if (slot < (this.#suspect ?? 0) || slot + 1 < this.replay.end) return;
    this.#suspect = this.#throwing = undefined;
    const { stage } = this.#progress;
    if (stage === 'idle' || stage === 'threw') return;
    this.#hasSurvived = true;
    if (stage === 'replaying') return;
    this.#lastFinished = slot;
    this.#endAttempt();
  }

  /** True if the batch in `slot` threw when the previous run reached it, so that this node has never executed it. */
  threwBefore(slot: number): boolean {
    return this.#recovered.stage === 'threw' && this.#recovered.slot === slot && slot >= this.replay.end;
  }

  /** Durably records that the batch in the next slot throws, and that this node has never executed it. */
  recordThrow(): void {
    if (!this.isRoomShort()) this.#write({ stage: 'threw', slot: this.replica.next, attempts: 0 });
  }

  /**
   * Withdraws the record written by `recordThrow`. Returns false if there is none; otherwise the learner is woken once the withdrawal is
   * durable.
   */
  withdrawThrow(): boolean {
    if (this.#progress.stage !== 'threw' || this.#progress.slot !== this.replica.next) return false;
    this.#write(IDLE);
    return true;
  }

  /**
   * Quarantines the batch in the next slot, whose `commands` throw, for an operator to handle. Returns false if a digest shows that this
   * node has executed it.
   */
  quarantineThrowing(commands: readonly number[]): boolean {
    if (this.replica.next < this.replay.end) return false;
    if (this.quarantined === undefined) this.effects.send(this.context.self, { kind: 'proceed' });
    this.#suspect = this.replica.next;
    this.#throwing = commands;
    return true;
  }

  /**
   * Updates the progress record after a run of slots was executed. After a crash, the restarted process reads its digests to find how far
   * execution got.
   */
  flush(): void {
    // The batch did not run after all. It must not be blamed for a later crash, or hold up other groups.
    if (this.#attempt === 'open' && !this.isWriting) this.#endAttempt();
    if (this.#progress.stage !== 'replaying' || !this.#hasSurvived || this.#suspect !== undefined) return;
    if (this.replica.next >= this.#end) this.#write(IDLE);
    else this.replay.sync();
  }

  /**
   * Handles a record becoming durable. Returns true if the learner should proceed now; otherwise it is woken after the groups that it
   * blocked.
   */
  written(): boolean {
    this.#pendingWrites--;
    if (this.isWriting || this.#attempt !== 'ending') return true;
    this.#attempt = 'none';
    const waiting = this.#lock.release(this.context.self);
    if (waiting.length === 0) return true;
    for (const learner of [...waiting, this.context.self]) this.effects.send(learner, { kind: 'proceed' });
    return false;
  }

  promise(): void {
    const slot = this.quarantined;
    // pledge: it has quarantined the batch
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

  /** Handles the news that another replica executed the quarantined batch, which means that this node may have died for another reason. */
  executedElsewhere(): void {
    if (this.#mayRetry) this.#retry();
    else if (this.quarantined !== undefined && this.#progress.stage === 'promised') this.#write({ ...this.#progress, stage: 'attempting' });
  }

  /** Called on an orderly stop, so that the next start retries a quarantined batch, possibly with a fixed program. */
  stopping(): void {
    // retry: it has not promised, or another replica has executed the batch
    if (this.#progress.stage === 'attempting' && this.#attempt === 'none') this.#write(REPLAYING);
  }

  get #hasFailedReplay(): boolean {
    return this.#recovered.stage !== 'idle' && this.#recovered.stage !== 'threw';
  }

  get #mayRetry(): boolean {
    return this.quarantined !== undefined && this.#throwing === undefined && this.#recovered.attempts < MAX_ATTEMPTS_PER_BATCH;
  }

  /** True if the batch in `slot` gets its own attempt record. The first replay has a lower limit, because it follows every `kill -9`. */
  #recordsSlot(slot: number): boolean {
    if (this.#hasFailedReplay) return slot === this.#retried || this.#lock.attempts < MAX_ATTEMPTS_AFTER_FAILED_REPLAY;
    return slot < this.#votedEnd && this.#lock.attempts < MAX_ATTEMPTS_AFTER_CRASH;
  }

  #retry(): void {
    this.#retried = this.replica.next;
    this.#suspect = undefined;
    this.#end = Math.max(this.#end, this.#retried + 1);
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
