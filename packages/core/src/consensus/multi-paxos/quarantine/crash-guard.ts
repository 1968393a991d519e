import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { ReplayCheck } from '../replay/replay-check.js';
import { AttemptLock } from './attempt-lock.js';
import { IDLE, type Progress, progressIn, progressRecord, REPLAYING } from './progress.js';

/**
 * After a start that died while replaying, the first attempt waits this long, and a random part of as long again. So a process that keeps
 * dying at startup for another reason is gone before a batch is blamed.
 */
const QUIET_PERIOD_MS = 1000;
/** Each attempt costs two fsyncs. After this many in a thread, the rest of the replay is recorded as a whole. */
const MAX_ATTEMPTS_AFTER_CRASH = 64;
const MAX_ATTEMPTS_AFTER_FAILED_REPLAY = 1024;
/** One death in an attempt may be a coincidence. The quarantine lasts only after this many. */
const MAX_ATTEMPTS_PER_BATCH = 2;
/** Until then, an operator has this long to skip the batch before the node tries it again. */
const RETRY_AFTER_MS = 60_000;

/**
 * Finds a batch that kills or hangs the node, and quarantines it. A start that replays batches without a digest records each slot before it
 * executes it. If it dies there, the next start does not execute the slot. Batches that were chosen after the start are not recorded, so
 * normal operation pays nothing. (`RULES.md` §4.9)
 */
export class CrashGuard {
  readonly #lock: AttemptLock;
  #retryAt: number;
  /** What the last start left. */
  readonly #recovered: Progress;
  #progress: Progress;
  #pendingWrites = 0;
  /** The quarantined slot, until it is tried again or left behind. */
  #suspect: number | undefined;
  /** The commands that throw, if that is the reason for the quarantine. */
  #throwing: readonly number[] | undefined;
  /** The slot whose quarantine was lifted for another attempt. */
  #retried: number | undefined;
  /** Slots below it were voted for before this start. */
  #votedEnd = 0;
  /** Slots below it were voted for or chosen before this start. */
  #end = 0;
  #hasCaughtUpBefore = false;
  /** Whether a batch without a digest has finished since the start. Until then, the last start's record stands. */
  #hasSurvived = false;
  /** The slot of the last attempt from which the state machine returned. */
  #lastFinished: number | undefined;
  /** `ending`: the record that ends the attempt is not durable yet. */
  #attempt: 'none' | 'open' | 'ending' = 'none';
  #quietUntil: number | undefined;

  /** Throws `MalformedError`. */
  constructor(
    private readonly context: Pick<ActorContext, 'self' | 'recovered' | 'now' | 'random' | 'shared'>,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: { readonly next: number },
    private readonly replay: Pick<ReplayCheck, 'end' | 'wasCancelled' | 'flush' | 'sync'>,
    /** Whether a record might never become durable. */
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

  /** The commands of the quarantined batch that throw. Undefined if the node died or hung in it. */
  get throwing(): readonly number[] | undefined {
    return this.#throwing;
  }

  /** ms until the node tries the quarantined batch again by itself. Undefined if it will not. */
  get retryInMs(): number | undefined {
    const isProvisional = this.#mayRetry && this.#progress.stage !== 'promised';
    return isProvisional ? Math.max(0, this.#retryAt - this.context.now()) : undefined;
  }

  /** Whether only a mark further on in the log lets execution continue. */
  get awaitsMark(): boolean {
    return this.quarantined !== undefined || this.replay.wasCancelled(this.replica.next);
  }

  /** Whether its promise not to try the quarantined batch is durable. */
  get hasPromised(): boolean {
    return this.#progress.stage === 'promised' && !this.isWriting;
  }

  get isWriting(): boolean {
    return this.#pendingWrites > 0;
  }

  /** Whether nothing may be executed yet: the disk names another batch, which would be blamed for a crash. The learner is woken afterwards. */
  get isBlocking(): boolean {
    return this.#lock.blocks(this.context.self) || (this.#attempt === 'ending' && !this.isRoomShort());
  }

  /** The records that must survive `clearAside`. */
  get records(): readonly Uint8Array[] {
    return this.#progress.stage === 'idle' ? [] : [progressRecord(this.#progress)];
  }

  /** The acceptor of this node started with votes below `end`. */
  found(end: number): void {
    this.#votedEnd = end;
    this.#end = Math.max(this.#end, end);
  }

  /** Another node sends what this one has missed. The first time, that may be a batch at which this node died without a vote for it. */
  caughtUp(commit: number): void {
    if (!this.#hasCaughtUpBefore) this.#end = Math.max(this.#end, commit);
    this.#hasCaughtUpBefore = true;
  }

  /** Whether the batch in the next slot may run now. If not, the learner is woken when it may. */
  admits(): boolean {
    const slot = this.replica.next;
    // The mark is further on in the log, though this node has no vote for it.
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

  /** The state machine has returned from the batch in `slot`, or has thrown. */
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

  /** Whether the batch in `slot` threw when the last start reached it, so that this node has never executed it. */
  threwBefore(slot: number): boolean {
    return this.#recovered.stage === 'threw' && this.#recovered.slot === slot && slot >= this.replay.end;
  }

  /** The batch in the next slot throws, and this node has never executed it. */
  recordThrow(): void {
    if (!this.isRoomShort()) this.#write({ stage: 'threw', slot: this.replica.next, attempts: 0 });
  }

  /** Withdraws `recordThrow`. False if there is no such record; otherwise the learner is woken when the withdrawal is durable. */
  withdrawThrow(): boolean {
    if (this.#progress.stage !== 'threw' || this.#progress.slot !== this.replica.next) return false;
    this.#write(IDLE);
    return true;
  }

  /** Leaves the batch in the next slot, whose `commands` throw, to an operator. False if a digest shows that this node has executed it. */
  quarantineThrowing(commands: readonly number[]): boolean {
    if (this.replica.next < this.replay.end) return false;
    if (this.quarantined === undefined) this.effects.send(this.context.self, { kind: 'proceed' });
    this.#suspect = this.replica.next;
    this.#throwing = commands;
    return true;
  }

  /** Call it after a run of slots. The digests show the next start how far this one came. */
  flush(): void {
    // The batch did not run after all. It must not be blamed for a later crash, or hold up other groups.
    if (this.#attempt === 'open' && !this.isWriting) this.#endAttempt();
    if (this.#progress.stage !== 'replaying' || !this.#hasSurvived || this.#suspect !== undefined) return;
    if (this.replica.next >= this.#end) this.#write(IDLE);
    else this.replay.sync();
  }

  /** One record is durable. Returns whether the learner should proceed now; otherwise it is woken after the groups that it has held up. */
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

  /** An operator is at work, or another replica is about to try the batch. Hanging here again would only delay the skip. */
  postponeRetry(): void {
    this.#retryAt = this.context.now() + RETRY_AFTER_MS;
  }

  /** Tries the quarantined batch again if no operator has skipped it in time. */
  retryIfDue(): void {
    if (this.retryInMs === 0) this.#retry();
  }

  /** Another replica has executed the quarantined batch, so this node may have died for another reason. */
  executedElsewhere(): void {
    if (this.#mayRetry) this.#retry();
    else if (this.quarantined !== undefined && this.#progress.stage === 'promised') this.#write({ ...this.#progress, stage: 'attempting' });
  }

  /** In an orderly stop. The next start tries a quarantined batch again, perhaps with a repaired program. */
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

  /** Whether the batch gets a record of its own. The first replay is frugal, because it follows every `kill -9`. */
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
