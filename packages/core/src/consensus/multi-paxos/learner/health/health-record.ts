import { ascii, flag, index, list, oneOf, orNone, structure, u32 } from '../../../../encoding/field-codecs.js';
import type { RepairSource, Split } from '../../../../replication/health/health-transition.js';
import { type SkippedCommands, skippedCommandsField } from '../../../../replication/log/skipped-commands.js';
import { recordOf, recordsIn, unknownRecord } from '../../../storage-records.js';
import { Kind } from '../../messages/kinds.js';
import type { HealthContext } from './health-context.js';

/** The crash guard's note of what the learner is executing. */
export interface Attempt {
  /**
   * - `replaying`: the learner is executing batches from before its start.
   * - `attempting`: it is executing the batch in `slot`.
   * - `promised`: it will not retry that batch.
   * - `threw`: that batch has thrown here in a log format below 10, and this node has never executed it.
   */
  readonly stage: 'idle' | 'replaying' | 'attempting' | 'promised' | 'threw';
  readonly slot: number;
  /** Number of recorded attempts at the batch in `slot`. */
  readonly attempts: number;
}

export const IDLE: Attempt = { stage: 'idle', slot: 0, attempts: 0 };
const NO_REPAIR: RepairSource = { next: 0, donors: [] };

/** The first bytes that distinguish the parts from the learner's other storage records. */
const [DIVERGED_TAG, ATTEMPT_TAG, REPAIR_TAG, SPLIT_TAG, COPY_TAG] = [1, 3, 4, 7, 8];
const attemptField = structure<Attempt>({
  stage: oneOf('idle', 'replaying', 'attempting', 'promised', 'threw'),
  slot: index,
  attempts: u32,
});
const repairField = structure<RepairSource>({ next: index, donors: list(ascii, 1) });
const splitField = structure<Split>({ isOpen: flag, endedAt: orNone(index) });

/** Decodes a learner's records of the commands that it executed and other replicas skipped. Throws `StorageError` and `MalformedError`. */
export const divergedCommandsIn = (records: Iterable<Uint8Array>): readonly SkippedCommands[] =>
  recordsIn(records, DIVERGED_TAG, skippedCommandsField, unknownRecord);

/** Returns the pending repair in a learner's aside records. Its state on disk is then known to be wrong. Throws `MalformedError`. */
export const pendingRepairIn = (aside: Iterable<Uint8Array> | undefined): RepairSource | undefined => {
  const repair = recordsIn(aside, REPAIR_TAG, repairField).at(-1);
  return repair?.donors.length === 0 ? undefined : repair;
};

/** The part of a replica's health that its next start needs. Its parts are written separately, and the last record of each wins. */
export class HealthRecord {
  attempt: Attempt;
  /** Present while the state on disk is known to be wrong. */
  repair: RepairSource | undefined;
  /** Present once a comparison has found no majority. */
  split: Split | undefined;
  /** See `Health.isCopy`. */
  isCopy: boolean;
  #pendingWrites = 0;

  /** Throws `MalformedError`. */
  constructor(private readonly healthContext: Pick<HealthContext, 'context' | 'effects'>) {
    this.attempt = recordsIn(healthContext.context.recovered.aside, ATTEMPT_TAG, attemptField).at(-1) ?? IDLE;
    this.repair = pendingRepairIn(healthContext.context.recovered.aside);
    this.split = recordsIn(healthContext.context.recovered.aside, SPLIT_TAG, splitField).at(-1);
    this.isCopy = recordsIn(healthContext.context.recovered.aside, COPY_TAG, flag).at(-1) ?? false;
  }

  get isWriting(): boolean {
    return this.#pendingWrites > 0;
  }

  /** The storage records that must be kept when `clearAside` deletes the others. */
  get retained(): readonly Uint8Array[] {
    return [
      ...(this.attempt.stage === 'idle' ? [] : [recordOf(ATTEMPT_TAG, attemptField, this.attempt)]),
      ...(this.repair === undefined ? [] : [recordOf(REPAIR_TAG, repairField, this.repair)]),
      ...(this.split === undefined ? [] : [recordOf(SPLIT_TAG, splitField, this.split)]),
      ...(this.isCopy ? [recordOf(COPY_TAG, flag, true)] : []),
    ];
  }

  writeAttempt(attempt: Attempt): void {
    this.write(recordOf(ATTEMPT_TAG, attemptField, (this.attempt = attempt)));
  }

  writeRepair(repair: RepairSource | undefined): void {
    this.write(recordOf(REPAIR_TAG, repairField, (this.repair = repair) ?? NO_REPAIR));
  }

  writeSplit(split: Split): void {
    this.write(recordOf(SPLIT_TAG, splitField, (this.split = split)));
  }

  writeIsCopy(isCopy: boolean): void {
    this.write(recordOf(COPY_TAG, flag, (this.isCopy = isCopy)));
  }

  /** Records commands that this replica has executed although the log cancels them. */
  writeDiverged({ slot, commands }: SkippedCommands): void {
    this.#pendingWrites++;
    this.healthContext.effects.persist(recordOf(DIVERGED_TAG, skippedCommandsField, { slot, commands }), {
      kind: Kind.healthRecordDurable,
    });
  }

  /** Called when a write is durable. */
  onDurable(): void {
    this.#pendingWrites--;
  }

  /** Writes an auxiliary record, for which a stop waits. */
  write(record: Uint8Array): void {
    this.#pendingWrites++;
    this.healthContext.effects.setAside(record, { kind: Kind.healthRecordDurable });
  }
}
