import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { formatThrown } from '../../../replication/apply-errors.js';
import type { Finding } from '../../../replication/health/health-transition.js';
import type { Entry } from '../../../replication/log/entry.js';
import type { Replica } from '../../../replication/replica.js';
import type { QuarantinedBatch, SkipBatch, SkipOutcome } from '../../../wiring/quarantined-batch.js';
import type { Execution } from '../learner/apply-loop.js';
import type { MembershipView } from '../members/membership-view.js';
import type { BatchStatus, BatchStatusRequest, BatchStatusResponse, MultiPaxosMessage } from '../messages.js';
import type { ReplayCheck } from '../replay/replay-check.js';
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
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Pick<MembershipView, 'learners' | 'mayLead'>,
    private readonly retryMs: number,
    private readonly replica: Replica,
    private readonly log: Pick<Execution, 'entryAt' | 'throws'>,
    private readonly replay: Pick<ReplayCheck, 'end' | 'wasCancelled'>,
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
      this.replica.health.report({ kind: 'halted', ...this.#finding });
  }

  #begin(slot: number, entry: Entry): void {
    const commands = this.replica.describe(entry.payload);
    const descriptions = this.replica.describeEach(entry.payload);
    const threw = this.log.throws.thrownErrors.slice(0, 1).map(({ cause }) => formatThrown(cause))[0];
    this.#commandCount = descriptions.length;
    this.#batch = {
      slot,
      commands,
      ...(descriptions.length > 1 && { batch: descriptions.slice(0, MAX_LISTED_COMMANDS) }),
      ...(threw !== undefined && { threw }),
      executedBy: [],
    };
    const location = `slot ${slot} of group ${this.context.self.group} (${commands})`;
    const cause =
      threw === undefined
        ? `this node repeatedly died or hung at ${location}`
        : `the state machine threw at ${location}: ${threw} Another version of your program may have executed it before this start`;
    const reason = `${cause}, so the node executes nothing from there on. It still votes. Run "synod why"`;
    this.#finding = { cause: threw === undefined ? 'crashed' : 'threw', slot, reason };
    this.effects.notify({ event: 'command quarantined', slot, reason });
    this.context.logger.error(reason);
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
    if (phase === 'marking') {
      for (const node of this.roster.mayLead)
        this.effects.send(this.context.address('leader', node), { kind: 'cancelBatch', slot, commands });
    } else
      for (const node of this.#others)
        this.effects.send(this.context.address('learner', node), { kind: 'askStance', slot, promise: phase === 'promising' });
    this.effects.startTimer('quarantine', this.retryMs, { kind: 'quarantineTimer' });
  }

  onStatusRequest({ slot, promise }: BatchStatusRequest, sender: Address): void {
    if (promise && slot === this.guard.quarantinedSlot) this.guard.promise();
    this.effects.send(sender, { kind: 'stanceIs', slot, stance: this.#ownBatchStatus(slot) });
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
    if (this.guard.quarantinedSlot === undefined) this.replica.health.report({ kind: 'cleared', cause: 'crashed' });
  }

  skipBatch(request: SkipBatch): void {
    if (request.slot !== this.#batch?.slot) {
      const instead = this.#batch === undefined ? '' : `, but slot ${this.#batch.slot}`;
      return this.#reportOutcome(
        request.slot,
        'not quarantined',
        `node ${this.context.self.node} has not quarantined slot ${request.slot}${instead}`,
      );
    }
    this.guard.postponeRetry();
    // The log entry that skips the batch may already be in flight, so it is too late to refuse this request.
    if (this.#skip?.phase === 'marking') return;
    if (request.commands?.some((command) => command >= this.#commandCount))
      return this.#reportOutcome(request.slot, 'bad commands', `slot ${request.slot} has only the commands 0 to ${this.#commandCount - 1}`);
    this.#peerStatuses.clear();
    this.#skip = { ...request, since: this.context.now(), phase: 'polling', answered: [], cancelled: [] };
    this.poll();
  }

  #ownBatchStatus(slot: number): BatchStatus {
    if (slot === this.guard.quarantinedSlot) return this.guard.hasPromised ? 'promised' : 'quarantined';
    const { next, passed } = this.replica;
    // Report the batch as executed if this run executed it, or if stored digests up to its slot show that an earlier run of this node did.
    return (slot < next ? !passed.has(slot) : slot < this.replay.end && !this.replay.wasCancelled(slot)) ? 'executed' : 'running';
  }

  /**
   * Advances an operator's request to skip the quarantined batch, as far as the other replicas' responses allow. Returns true if the
   * request entered a new phase.
   */
  #advance(): boolean {
    const skip = this.#skip;
    if (skip === undefined || skip.phase === 'marking') return false;
    const [executed, running] = [this.#nodesWithStatus('executed'), this.#nodesWithStatus('running')];
    if (executed.length > 0)
      return this.#refuse(skip, 'executed', `${executed.join(', ')} executed slot ${skip.slot}, so callers may have its results`);
    if (running.length > 0)
      return this.#refuse(
        skip,
        'not quarantined',
        `${running.join(', ')} did not quarantine slot ${skip.slot}, and may still execute it. Restart a node each time it hangs or dies there, until it quarantines the slot`,
      );
    if (skip.phase === 'promising') {
      // Ask the leader to skip the batch only once this replica, and every replica that answered, has promised not to retry it.
      // Spec rule "skip: every replica that answers has promised"
      const havePromised = this.guard.hasPromised && skip.answered.every((node) => this.#peerStatuses.get(node) === 'promised');
      if (havePromised) skip.phase = 'marking';
      return havePromised;
    }
    const silent = this.#others.filter((node) => !this.#peerStatuses.has(node));
    if (silent.length > 0 && this.context.now() - skip.since < ANSWER_TIMEOUT_MS) return false;
    // Refuse to skip the batch while a replica is unreachable, unless the operator forces it.
    // Spec rule "skip: all replicas answer, or the operator forces it"
    if (silent.length > 0 && !skip.force)
      return this.#refuse(
        skip,
        'unreachable',
        `${silent.join(', ')} did not answer, and may have executed slot ${skip.slot}. Start these nodes, or force the skip: then results that they returned for that slot are void`,
      );
    const cancelled = this.#commandsToCancel(skip);
    if (typeof cancelled === 'string')
      return this.#refuse(
        skip,
        'bad commands',
        `the rest of the batch cannot be tried on a copy of the state: ${cancelled} Skip the whole slot`,
      );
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
      const throwing = this.replica.tryOnCopy(this.log.entryAt(slot) as Entry, chosen);
      if (throwing === undefined) return 'this state machine cannot be copied in memory.';
      const cancelled = new Set([...chosen, ...throwing]);
      return all.filter((command) => cancelled.has(command));
    } catch (error) {
      return formatThrown(error);
    }
  }

  #end(slot: number): void {
    const isSkipped = slot < this.replica.next && this.replica.passed.has(slot);
    if (isSkipped) this.context.logger.warn(`slot ${slot} (${this.#batch?.commands}) was skipped: the cancelled commands have no effect`);
    if (this.#skip !== undefined)
      this.#reportOutcome(slot, isSkipped ? 'skipped' : 'executed', `another replica has executed slot ${slot}`);
    this.#batch = this.#finding = this.#skip = undefined;
    this.replica.health.report({ kind: 'cleared', cause: 'crashed' });
    this.#peerStatuses.clear();
    this.effects.stopTimer('quarantine');
  }

  #refuse({ slot }: Skip, outcome: SkipOutcome['outcome'], reason: string): false {
    this.#skip = undefined;
    this.#reportOutcome(slot, outcome, reason);
    return false;
  }

  #reportOutcome(slot: number, outcome: SkipOutcome['outcome'], reason: string): void {
    this.effects.notify({ event: 'skip ended', slot, outcome, ...(outcome !== 'skipped' && { reason }) } satisfies SkipOutcome);
  }

  #nodesWithStatus(stance: BatchStatus): readonly string[] {
    return [...this.#peerStatuses].flatMap(([node, nodeStance]) => (nodeStance === stance ? [node] : [])).sort();
  }

  get #others(): readonly string[] {
    return this.roster.learners.filter((node) => node !== this.context.self.node);
  }
}
