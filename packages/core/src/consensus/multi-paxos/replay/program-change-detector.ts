import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader } from '../../../encoding/byte-reader-writer.js';
import { text } from '../../../encoding/field-codecs.js';
import type { Replica } from '../../../replication/replica.js';
import { recordOf } from '../../storage-records.js';
import type { MultiPaxosMessage } from '../messages.js';

/**
 * The first byte of a record that stores the program's fingerprint, which distinguishes it from the learner's other auxiliary (`setAside`)
 * storage records. The last such record wins.
 */
const PROGRAM_RECORD_TAG = 5;
/**
 * Stored in place of the application program's fingerprint when the node stops cleanly, so that the next start need not check for a changed
 * program.
 */
const STOPPED = '';
/**
 * How far, in ms of log time, other nodes may have been ahead of this node's votes when the whole cluster crashed. Slots within this margin
 * may also have been executed by the program that crashed, so they are checked too.
 */
const MAX_LAG_MS = 1000;

const storedIn = (records: Iterable<Uint8Array> = []): string | undefined => {
  let stored: string | undefined;
  for (const record of records) {
    const reader = new ByteReader(record);
    if (reader.u8() === PROGRAM_RECORD_TAG) stored = text.read(reader);
  }
  return stored;
};

/** Returns the fingerprint of the program that was running when these records were copied or their node crashed, if it stored one. */
export const crashedProgramIn = (records: Iterable<Uint8Array> | undefined): string | undefined => storedIn(records) || undefined;

/**
 * Persists the fingerprint of the running program, so that a restart after a crash can detect that the program has changed. Only for state
 * machines that have `programCheck`. The crashed program's fingerprint is kept until the replica has replayed the slots that may have been
 * acknowledged around the crash. (`RULES.md` §4.8)
 */
export class ProgramRecord {
  #stored: string | undefined;
  /**
   * True once the running program's fingerprint has replaced the one that the previous run stored, which ends the checks for a changed
   * program.
   */
  #isOwn = false;
  readonly #startedAt: number;
  /** The slot after the last vote that the local acceptor recovered. */
  #votedEnd = 0;
  /**
   * The log time up to which slots may have been chosen just before the crash without this node's vote. The program that crashed may have
   * executed these slots too, so they are also checked.
   */
  #lagEnd: number | undefined;
  #stopEnd = Number.POSITIVE_INFINITY;

  /** Loads the fingerprint of the application program that the node ran before this start. Throws `MalformedError`. */
  constructor(
    context: Pick<ActorContext, 'recovered' | 'wallClock'>,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Pick<Replica, 'next' | 'time' | 'isInDoubt' | 'programCheck'>,
  ) {
    this.#startedAt = context.wallClock();
    this.#stored = storedIn(context.recovered.aside);
  }

  /** The record with the stored fingerprint, if any. It must be kept when `clearAside` deletes the learner's auxiliary storage records. */
  get records(): readonly Uint8Array[] {
    return this.#stored === undefined ? [] : [recordOf(PROGRAM_RECORD_TAG, text, this.#stored)];
  }

  /**
   * Records at startup that the local acceptor's recovered votes end before slot `end`. If the node is new or stopped cleanly, no slot
   * needs checking, so this stores the running program's fingerprint at once.
   */
  found(end: number): void {
    this.#votedEnd = end;
    const isNew = this.#stored === undefined && end === 0 && this.replica.next === 0;
    if (isNew || this.#stored === STOPPED) this.#adopt();
  }

  /**
   * Returns a reason if the program that was running at the last crash may have produced a different outcome in `slot` than the current
   * one. Call after executing a slot that has no stored digest to verify it against.
   */
  executed(slot: number): string | undefined {
    if (this.#isOwn) return undefined;
    const { time, programCheck } = this.replica;
    this.#lagEnd ??= time + MAX_LAG_MS;
    const predatesCrash = this.#stored !== STOPPED && (slot < this.#votedEnd || time < Math.min(this.#startedAt, this.#lagEnd));
    if (predatesCrash) return programCheck?.doubt(slot, this.#stored);
    this.#adopt();
    return undefined;
  }

  /**
   * Notes that the node is stopping cleanly and has voted only below slot `end`. The clean stop is persisted once those slots are executed.
   */
  stopping(end: number): void {
    this.#stopEnd = end;
    this.checkStopped();
  }

  /**
   * While the node is stopping, persists that it stopped cleanly once every slot that it has voted for is executed. Call after executing
   * entries.
   */
  checkStopped(): void {
    if (this.replica.next >= this.#stopEnd && !this.replica.isInDoubt) this.#store(STOPPED);
  }

  #adopt(): void {
    this.#isOwn = true;
    this.#store(this.replica.programCheck?.fingerprint);
  }

  #store(fingerprint: string | undefined): void {
    if (fingerprint === undefined || fingerprint === this.#stored || this.replica.programCheck === undefined) return;
    this.#stored = fingerprint;
    this.effects.setAside(recordOf(PROGRAM_RECORD_TAG, text, fingerprint), { kind: 'proceed' });
  }
}
