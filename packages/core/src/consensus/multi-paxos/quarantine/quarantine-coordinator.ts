import { formatThrown } from '../../../replication/apply-errors.js';
import type { Finding } from '../../../replication/health/health-transition.js';
import type { Entry } from '../../../replication/log/entry.js';
import type { QuarantinedBatch, SkipBatch, SkipOutcome } from '../../../wiring/quarantined-batch.js';
import type { HealthContext } from '../health/health-context.js';
import type { ApplyLoop } from '../learner/apply-loop.js';
import type { BatchStatus, BatchStatusRequest, BatchStatusResponse } from '../messages.js';
import type { CrashGuard } from './crash-guard.js';

/** Time in ms after which a replica that has not answered a skip poll counts as unreachable. */
const ANSWER_TIMEOUT_MS = 2000;
const MAX_LISTED_COMMANDS = 1000;

/**
 * An operator's pending request to skip a quarantined batch. The replicas are polled first, and only then asked to promise not to retry the
 * batch, so a refused request leaves no promises behind.
 */
interface Skip extends SkipBatch {
  readonly since: number;
  phase: 'polling' | 'promising' | 'marking';
  /** The replicas that replied when asked about their status on the batch to be skipped. */
  answered: readonly string[];
  /** The positions in the batch of the commands that this skip cancels. */
  cancelled: readonly number[];
}

/** Reports a quarantined (poison) batch, polls the other replicas about it, and skips it at an operator's request. (`RULES.md` §4.9) */
export class QuarantineCoordinator {
  #batch: QuarantinedBatch | undefined;
  #finding: Finding | undefined;
  #commandCount = 0;
  /** The last response of each other replica. */
  readonly #peerStatuses = new Map<string, BatchStatus>();
  #skip: Skip | undefined;

  constructor(
    private readonly shared: HealthContext,
    private readonly log: Pick<ApplyLoop, 'entryAt' | 'throws'>,
    private readonly guard: CrashGuard,
  ) {}

  /** The quarantined batch as shown in the node's status, if there is one. */
  get status(): QuarantinedBatch | undefined {
    const { retryInMs } = this.guard;
    return this.#batch && { ...this.#batch, ...(retryInMs !== undefined && { retryInMs }), executedBy: this.#nodesWithStatus('executed') };
  }

