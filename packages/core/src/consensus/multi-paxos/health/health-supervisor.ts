import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader } from '../../../encoding/byte-reader-writer.js';
import { ascii, index, list, structure } from '../../../encoding/field-codecs.js';
import { ApplyError } from '../../../replication/apply-errors.js';
import {
  type Health,
  isTrusted,
  MAX_CONSECUTIVE_REPAIRS,
  needsSnapshot,
  type RepairSource,
} from '../../../replication/health/health-transition.js';
import type { HealthObserver } from '../../../replication/health/replica-health.js';
import type { Replica } from '../../../replication/replica.js';
import { recordOf } from '../../storage-records.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { CrashGuard } from '../quarantine/crash-guard.js';

/** The first byte of the health record, which distinguishes it from the learner's other auxiliary (`setAside`) storage records. */
const HEALTH_RECORD_TAG = 4;
/** The last record wins, and one without donors ends a repair. */
const recordField = structure<RepairSource>({ next: index, donors: list(ascii, 1) });
const NO_REPAIR: RepairSource = { next: 0, donors: [] };

/** The reactions of the learner that owns the supervisor. */
export interface SupervisorHost {
  /** Called when the state stops being trusted. `wrongFrom` is the first slot that may have been executed wrongly, if that is the cause. */
  distrusted(wrongFrom: number | undefined): void;
  /** Called when the replica starts to need another replica's snapshot. `isWrong` is false if its own state is only behind. */
  needsSnapshot(isWrong: boolean): void;
  /** Returns true if the disk is so full that a record might never become durable. */
  isDiskLow(): boolean;
}

/** Carries out the transitions of a replica's health: writes its durable record, notifies the operator, and stops a failed node. */
export class HealthSupervisor implements HealthObserver {
  readonly #recovered: RepairSource = NO_REPAIR;
  #pendingWrites = 0;

  /** Throws `MalformedError`. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Pick<Replica, 'health' | 'setAside'>,
    private readonly guard: Pick<CrashGuard, 'isWriting' | 'abandonAttempt'>,
    private readonly host: SupervisorHost,
  ) {
    for (const record of context.recovered.aside ?? []) {
      const reader = new ByteReader(record);
      if (reader.u8() === HEALTH_RECORD_TAG) this.#recovered = recordField.read(reader);
    }
    replica.health.observer = this;
  }

  /** The health record, if any. It must be kept when `clearAside` deletes the learner's auxiliary storage records. */
  get records(): readonly Uint8Array[] {
    const { record } = this.replica.health.current;
    return record === undefined ? [] : [recordOf(HEALTH_RECORD_TAG, recordField, record)];
  }

  /** Continues a repair that a restart has interrupted. */
  start(): void {
    if (this.#recovered.donors.length > 0) this.replica.health.report({ kind: 'recovered', record: this.#recovered });
  }

  now(): number {
    return this.context.now();
  }

  changed(health: Health, before: Health): void {
    const { status, record } = health;
    const isResumed = record === this.#recovered && before.record === undefined;
    if (isTrusted(before) && !isTrusted(health)) this.host.distrusted(status.cause === 'outvoted' && !isResumed ? status.slot : undefined);
    const becameWrong = isWrong(health) && !isWrong(before);
    if (becameWrong) this.replica.setAside();
    if (becameWrong || (needsSnapshot(health) && !needsSnapshot(before))) this.host.needsSnapshot(becameWrong);
    if (record !== before.record && !isResumed) {
      this.#pendingWrites++;
      this.effects.setAside(recordOf(HEALTH_RECORD_TAG, recordField, record ?? NO_REPAIR), { kind: 'repairRecorded' });
    }
    if (status === before.status) return;
    this.effects.notify({ event: 'replica health', ...status });
    if (health.source !== undefined) this.#reportRepair(health, health.source, isResumed);
    if (status.state !== 'failed') return;
    // Otherwise the next start would blame the batch that was running.
    this.guard.abandonAttempt();
    this.stopIfFailed();
  }

  #reportRepair({ status }: Health, { donors }: RepairSource, isResumed: boolean): void {
    const fetches = `a snapshot from ${donors.join(' or ')}`;
    if (isResumed) return this.context.logger.warn(`${status.reason}. It is fetching ${fetches}`);
    if (status.cause === 'threw') return this.context.logger.warn(`${status.reason} It stops serving until it has ${fetches}`);
    const reason = `${status.reason}. It stops serving, sets its state aside and fetches ${fetches}`;
    this.effects.notify({ event: 'replicas differ', reason });
    this.context.logger.error(reason);
  }

  /** Called when the health record is durable. Throws if the replica has failed. */
  recorded(): void {
    this.#pendingWrites--;
    this.stopIfFailed();
  }

  /** Throws the error of a failed replica, once the records that its next start needs are durable. */
  stopIfFailed(): void {
    const { status, error } = this.replica.health.current;
    if (status.state !== 'failed' || ((this.#pendingWrites > 0 || this.guard.isWriting) && !this.host.isDiskLow())) return;
    throw (
      error ??
      new ApplyError(
        'ANSWERED_ALONE',
        `${status.reason}. It was repaired ${MAX_CONSECUTIVE_REPAIRS} times in a row and has diverged again, so it is stopping. Give it the same program and library versions as the others, check its disk, and start it again: it then fetches their state`,
      )
    );
  }
}

/** Returns true if the state must be replaced, now or after a restart. */
const isWrong = (health: Health): boolean =>
  !isTrusted(health) && (needsSnapshot(health) || (health.status.state === 'failed' && health.error === undefined));
