import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { randomBelow } from '../../../actor/random.js';
import { type Ballot, compareBallots, NO_BALLOT, sameBallot } from '../../ballot.js';
import type { ConfigPhase } from '../../membership/inherited-membership.js';
import { baseRoundOfPhase, firstCountedPhase } from '../../membership/reconfiguration-phase-numbering.js';
import type { RegisterEvent } from '../events.js';
import type { Accept, Accepted, Nack, Prepare, Promised, RegisterMessage } from '../messages.js';
import type { Decision } from '../operation.js';
import type { RegisterOptions } from '../options.js';
import { decodeState, encodeState } from '../state.js';
import type { VersionAllocator } from '../version-allocator.js';
import { Phase1Tally, Phase2Tally } from './phase-tallies.js';
import type { PreparedBallot, PreparedBallotCache } from './prepared-ballot-cache.js';
import type { ProposerLog } from './proposer-log.js';
import type { Task } from './task.js';

export interface ProposerContext {
  readonly context: ActorContext;
  readonly effects: Effects<RegisterMessage>;
  /**
   * Returns the acceptors and proposers of the current reconfiguration phase (term), or undefined while the proposer may not use ballots
   * because it is still entering that phase.
   */
  readonly term: () => ConfigPhase | undefined;
  readonly options: RegisterOptions;
  readonly log: ProposerLog;
  readonly cache: PreparedBallotCache;
  readonly versions: VersionAllocator;
}

interface PrepareRound {
  readonly phase: 1;
  readonly term: ConfigPhase;
  readonly ballot: Ballot;
  readonly nonce: number;
  readonly tally: Phase1Tally;
  sentAt: number;
}

interface AcceptRound {
  readonly phase: 2;
  readonly term: ConfigPhase;
  readonly ballot: Ballot;
  readonly nonce: number;
  readonly tally: Phase2Tally;
  readonly next: Ballot;
  readonly state: Uint8Array;
  readonly decision: Decision;
  sentAt: number;
}

const MAX_BACKOFF_DOUBLINGS = 10;

/**
 * A proposer's work queue for one key. Runs the operations one at a time, each with as many ballots as it needs. (`RULES.md` §3.1 to §3.4)
 */
export class KeyQueue {
  #waiting: Task[] = [];
  #task: Task | undefined;
  #round: PrepareRound | AcceptRound | undefined;
  /**
   * The last phase 2 that got its state chosen. It is kept because each vote also promises the next ballot, so late votes may still let the
   * next change skip phase 1.
   */
  #chosen: AcceptRound | undefined;
  #retries = 0;
  #backingOff = false;

  constructor(
    readonly key: string,
    private readonly shared: ProposerContext,
  ) {}

  /** True if there is no task and no response to wait for. */
  get idle(): boolean {
    return this.#task === undefined && this.#chosen === undefined;
  }

