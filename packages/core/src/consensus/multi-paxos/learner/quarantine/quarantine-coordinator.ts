import type { Address } from '../../../../actor/address.js';
import { formatThrown, nameOfThrown } from '../../../../replication/apply-errors.js';
import type { Entry } from '../../../../replication/log/entry.js';
import { definedFields } from '../../../../status/defined-fields.js';
import { type BuiltInEvent, emitEvent, logEvent } from '../../../../status/events.js';
import type { QuarantinedBatch } from '../../../../status/replica-health.js';
import type { SkipBatch } from '../../../../wiring/quarantined-batch.js';
import { Kind } from '../../messages/kinds.js';
import type { BatchStatus, BatchStatusRequest, BatchStatusResponse } from '../../messages.js';
import type { CrashGuard } from '../health/crash-guard.js';
import type { HealthContext } from '../health/health-context.js';
import { Poll } from '../health/poll.js';
import type { RecentLog } from '../recent-log.js';

/** Time in ms after which a replica that has not answered a skip poll counts as unreachable. */
const ANSWER_TIMEOUT_MS = 2000;
/** Time in ms that an operator has to skip a provisionally quarantined batch before the node retries it. */
const RETRY_AFTER_MS = 60_000;
const MAX_LISTED_COMMANDS = 1000;

/**
 * An operator's pending request to skip a quarantined batch. The replicas are polled first, and only then asked to promise not to retry the
 * batch, so a refused request leaves no promises behind. The commands to cancel are known from the second phase on.
 */
type Skip = SkipBatch & { readonly phase: 'polling' | 'promising' | 'marking'; readonly answered?: readonly string[] };

