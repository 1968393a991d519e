import type { Address } from '../../../../actor/address.js';
import { ApplyError } from '../../../../replication/apply-errors.js';
import { DIVERGENCE_CAUSES } from '../../../../replication/divergence/divergence-report.js';
import { type Health, isTrusted, needsSnapshot } from '../../../../replication/health/health-transition.js';
import type { HealthObserver } from '../../../../replication/health/replica-health.js';
import { emitEvent, logEvent } from '../../../../status/events.js';
import { Kind } from '../../messages/kinds.js';
import type { Reply } from '../../messages.js';
import type { ReplayCheck } from '../replay/replay-check.js';
import type { CrashGuard } from './crash-guard.js';
import type { HealthContext } from './health-context.js';
import type { HealthRecord } from './health-record.js';
import type { StateSaver } from './state-saver.js';

/** Max number of withheld replies. Beyond that the oldest is dropped, and its proposer retries. */
const MAX_WITHHELD_REPLIES = 4096;

/**
 * Carries out the transitions of a replica's health: withholds unverified replies, writes the durable record, notifies the operator, and
 * stops a failed node.
 */
export class HealthSupervisor implements HealthObserver {
  /** The replies that wait until the slots below `end` are verified. */
  #withheld: { readonly proposer: Address; readonly reply: Reply; readonly end: number }[] = [];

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

  /** Sends the results of the slot just executed, or withholds them until the slot is verified. */
  sendOrWithholdReply(proposer: Address, reply: Reply): void {
    const { context, effects, membershipView, replica, self } = this.healthContext;
    // Spec rule "reply: the slot is verified"
    if (replica.health.isVerified(replica.next)) return effects.send(proposer, reply);
    if (this.#withheld.push({ proposer, reply, end: replica.health.requiredEnd }) > MAX_WITHHELD_REPLIES) this.#withheld.shift();
    // The other learners would otherwise learn of this slot only with the next proposal, which its callers are waiting to make.
    if (membershipView.runsRole(self, 'leader')) effects.send(context.address('leader'), { kind: Kind.announceCommit });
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
    if (becameWrong || health.loadedEnd !== before.loadedEnd) this.#withheld = [];
    if (becameWrong) replica.setAside();
    if (becameWrong || (needsSnapshot(health) && !needsSnapshot(before))) this.host.needsSnapshot(becameWrong);
    if (record !== before.record) this.recordRepair();
    if (health.split !== before.split && health.split !== this.record.split) this.record.writeSplit(health.split);
    if (health.isCopy !== this.record.isCopy) this.record.writeIsCopy(health.isCopy);
    this.#releaseReplies();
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

  #releaseReplies(): void {
    const { effects, replica } = this.healthContext;
    if (!replica.health.isTrusted) return;
    const waiting = this.#withheld.findIndex(({ end }) => !replica.health.isVerified(end));
    for (const { proposer, reply } of this.#withheld.splice(0, waiting < 0 ? MAX_WITHHELD_REPLIES : waiting)) effects.send(proposer, reply);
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