  add(task: Task): void {
    this.#waiting.push(task);
    // If a tombstone removal is running for this key, abort it in favour of the new task. It needs every acceptor's vote, so one acceptor
    // that is down would block the key.
    if (this.#task?.unanimous === true) this.#settle({ status: 'refused', reason: 'the key is in use' });
    else this.#startNext();
  }

  // ── answers ────────────────────────────────────────────────────────────────────────────────────────────────────────

  promise(node: string, promise: Promised): void {
    const round = this.#round;
    if (round?.phase !== 1 || round.nonce !== promise.nonce || !sameBallot(round.ballot, promise.ballot)) return;
    // No correct acceptor can have voted at a ballot at which nothing has been proposed yet.
    if (compareBallots(promise.accepted, round.ballot) >= 0) return;
    // Ignore the promise if the membership has changed since phase 1 began: the new state's version is computed from the proposers of that
    // time, which may no longer be known. The task restarts under the new membership.
    if (round.term !== this.shared.term()) return;
    const found = round.tally.promise(node, promise);
    if (found !== undefined) this.#propose(round.term, { ballot: round.ballot, state: found, by: round.tally.promisers });
  }

  accepted(node: string, accepted: Accepted): void {
    const round = this.#round?.phase === 2 ? this.#round : this.#chosen;
    if (round === undefined || round.nonce !== accepted.nonce || !sameBallot(round.ballot, accepted.ballot)) return;
    round.tally.accepted(node, accepted);
    if (round === this.#round) {
      if (this.#task?.unanimous ? round.tally.unanimous : round.tally.chosen) this.#onChosen(round);
    } else this.#cacheIfPrepared();
  }

  nack({ ballot, nonce, promised }: Nack): void {
    const { log, context, effects, options } = this.shared;
    log.observeRound(promised.round);
    const round = this.#round;
    if (round === undefined || this.#backingOff || round.nonce !== nonce || !sameBallot(round.ballot, ballot)) return;
    // Schedule a retry at a higher ballot, but keep counting replies to the current one: a quorum may still accept it despite this Nack.
    this.#backingOff = true;
    const { min, max } = options.backoff;
    const maxDelayMs = Math.min(min * 2 ** Math.min(this.#retries, MAX_BACKOFF_DOUBLINGS), max);
    effects.startTimer(`again ${this.key}`, 1 + randomBelow(context.random, Math.ceil(maxDelayMs)), { kind: 'againTimer', key: this.key });
  }

  // ── time ───────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Retries at a higher ballot when the backoff timer fires. */
  retry(): void {
    if (!this.#backingOff) return;
    this.#backingOff = false;
    if (this.#task === undefined) return;
    this.#retries++;
    this.#prepare();
  }

  /** Called periodically. Fails the tasks whose deadline has passed, and resends unanswered messages. */
  tick(now: number): void {
    const expired = this.#waiting.filter(({ deadline }) => deadline <= now);
    if (expired.length > 0) this.#waiting = this.#waiting.filter(({ deadline }) => deadline > now);
    for (const task of expired) abandonTask(task, TOO_LATE);
    // Late votes for the last chosen change could let the next change skip phase 1. Stop waiting for them after the retry interval.
    if (this.#chosen !== undefined && this.#chosen.sentAt + this.shared.options.retry <= now) this.#chosen = undefined;
    const task = this.#task;
    if (task === undefined) return;
    if (task.deadline <= now) this.#timeOut(task);
    else if (this.#round !== undefined && this.#round.sentAt + this.shared.options.retry <= now) this.#send(this.#round);
  }

  // ── forgetting ─────────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Discards the proposer's cached state for this key, whose tombstone is being removed. Changes that were already proposed end with an
   * unknown outcome, because the removal erases the evidence of whether they applied.
   */
  discardCachedState(): void {
    this.shared.cache.drop(this.key);
    this.#chosen = undefined;
    const fenced = this.#waiting.filter(({ operation }) => operation.proposed);
    this.#waiting = this.#waiting.filter(({ operation }) => !operation.proposed);
    for (const task of fenced) task.settle(FENCED);
    if (this.#task === undefined) return;
    if (this.#task.operation.proposed) this.#settle(FENCED);
    else this.#prepare();
  }

  /**
   * Restarts the current task after the proposer has entered a new term (reconfiguration phase), since a ballot of the previous term may no
   * longer find a quorum.
   */
  restartInNewTerm(): void {
    this.#chosen = undefined;
    if (this.#task === undefined) return;
    this.#backingOff = false;
    this.shared.effects.stopTimer(`again ${this.key}`);
    this.#prepare();
  }

  /**
   * Fails all of this key's tasks because this proposer may no longer use ballots. Changes that it already proposed end with an unknown
   * outcome, which no other proposer can resolve.
   */
  failAllTasks(reason: string): void {
    this.#chosen = undefined;
    const tasks = this.#task === undefined ? this.#waiting : [this.#task, ...this.#waiting];
    this.#waiting = [];
    this.#clearTask();
    for (const task of tasks) abandonTask(task, reason);
  }

  // ── one operation ──────────────────────────────────────────────────────────────────────────────────────────────────

  #startNext(): void {
    if (this.#task !== undefined) return;
    const task = this.#waiting.shift();
    if (task === undefined) return;
    this.#task = task;
    this.#chosen = undefined;
    this.#retries = 0;
    const prepared = this.shared.cache.take(this.key);
    const term = this.shared.term();
    if (prepared === undefined || task.unanimous || term === undefined) this.#prepare();
    else this.#propose(term, prepared);
  }

  #prepare(): void {
    const term = this.shared.term();
    this.#round = undefined;
    // The proposer may not use ballots while it enters a new reconfiguration phase. The task is restarted once it has entered that phase.
    if (term === undefined) return;
    const nonce = this.shared.context.random.uint32();
    const tally = new Phase1Tally(term.electorate, baseRoundOfPhase(firstCountedPhase(term.number)));
    this.#send((this.#round = { phase: 1, term, ballot: this.#newBallot(), nonce, tally, sentAt: 0 }));
  }

  /** Phase 2: applies the operation to the state that phase 1 found, and proposes the result. */
  #propose(term: ConfigPhase, { ballot, state: bytes, by }: PreparedBallot): void {
    const { context, effects, options, versions } = this.shared;
    const task = this.#task as Task;
    // Check the deadline here too, since timers fire late on a node that was suspended or busy.
    if (task.deadline <= context.now()) return this.#timeOut(task);
    const found = decodeState(bytes);
    const decision = task.operation.stateToPropose(found, versions.versionAt(ballot), versions);
    if (decision === undefined)
      return this.#settle({
        status: 'unknown',
        reason: 'too many later changes from this node were applied to determine whether this one took effect',
      });
    if (task.operation.proposed) task.operation.age ??= this.shared.log.age;
    const state = decision.state === found ? bytes : encodeState(decision.state);
    // Piggyback phase 1 of the next ballot only if the reconfiguration phase is unchanged, since a new one needs promises from other
    // acceptors.
    const next = options.cachedKeys > 0 && !task.unanimous && this.shared.term() === term ? this.#newBallot() : NO_BALLOT;
    const nonce = context.random.uint32();
    if (context.tracing) {
      const from = { by: [...by], from: found.version, term: this.shared.term()?.number };
      effects.trace({ event: 'propose', key: this.key, ballot, next, state, ...from } satisfies RegisterEvent);
    }
    this.#send(
      (this.#round = { phase: 2, term, ballot, nonce, tally: new Phase2Tally(term.quorum, next), next, state, decision, sentAt: 0 }),
    );
  }

  #timeOut(task: Task): void {
    this.#clearTask();
    abandonTask(task, TOO_LATE);
    this.#startNext();
  }

  #onChosen(round: AcceptRound): void {
    const { context, effects } = this.shared;
    const { ballot, state } = round;
    if (context.tracing) effects.trace({ event: 'choose', key: this.key, ballot, state } satisfies RegisterEvent);
    this.#chosen = round;
    this.#cacheIfPrepared();
    this.#settle(round.decision.outcome, ballot);
  }

  #cacheIfPrepared(): void {
    const round = this.#chosen;
    if (round === undefined || !round.tally.prepared) return;
    this.#chosen = undefined;
    const by = new Set(Array.from(round.tally.promisedNext, (node) => round.term.voters.keyOf(node)));
    this.shared.cache.put(this.key, { ballot: round.next, state: round.state, by });
  }

  #settle(settlement: Parameters<Task['settle']>[0], ballot?: Ballot): void {
    const task = this.#task as Task;
    this.#clearTask();
    task.settle(settlement, ballot);
    this.#startNext();
  }

  #clearTask(): void {
    this.#task = undefined;
    this.#round = undefined;
    this.#backingOff = false;
    this.shared.effects.stopTimer(`again ${this.key}`);
  }

  #newBallot(): Ballot {
    return { round: this.shared.log.allocateRound(), node: this.shared.context.self.node };
  }

  /** Sends the round's message to the acceptors that have not responded. */
  #send(round: PrepareRound | AcceptRound): void {
    const { context, effects, log } = this.shared;
    const { term, ballot, nonce } = round;
    const { key } = this;
    const { age } = log;
    round.sentAt = context.now();
    const message: Prepare | Accept =
      round.phase === 1
        ? { kind: 'prepare', key, ballot, nonce, age }
        : { kind: 'accept', key, ballot, nonce, age, next: round.next, state: round.state };
    const acceptors = round.phase === 1 ? term.electorate.nodes : term.quorum.members;
    for (const node of acceptors) if (!round.tally.has(node)) effects.send(context.address('acceptor', node), message);
  }
}

const FENCED = { status: 'unknown', reason: 'the key was deleted meanwhile' } as const;

const TOO_LATE = 'no quorum answered in time';

/**
 * Fails a register operation. Its outcome is unknown if acceptors may have voted for it; otherwise it is refused, as having had no effect.
 */
export const abandonTask = ({ operation, settle }: Pick<Task, 'operation' | 'settle'>, reason: string): void =>
  settle(operation.proposed ? { status: 'unknown', reason, operation } : { status: 'refused', reason });