/** Reports a quarantined (poison) batch, polls the other replicas about it, and skips it at an operator's request. (`RULES.md` §4.9) */
export class QuarantineCoordinator {
  #quarantine: { readonly batch: Omit<QuarantinedBatch, 'executedBy'>; readonly size: number; readonly reason: string } | undefined;
  #poll: Poll<BatchStatus>;
  #skip: Skip | undefined;
  /** The start of the delay before a retry. Operators and other replicas that are busy with the batch renew it: a hang would delay a skip. */
  #lastActivity: number;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly log: RecentLog,
    private readonly guard: CrashGuard,
  ) {
    this.#poll = new Poll(healthContext);
    this.#lastActivity = healthContext.context.now();
  }

  get status(): QuarantinedBatch | undefined {
    const [retryInMs, executedBy] = [this.#retryInMs, this.#poll.peersWith('executed')];
    return this.#quarantine && definedFields<QuarantinedBatch>({ ...this.#quarantine.batch, retryInMs, executedBy });
  }

  /** Time in ms until the node automatically retries the quarantined batch; undefined if it will not. */
  get #retryInMs(): number | undefined {
    const isProvisional = this.guard.mayRetry && this.guard.record.attempt.stage !== 'promised';
    return isProvisional ? Math.max(0, this.#lastActivity + RETRY_AFTER_MS - this.healthContext.context.now()) : undefined;
  }

  /** Detects the start or end of a quarantine, after the learner has executed entries. */
  onContinueExecution(): void {
    const { quarantinedSlot: slot, throwing } = this.guard;
    if (this.#quarantine !== undefined && this.#quarantine.batch.slot !== slot) this.#endQuarantine(this.#quarantine.batch);
    const entry = slot === undefined || this.#quarantine !== undefined ? undefined : this.log.entryAt(slot);
    if (slot === undefined) return;
    if (entry !== undefined) this.#beginQuarantine(slot, entry);
    if (this.#quarantine !== undefined && this.guard.quarantinedSlot !== undefined)
      this.healthContext.replica.health.report({
        kind: 'halted',
        cause: throwing?.cause ?? 'crashed',
        slot,
        reason: this.#quarantine.reason,
      });
  }

  #beginQuarantine(slot: number, { payload }: Entry): void {
    const { context, effects, replica } = this.healthContext;
    const [commands, each] = [replica.describe(payload), replica.describeEach(payload)];
    const failure = this.guard.throwing?.threw[0];
    const threw = failure && nameOfThrown(failure.cause);
    const location = `slot ${slot} of group ${context.self.group} (${commands})`;
    const cause = threw
      ? `the state machine threw at ${location}: ${threw} Another version of your program may have executed it before this start`
      : `this node repeatedly died or hung at ${location}`;
    const reason = `${cause}, so the node executes nothing from there on. It still votes. Run "synod why"`;
    const batch = { slot, commands, ...(each.length > 1 && { batch: each.slice(0, MAX_LISTED_COMMANDS) }), ...(threw && { threw }) };
    this.#quarantine = { batch, size: each.length, reason };
    emitEvent(effects, { event: 'command quarantined', slot, reason });
    logEvent(context.logger, 'command quarantined', reason);
    if (failure !== undefined) context.logger.error(`the error at slot ${slot} is ${formatThrown(failure.cause)}`);
    this.#sendRequests();
  }

  onQuarantinePollTimer(): void {
    this.#sendRequests();
  }

  /** Asks the other replicas about the quarantined batch or, in a skip's last phase, asks the leader for the mark. */
  #sendRequests(): void {
    if (this.#quarantine === undefined) return;
    const { slot } = this.#quarantine.batch;
    this.#advanceSkip();
    if (this.#skip === undefined && this.#retryInMs === 0) this.guard.retry();
    const { phase, commands = [] } = this.#skip ?? {};
    if (phase === 'marking') this.healthContext.sendToLeaders({ kind: Kind.writeSkipMark, slot, commands });
    else this.healthContext.sendToLearners({ kind: Kind.batchStatusRequest, slot, promise: phase === 'promising' });
    this.healthContext.effects.startTimer('quarantine', this.healthContext.retryMs, { kind: Kind.quarantinePollTimer });
  }

  onBatchStatusRequest({ slot, promise }: BatchStatusRequest, { node }: Address): void {
    if (promise) this.#promiseNotToRetry(slot);
    this.healthContext.sendToLearners({ kind: Kind.batchStatusResponse, slot, stance: this.#ownBatchStatus(slot) }, [node]);
  }

  #promiseNotToRetry(slot: number): void {
    const { quarantinedSlot, record } = this.guard;
    // Spec rule "pledge: it has quarantined the batch"
    if (slot === quarantinedSlot && record.attempt.stage !== 'promised') this.guard.write({ ...record.attempt, stage: 'promised', slot });
  }

  onBatchStatusResponse({ slot, stance }: BatchStatusResponse, { node }: Address): void {
    if (slot !== this.#quarantine?.batch.slot || this.#skip?.phase === 'marking') return;
    this.#poll.set(node, stance);
    if (this.#advanceSkip()) this.#sendRequests();
    if (stance === 'running') this.#lastActivity = this.healthContext.context.now();
    if (stance !== 'executed') return;
    // This node may have died for another reason, and the batch can no longer be skipped.
    const { mayRetry, quarantinedSlot, record } = this.guard;
    if (mayRetry) this.guard.retry();
    else if (slot === quarantinedSlot && record.attempt.stage === 'promised') this.guard.write({ ...record.attempt, stage: 'attempting' });
  }

  onSkipBatch(request: SkipBatch): void {
    const { batch, size = 0 } = this.#quarantine ?? {};
    if (request.slot !== batch?.slot) {
      const reason = `node ${this.healthContext.self} has not quarantined slot ${request.slot}${batch ? `, but slot ${batch.slot}` : ''}`;
      return this.#reportOutcome(request.slot, 'not quarantined', reason);
    }
    this.#lastActivity = this.healthContext.context.now();
    // The log entry that skips the batch may already be in flight, so it is too late to refuse this request.
    if (this.#skip?.phase === 'marking') return;
    if (request.commands?.some((command) => command >= size))
      return this.#reportOutcome(request.slot, 'bad commands', `slot ${request.slot} has only the commands 0 to ${size - 1}`);
    this.#poll = new Poll(this.healthContext);
    this.#skip = { ...request, phase: 'polling' };
    this.#sendRequests();
  }

  #ownBatchStatus(slot: number): BatchStatus {
    const { quarantinedSlot, record, replay } = this.guard;
    if (slot === quarantinedSlot) return record.attempt.stage === 'promised' && !record.isWriting ? 'promised' : 'quarantined';
    const { next, passed } = this.healthContext.replica;
    // Report the batch as executed if this run executed it, or if stored digests up to its slot show that an earlier run of this node did.
    return (slot < next ? !passed.has(slot) : slot < replay.end && !replay.wasCancelled(slot)) ? 'executed' : 'running';
  }

  /** Advances a skip as far as the other replicas' responses allow. Returns true if it entered a new phase. */
  #advanceSkip(): boolean {
    const skip = this.#skip;
    if (skip === undefined || skip.phase === 'marking') return false;
    const refuse = (outcome: BuiltInEvent<'skip ended'>['outcome'], reason: string): false => {
      this.#skip = undefined;
      this.#reportOutcome(skip.slot, outcome, reason);
      return false;
    };
    const [executed, running] = [this.#poll.peersWith('executed').join(', '), this.#poll.peersWith('running').join(', ')];
    if (executed !== '') return refuse('executed', `${executed} executed slot ${skip.slot}, so callers may have its results`);
    const remedy = 'Restart a node each time it hangs or dies there, until it quarantines the slot';
    if (running !== '')
      return refuse('not quarantined', `${running} did not quarantine slot ${skip.slot}, and may still execute it. ${remedy}`);
    if (skip.phase === 'promising') {
      // Spec rule "skip: every replica that answers has promised"
      const havePromised =
        this.#ownBatchStatus(skip.slot) === 'promised' && skip.answered?.every((node) => this.#poll.get(node) === 'promised');
      if (havePromised) this.#skip = { ...skip, phase: 'marking' };
      return havePromised === true;
    }
    const silent = this.#poll.peersWith(undefined);
    if (silent.length > 0 && this.#poll.ageMs < ANSWER_TIMEOUT_MS) return false;
    // Spec rule "skip: all replicas answer, or the operator forces it"
    if (silent.length > 0 && !skip.force)
      return refuse(
        'unreachable',
        `${silent.join(', ')} did not answer, and may have executed slot ${skip.slot}. Start these nodes, or force the skip if they cannot return: then results that they returned for that slot are void`,
      );
    const cancelled = this.#commandsToCancel(skip);
    if (typeof cancelled === 'string')
      return refuse('bad commands', `the rest of the batch cannot be tried on a copy of the state: ${cancelled} Skip the whole slot`);
    this.#skip = { ...skip, phase: 'promising', commands: cancelled, answered: [...this.#poll.keys()] };
    this.#promiseNotToRetry(skip.slot);
    return true;
  }

  /**
   * Returns the positions of the commands that the operator's skip cancels, or a reason if the batch's other commands cannot be tried on a
   * copy of the state. A slot can be skipped only once, so those must be known to finish without throwing. If one of them is at fault, the
   * node hangs or dies in this trial, before any replica has promised not to retry the batch.
   */
  #commandsToCancel({ slot, commands }: Skip): readonly number[] | string {
    const all = Array.from({ length: this.#quarantine?.size ?? 0 }, (_, command) => command);
    if (commands === undefined) return this.guard.throwing?.threw.map(({ command }) => command) ?? all;
    const chosen = new Set(commands);
    if (chosen.size === all.length) return all;
    try {
      const throwing = this.healthContext.replica.tryOnCopy(this.log.entryAt(slot) as Entry, chosen);
      if (throwing === undefined) return 'this state machine cannot be copied in memory.';
      const cancelled = new Set([...chosen, ...throwing]);
      return all.filter((command) => cancelled.has(command));
    } catch (error) {
      this.healthContext.context.logger.warn(`slot ${slot} cannot be tried on a copy of the state: ${formatThrown(error)}`);
      return nameOfThrown(error);
    }
  }

  #endQuarantine({ slot, commands }: Pick<QuarantinedBatch, 'slot' | 'commands'>): void {
    const isSkipped = slot < this.healthContext.replica.next && this.healthContext.replica.passed.has(slot);
    if (isSkipped) this.healthContext.context.logger.warn(`slot ${slot} (${commands}) was skipped: the cancelled commands have no effect`);
    if (this.#skip !== undefined)
      this.#reportOutcome(slot, isSkipped ? 'skipped' : 'executed', `another replica has executed slot ${slot}`);
    this.#quarantine = this.#skip = undefined;
    this.healthContext.replica.health.report({ kind: 'cleared', cause: 'crashed' });
    this.#poll.clear();
    this.healthContext.effects.stopTimer('quarantine');
  }

  #reportOutcome(slot: number, outcome: BuiltInEvent<'skip ended'>['outcome'], reason: string): void {
    emitEvent(this.healthContext.effects, { event: 'skip ended', slot, outcome, ...(outcome !== 'skipped' && { reason }) });
  }
}
