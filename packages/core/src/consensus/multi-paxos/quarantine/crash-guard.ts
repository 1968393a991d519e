import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader } from '../../../encoding/bytes.js';
import { index, oneOf, structure, u32 } from '../../../encoding/fields.js';
import { recordOf } from '../../record.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { ReplayCheck } from '../replay/replay-check.js';

/**
 * `replaying`: it is executing batches from before its start. `attempting`: it is executing the batch in `slot`. `promised`: it will not try
 * that batch again.
 */
type Stage = 'idle' | 'replaying' | 'attempting' | 'promised';

interface Progress {
  readonly stage: Stage;
  readonly slot: number;
  /** How often the batch in `slot` was attempted. */
  readonly attempts: number;
}

const IDLE: Progress = { stage: 'idle', slot: 0, attempts: 0 };
const REPLAYING: Progress = { ...IDLE, stage: 'replaying' };

/** The record kind among the records that a learner sets aside. */
const PROGRESS = 3;
const progressField = structure<Progress>({ stage: oneOf('idle', 'replaying', 'attempting', 'promised'), slot: index, attempts: u32 });

/**
 * The first attempt waits this long, and a random part of as long again. So a process that dies at startup for another reason is gone before
 * a batch is blamed, and the attempts of its groups rarely overlap.
 */
const QUIET_PERIOD_MS = 1000;
/** Each attempt costs two fsyncs. After this many, the rest of the replay is recorded as a whole. */
const MAX_SINGLE_STEPS = 1024;
/** A batch that another replica has executed is tried again, until it was attempted this often. */
const MAX_ATTEMPTS = 2;

/**
 * Finds a batch that kills or hangs the node, and quarantines it. A start that replays batches without a digest records that it does. If it
 * dies meanwhile, the next start records each slot before it executes it. If that one dies too, the next start does not execute the slot.
 * Batches that were chosen after the start are not recorded, so normal operation pays nothing. (`RULES.md` §4.9)
 */
export class CrashGuard {
  #progress = IDLE;
  #pendingWrites = 0;
  /** The slot in which the last start died, until it is tried again or left behind. */
  #suspect: number | undefined;
  /** Slots below it were chosen or voted for before this start. */
  #end = 0;
  #hasCaughtUpBefore = false;
  /** Whether a batch without a digest has finished since the start. Until then, the last start's record stands. */
  #hasSurvived = false;
  /** The slot of the last attempt from which the state machine returned. */
  #lastFinished: number | undefined;
  /** Whether the record that ends that attempt is not durable yet. */
  #isEndingAttempt = false;
  #stepsLeft: number;
  #quietUntil: number | undefined;

  /** Throws `MalformedError`. */
  constructor(
    private readonly context: Pick<ActorContext, 'recovered' | 'now' | 'random'>,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: { readonly next: number },
    private readonly replay: Pick<ReplayCheck, 'end' | 'wasCancelled' | 'flush' | 'sync'>,
    /** Whether a record might never become durable. */
    private readonly isRoomShort: () => boolean,
  ) {
    for (const record of context.recovered.aside ?? []) {
      const reader = new ByteReader(record);
      if (reader.u8() === PROGRESS) this.#progress = progressField.read(reader);
    }
    const { stage, slot } = this.#progress;
    this.#stepsLeft = stage === 'idle' ? 0 : MAX_SINGLE_STEPS;
    // quarantine: it has no promise, and has not executed the batch
    if ((stage === 'attempting' || stage === 'promised') && slot >= Math.max(replica.next, replay.end)) this.#suspect = slot;
  }

  /** The slot at which execution has stopped, if any. */
  get quarantined(): number | undefined {
    return this.#suspect === this.replica.next ? this.#suspect : undefined;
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

  /** Whether nothing may be executed yet: the disk still names a batch that has finished, and a crash in a later slot would be blamed on it. */
  get isBlocking(): boolean {
    return this.#isEndingAttempt && !this.isRoomShort();
  }

  /** The records that must survive `clearAside`. */
  get records(): readonly Uint8Array[] {
    return this.#progress.stage === 'idle' ? [] : [recordOf(PROGRESS, progressField, this.#progress)];
  }

  /** The acceptor of this node started with votes below `end`. */
  found(end: number): void {
    this.#end = Math.max(this.#end, end);
  }

  /** Another node sends what this one has missed. The first time, that may be a batch at which this node died without a vote for it. */
  caughtUp(commit: number): void {
    if (!this.#hasCaughtUpBefore) this.found(commit);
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
    if (this.#stepsLeft > 0) {
      if (this.#isQuiet()) return false;
      if (this.#progress.stage !== 'attempting' || this.#progress.slot !== slot) this.#write({ stage: 'attempting', slot, attempts: 1 });
    } else if (this.#progress.stage !== 'replaying') this.#write(REPLAYING);
    return !this.isWriting;
  }

  /** The state machine has returned from the batch in `slot`, or has thrown. */
  survived(slot: number): void {
    const { stage } = this.#progress;
    if (stage === 'idle' || slot < (this.#suspect ?? 0) || slot + 1 < this.replay.end) return;
    this.#suspect = undefined;
    this.#hasSurvived = true;
    if (stage === 'replaying') return;
    if (this.#stepsLeft > 0) this.#stepsLeft--;
    this.#lastFinished = slot;
    this.#isEndingAttempt = true;
    this.#write(REPLAYING);
  }

  /** Call it after a run of slots. The digests show the next start how far this one came. */
  flush(): void {
    if (this.#progress.stage !== 'replaying' || !this.#hasSurvived || this.#suspect !== undefined) return;
    if (this.replica.next >= this.#end) this.#write(IDLE);
    else this.replay.sync();
  }

  /** One record is durable. */
  written(): void {
    this.#pendingWrites--;
    if (!this.isWriting) this.#isEndingAttempt = false;
  }

  promise(): void {
    const slot = this.quarantined;
    // pledge: it has quarantined the batch
    if (slot !== undefined && this.#progress.stage !== 'promised') this.#write({ ...this.#progress, stage: 'promised', slot });
  }

  /** Another replica has executed the quarantined batch, so this node may have died for another reason. */
  executedElsewhere(): void {
    const slot = this.quarantined;
    const { attempts } = this.#progress;
    if (slot === undefined) return;
    if (attempts < MAX_ATTEMPTS) {
      this.#suspect = undefined;
      this.#quietUntil = Number.NEGATIVE_INFINITY;
      this.found(slot + 1);
      this.#write({ stage: 'attempting', slot, attempts: attempts + 1 });
    } else if (this.#progress.stage === 'promised') this.#write({ stage: 'attempting', slot, attempts });
  }

  /** In an orderly stop. The next start tries a quarantined batch again, perhaps with a repaired program. */
  stopping(): void {
    const { stage } = this.#progress;
    // retry: it has not promised, or another replica has executed the batch
    if (this.quarantined !== undefined && stage === 'attempting') this.#write(REPLAYING);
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
    this.effects.setAside(recordOf(PROGRESS, progressField, progress), { kind: 'progressRecorded' });
  }
}