  /** Detects the start or end of a quarantine. Call after executing entries. */
  update(): void {
    const slot = this.guard.quarantinedSlot;
    if (this.#batch !== undefined && this.#batch.slot !== slot) this.#end(this.#batch.slot);
    const entry = slot === undefined || this.#batch !== undefined ? undefined : this.log.entryAt(slot);
    if (slot !== undefined && entry !== undefined) this.#begin(slot, entry);
    if (this.#finding !== undefined && this.guard.quarantinedSlot !== undefined)
      this.shared.replica.health.report({ kind: 'halted', ...this.#finding });
  }

  #begin(slot: number, entry: Entry): void {
    const commands = this.shared.replica.describe(entry.payload);
    const descriptions = this.shared.replica.describeEach(entry.payload);
    const threw = this.log.throws.thrownErrors.slice(0, 1).map(({ cause }) => formatThrown(cause))[0];
    this.#commandCount = descriptions.length;
    this.#batch = {
      slot,
      commands,
      ...(descriptions.length > 1 && { batch: descriptions.slice(0, MAX_LISTED_COMMANDS) }),
      ...(threw !== undefined && { threw }),
      executedBy: [],
    };
    const location = `slot ${slot} of group ${this.shared.context.self.group} (${commands})`;
    const cause =
      threw === undefined
        ? `this node repeatedly died or hung at ${location}`
        : `the state machine threw at ${location}: ${threw} Another version of your program may have executed it before this start`;
    const reason = `${cause}, so the node executes nothing from there on. It still votes. Run "synod why"`;
    this.#finding = { cause: threw === undefined ? 'crashed' : 'threw', slot, reason };
    this.shared.effects.notify({ event: 'command quarantined', slot, reason });
    this.shared.context.logger.error(reason);
    this.poll();
  }

  /**
   * Asks the other replicas about the quarantined batch or, in a skip's last phase, asks the leader to append the entry that cancels its
   * commands. Called periodically and when a skip enters a new phase.
   */
  poll(): void {
    if (this.#batch === undefined) return;
    const { slot } = this.#batch;
    this.#advance();
    if (this.#skip === undefined) this.guard.retryIfDue();
    this.#clearIfRetried();
    const { phase, cancelled: commands = [] } = this.#skip ?? {};
    if (phase === 'marking') this.shared.sendToLeaders({ kind: 'cancelBatch', slot, commands });
    else this.shared.sendToLearners({ kind: 'askStance', slot, promise: phase === 'promising' });
    this.shared.effects.startTimer('quarantine', this.shared.retryMs, { kind: 'quarantineTimer' });
  }

  onStatusRequest({ slot, promise }: BatchStatusRequest, node: string): void {
    if (promise && slot === this.guard.quarantinedSlot) this.guard.promise();
    this.shared.sendToLearners({ kind: 'stanceIs', slot, stance: this.#ownBatchStatus(slot) }, [node]);
  }

  onStatusResponse({ slot, stance }: BatchStatusResponse, node: string): void {
    if (slot !== this.#batch?.slot || this.#skip?.phase === 'marking') return;
    this.#peerStatuses.set(node, stance);
    if (this.#advance()) this.poll();
    if (stance === 'executed') this.guard.executedElsewhere();
    if (stance === 'running') this.guard.postponeRetry();
    this.#clearIfRetried();
  }

  #clearIfRetried(): void {
    if (this.guard.quarantinedSlot === undefined) this.shared.replica.health.report({ kind: 'cleared', cause: 'crashed' });
  }

  skipBatch(request: SkipBatch): void {
    if (request.slot !== this.#batch?.slot) {
      const instead = this.#batch === undefined ? '' : `, but slot ${this.#batch.slot}`;
      const reason = `node ${this.shared.self} has not quarantined slot ${request.slot}${instead}`;
      return this.#reportOutcome(request.slot, 'not quarantined', reason);
    }
    this.guard.postponeRetry();
    // The log entry that skips the batch may already be in flight, so it is too late to refuse this request.
    if (this.#skip?.phase === 'marking') return;
    if (request.commands?.some((command) => command >= this.#commandCount))
      return this.#reportOutcome(request.slot, 'bad commands', `slot ${request.slot} has only the commands 0 to ${this.#commandCount - 1}`);
    this.#peerStatuses.clear();
    this.#skip = { ...request, since: this.shared.context.now(), phase: 'polling', answered: [], cancelled: [] };
    this.poll();
  }

  #ownBatchStatus(slot: number): BatchStatus {
    if (slot === this.guard.quarantinedSlot) return this.guard.hasPromised ? 'promised' : 'quarantined';
    const { next, passed } = this.shared.replica;
    // Report the batch as executed if this run executed it, or if stored digests up to its slot show that an earlier run of this node did.
    return (slot < next ? !passed.has(slot) : slot < this.guard.replay.end && !this.guard.replay.wasCancelled(slot))
      ? 'executed'
      : 'running';
  }

  /**
   * Advances an operator's request to skip the quarantined batch, as far as the other replicas' responses allow. Returns true if the
   * request entered a new phase.
   */
  #advance(): boolean {
    const skip = this.#skip;
    if (skip === undefined || skip.phase === 'marking') return false;
    const refuse = (outcome: SkipOutcome['outcome'], reason: string): false => {
      this.#skip = undefined;
      this.#reportOutcome(skip.slot, outcome, reason);
      return false;
    };
    const [executed, running] = [this.#nodesWithStatus('executed').join(', '), this.#nodesWithStatus('running').join(', ')];
    if (executed !== '') return refuse('executed', `${executed} executed slot ${skip.slot}, so callers may have its results`);
    const remedy = 'Restart a node each time it hangs or dies there, until it quarantines the slot';
    if (running !== '')
      return refuse('not quarantined', `${running} did not quarantine slot ${skip.slot}, and may still execute it. ${remedy}`);
    if (skip.phase === 'promising') {
      // Spec rule "skip: every replica that answers has promised"
      const havePromised = this.guard.hasPromised && skip.answered.every((node) => this.#peerStatuses.get(node) === 'promised');
      if (havePromised) skip.phase = 'marking';
      return havePromised;
    }
    const silent = this.shared.peers.filter((node) => !this.#peerStatuses.has(node));
    if (silent.length > 0 && this.shared.context.now() - skip.since < ANSWER_TIMEOUT_MS) return false;
    // Spec rule "skip: all replicas answer, or the operator forces it"
    if (silent.length > 0 && !skip.force)
      return refuse(
        'unreachable',
        `${silent.join(', ')} did not answer, and may have executed slot ${skip.slot}. Start these nodes, or force the skip: then results that they returned for that slot are void`,
      );
    const cancelled = this.#commandsToCancel(skip);
    if (typeof cancelled === 'string')
      return refuse('bad commands', `the rest of the batch cannot be tried on a copy of the state: ${cancelled} Skip the whole slot`);
    skip.cancelled = cancelled;
    skip.answered = [...this.#peerStatuses.keys()];
    skip.phase = 'promising';
    this.guard.promise();
    return true;
  }

  /**
   * Returns the positions of the commands that the operator's skip cancels, or a reason if the batch's other commands cannot be tried on a
   * copy of the state. A slot can be skipped only once, so those must be known to finish without throwing. If one of them is at fault, the
   * node hangs or dies in this trial, before any replica has promised not to retry the batch.
   */
  #commandsToCancel({ slot, commands }: Skip): readonly number[] | string {
    const all = Array.from({ length: this.#commandCount }, (_, command) => command);
    if (commands === undefined) return this.guard.throwingCommands ?? all;
    const chosen = new Set(commands);
    if (chosen.size === all.length) return all;
    try {
      const throwing = this.shared.replica.tryOnCopy(this.log.entryAt(slot) as Entry, chosen);
      if (throwing === undefined) return 'this state machine cannot be copied in memory.';
      const cancelled = new Set([...chosen, ...throwing]);
      return all.filter((command) => cancelled.has(command));
    } catch (error) {
      return formatThrown(error);
    }
  }

  #end(slot: number): void {
    const isSkipped = slot < this.shared.replica.next && this.shared.replica.passed.has(slot);
    if (isSkipped)
      this.shared.context.logger.warn(`slot ${slot} (${this.#batch?.commands}) was skipped: the cancelled commands have no effect`);
    if (this.#skip !== undefined)
      this.#reportOutcome(slot, isSkipped ? 'skipped' : 'executed', `another replica has executed slot ${slot}`);
    this.#batch = this.#finding = this.#skip = undefined;
    this.shared.replica.health.report({ kind: 'cleared', cause: 'crashed' });
    this.#peerStatuses.clear();
    this.shared.effects.stopTimer('quarantine');
  }

  #reportOutcome(slot: number, outcome: SkipOutcome['outcome'], reason: string): void {
    this.shared.effects.notify({ event: 'skip ended', slot, outcome, ...(outcome !== 'skipped' && { reason }) } satisfies SkipOutcome);
  }

  #nodesWithStatus(stance: BatchStatus): readonly string[] {
    return [...this.#peerStatuses].flatMap(([node, nodeStance]) => (nodeStance === stance ? [node] : [])).sort();
  }
}
