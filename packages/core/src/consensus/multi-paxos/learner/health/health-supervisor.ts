import { ApplyError } from '../../../../replication/apply-errors.js';
import { DIVERGENCE_CAUSES } from '../../../../replication/divergence/divergence-report.js';
import { type Health, isTrusted, needsSnapshot } from '../../../../replication/health/health-transition.js';
import type { HealthObserver } from '../../../../replication/health/replica-health.js';
import { emitEvent, logEvent } from '../../../../status/events.js';
import type { ReplayCheck } from '../replay/replay-check.js';
import type { CrashGuard } from './crash-guard.js';
import type { HealthContext } from './health-context.js';
import type { HealthRecord } from './health-record.js';
import type { StateSaver } from './state-saver.js';

/** Carries out the transitions of a replica's health: writes the durable record, notifies the operator, and stops a failed node. */
export class HealthSupervisor implements HealthObserver {
  /** `host.needsSnapshot` is called when the replica starts to need a peer's snapshot. `isWrong` is false if its state is only behind. */
  constructor(
    private readonly healthContext: HealthContext,
    private readonly record: HealthRecord,
    private readonly guard: Pick<CrashGuard, 'abandonAttempt'>,
    private readonly replay: Pick<ReplayCheck, 'discardFrom' | 'isDiscarding'>,
    private readonly saver: Pick<StateSaver, 'isOnlyInMemory' | 'delaysStop' | 'assumeSaved'>,
    private readonly host: { distrusted(): void; needsSnapshot(isWrong: boolean): void },
  ) {
    healthContext.replica.health.observer = this;
  }

  /** Restores the verdicts from before a restart, and so continues an interrupted repair. */
  start(): void {
    const { health, next } = this.healthContext.replica;
    const { split = health.current.split, isCopy, repair } = this.record;
    health.report({ kind: 'restarted', split, isCopy });
    if (repair === undefined) return;
    // The record is written only once the state is saved, or is in a checkpoint. So an older checkpoint need not be saved.
    if (next < repair.next) this.saver.assumeSaved();
    health.report({ kind: 'recovered', record: repair });
  }

  now(): number {
    return this.healthContext.context.now();
  }

  onHealthChanged(health: Health, before: Health): void {
    const { effects, replica } = this.healthContext;
    const { status, record } = health;
    const isResumed = record !== before.record && record === this.record.repair;
    if (isTrusted(before) && !isTrusted(health)) {
      this.host.distrusted();
      // A restart with the correct program must not be checked against the digests of a wrong execution.
      if (status.cause === 'outvoted' && !isResumed) this.replay.discardFrom(status.slot as number);
    }
    const becameWrong = isWrong(health) && !isWrong(before);
    if (becameWrong) replica.setAside();
    if (becameWrong || (needsSnapshot(health) && !needsSnapshot(before))) this.host.needsSnapshot(becameWrong);
    if (record !== before.record) this.recordRepair();
    if (health.split !== before.split && health.split !== this.record.split) this.record.writeSplit(health.split);
    if (health.isCopy !== this.record.isCopy) this.record.writeIsCopy(health.isCopy);
    if (status === before.status) return;
    emitEvent(effects, { event: 'replica health', ...status });
    if (health.source !== undefined) this.#reportRepair(health, `a snapshot from ${health.source.donors.join(' or ')}`, isResumed);
    if (status.state !== 'failed') return;
    // Otherwise the next start would blame the batch that was running.
    this.guard.abandonAttempt();
    this.stopIfFailed();
  }

  /** Updates the durable record of a repair. It waits while a restart would lose the outvoted state, which only a replay could rebuild. */
  recordRepair(): void {
    const { record } = this.healthContext.replica.health.current;
    if (record !== this.record.repair && !this.saver.isOnlyInMemory) this.record.writeRepair(record);
  }

  /** Throws the error of a failed replica, once the records that its next start needs are durable. */
  stopIfFailed(): void {
    const { status, error, repairs } = this.healthContext.replica.health.current;
    if (status.state !== 'failed' || this.saver.delaysStop) return;
    if ((this.record.isWriting || this.replay.isDiscarding) && !this.healthContext.isDiskLow()) return;
    const repeated = `${status.reason}. It was repaired ${repairs.count} times in a row and has diverged again, so it is stopping. ${DIVERGENCE_CAUSES}. Changed logic needs a new state machine version (docs/upgrade-your-application.md). Give this node the same program and library versions as the others, check its disk, and start it again: it then fetches their state`;
    throw error ?? new ApplyError('ANSWERED_ALONE', repeated);
  }

  #reportRepair({ status }: Health, snapshot: string, isResumed: boolean): void {
    const { logger } = this.healthContext.context;
    if (isResumed) logEvent(logger, 'replica health', `${status.reason}. It is fetching ${snapshot}`);
    else if (status.cause === 'threw') logEvent(logger, 'replica health', `${status.reason} It stops serving until it has ${snapshot}`);
    else this.healthContext.reportDifference(`${status.reason}. It stops serving, sets its state aside and fetches ${snapshot}`);
  }
}

/** Returns true if the state must be replaced, now or after a restart. */
const isWrong = (health: Health): boolean =>
  !isTrusted(health) && (needsSnapshot(health) || (health.status.state === 'failed' && health.error === undefined));
