import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Role } from '../../../actor/role.js';
import type { SynodProposerGauges } from '../../../status/built-in-gauges.js';
import { BackOff } from '../../back-off.js';
import { compareBallots, formatBallot, sameBallot } from '../../ballot.js';
import type { GroupMigrationRequest, MembershipUpdate } from '../../membership/dependent-groups.js';
import { InheritedMembership } from '../../membership/inherited-membership.js';
import { baseRoundOfPhase, jointPhaseOf } from '../../membership/reconfiguration-phase-numbering.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type { Accepted, Nack, Promise1b, ProposerMessage, Request, SynodMessage } from '../messages.js';
import type { SynodOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { proposalEvents } from '../trace-helpers.js';
import type { BallotAllocator, BallotMessage } from './ballot-allocator.js';
import { BallotAttempt } from './ballot-attempt.js';
import { PendingRequests } from './pending-requests.js';

/** A proposer's source of ballots: whether it may take one, and which. */
export type BallotSource = Pick<BallotAllocator, 'learn' | 'observeRound' | 'term' | 'mayTake' | 'take' | 'seen' | 'highest'>;

/**
 * The proposer role of single-decree Paxos: tries successive ballots until a value is decided. (Paxos Made Simple §2.2 and §2.4; `RULES.md`
 * §2, rules 3 to 6) When preempted, it redirects its requesters to the other proposer and backs off for longer each time, so that one of
 * two dueling proposers can finish undisturbed (S2.1).
 */
export class Proposer<Own extends BallotSource = BallotAllocator> implements Role<Exclude<ProposerMessage, BallotMessage>> {
  readonly ballots: Own;
  readonly #requests: PendingRequests;
  readonly #backOff: BackOff;
  #attempt: BallotAttempt | undefined;
  readonly #members: InheritedMembership;
  /** The number of the latest reconfiguration phase for which this proposer has finished copying any decided value to the new acceptors. */
  #migratedTerm = 0;
  /** The number of the latest reconfiguration phase for which this proposer was asked to copy any decided value to the new acceptors. */
  #targetTerm = 0;

  /** `ballotsOf` creates the ballot source. It must call `ready` whenever it becomes possible to take a ballot. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<SynodMessage>,
    private readonly placement: Placement,
    private readonly options: Pick<SynodOptions, 'retry' | 'backoff'>,
    ballotsOf: (ready: () => void, members: InheritedMembership) => Own,
  ) {
    const { backoff } = options;
    this.#members = new InheritedMembership(placement);
    this.ballots = ballotsOf(() => this.#onBallotsAvailable(), this.#members);
    this.#requests = new PendingRequests(context, effects, 'learner');
    this.#backOff = new BackOff(backoff.min, backoff.max, context.random);
  }

  start(): void {
    this.#updateGauges();
  }

  request(request: Request): void {
    if (this.#requests.add(request) && this.#attempt === undefined) this.#startAttempt();
  }

  // ── members ────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Handles a membership update, from the group that decides the membership or from an acceptor. */
  members(update: MembershipUpdate, { node }: Address): void {
    if (!this.ballots.learn(update.membership)) return;
    if (node !== this.context.self.node) this.effects.send(this.context.address('learner'), update);
  }

  /**
   * Migrates the decision during a membership change, so that the leader of the group that decides the membership can retire the previous
   * acceptors. A ballot promised by both the old and the new acceptors finds any value that the old ones decided, and has the new ones vote
   * for it. The old ones can decide nothing after that ballot.
   */
  takeStates({ membership }: GroupMigrationRequest, leader: Address): void {
    this.members({ kind: 'members', membership }, leader);
    const { newest, settled } = this.#members.membership;
    const term = jointPhaseOf(newest.era);
    const isDone = settled.era >= newest.era || this.#migratedTerm >= term;
    if (!isDone && this.#targetTerm < term) {
      this.#targetTerm = term;
      this.ballots.observeRound(baseRoundOfPhase(term));
    }
    if (!isDone) this.#startIfRequested();
    const waitsFor = isDone ? undefined : 'the decision is being migrated to the new acceptors';
    this.effects.send(leader, { kind: 'synod:groupMigrationResponse', group: this.context.self.group, era: newest.era, waitsFor });
  }

  /** Called when the proposer may start to take ballots: for the first time since startup, or in a new term (reconfiguration phase). */
  #onBallotsAvailable(): void {
    const term = this.ballots.term?.number;
    // Abandon a ballot from an earlier reconfiguration phase, because it may no longer find a quorum.
    if (this.#attempt?.term !== undefined && this.#attempt.term.number !== term) this.#attempt = undefined;
    this.#startIfRequested();
  }

  get #isMigrating(): boolean {
    return this.#targetTerm > this.#migratedTerm;
  }

  // ── phase 1 ────────────────────────────────────────────────────────────────────────────────────────────────────────

  promise(promise: Promise1b, { node }: Address): void {
    const attempt = this.#attempt;
    if (attempt === undefined || promise.nonce !== attempt.nonce || !sameBallot(promise.ballot, attempt.ballot)) return;
    if (!attempt.promise(node, promise)) return;
    const value = attempt.found ?? this.#requests.proposedValue;
    if (value === undefined) return this.#stop();
    attempt.propose(value);
    if (this.context.tracing)
      for (const event of proposalEvents(attempt.ballot, value, attempt.found === undefined ? 0 : 1, attempt.promisers))
        this.effects.trace(event);
    this.#send(attempt);
  }

  // ── phase 2 ────────────────────────────────────────────────────────────────────────────────────────────────────────

  accepted({ ballot }: Accepted, { node }: Address): void {
    const attempt = this.#attempt;
    if (attempt?.value === undefined || !sameBallot(ballot, attempt.ballot)) return;
    if (attempt.accepted(node)) this.#decide(attempt, attempt.value);
  }

  // ── both ───────────────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Handles an acceptor's rejection by backing off. The ballot may still succeed after one Nack, so its votes count until this proposer
   * takes a higher one. (`RULES.md` §2, rule 6)
   */
  nack({ ballot, promised }: Nack): void {
    this.ballots.seen(promised);
    const attempt = this.#attempt;
    if (attempt === undefined || attempt.preempted || !sameBallot(ballot, attempt.ballot) || compareBallots(promised, ballot) <= 0) return;
    attempt.preempted = true;
    if (this.context.tracing) this.effects.trace({ event: 'preempted', ballot, by: promised } satisfies ConsensusEvent);
    this.effects.stopTimer('retry');
    this.effects.startTimer('backOff', this.#backOff.next(), { kind: 'backOffTimer' });
    this.#requests.preempted(promised);
    this.#updateGauges();
  }

  retryTimer(): void {
    if (this.#attempt !== undefined) this.#send(this.#attempt);
  }

  backOffTimer(): void {
    this.#startAttempt();
  }

  #startIfRequested(): void {
    if ((this.#requests.size > 0 || this.#isMigrating) && this.#attempt === undefined) this.#startAttempt();
  }

  /** Starts phase 1 with a ballot higher than all ballots seen, if one is needed and may be taken. */
  #startAttempt(): void {
    if (!this.ballots.mayTake || (this.#requests.decided !== undefined && !this.#isMigrating)) return;
    const { term } = this.ballots;
    this.#attempt = new BallotAttempt(this.ballots.take(), this.context.random.uint32(), term?.quorum ?? this.placement.quorum, term);
    this.#send(this.#attempt);
  }

  /** Sends the ballot's Prepare or Accept to all acceptors that have not replied to it yet, and schedules a retransmission. */
  #send(attempt: BallotAttempt): void {
    const { ballot, nonce, value } = attempt;
    const message = value === undefined ? ({ kind: 'prepare', ballot, nonce } as const) : ({ kind: 'accept', ballot, value } as const);
    for (const node of attempt.nodes) if (!attempt.has(node)) this.effects.send(this.context.address('acceptor', node), message);
    this.effects.startTimer('retry', this.options.retry, { kind: 'retryTimer' });
    this.#updateGauges();
  }

  /** Ends the attempt when there is nothing to decide: phase 1 found no vote, and no request carried a value. (`RULES.md` §2, rule 8) */
  #stop(): void {
    this.#stopTimers();
    this.#migratedTerm = this.#attempt?.term?.number ?? 0;
    this.#attempt = undefined;
    this.#requests.drop();
    this.#updateGauges();
  }

  #decide({ ballot, term }: BallotAttempt, value: Uint8Array): void {
    this.#stopTimers();
    this.#migratedTerm = term?.number ?? 0;
    this.#requests.decide(ballot, value);
    this.#updateGauges();
  }

  #stopTimers(): void {
    this.effects.stopTimer('retry');
    this.effects.stopTimer('backOff');
  }

  #updateGauges(): void {
    const gauges: SynodProposerGauges = this.context.gauges;
    const attempt = this.#attempt;
    gauges.ballot = formatBallot(attempt?.ballot ?? this.ballots.highest);
    gauges.phase = this.#phase;
    gauges.asking = this.#requests.size;
  }

  get #phase(): 'idle' | 'decided' | 'preempted' | 'preparing' | 'proposing' {
    if (this.#requests.decided !== undefined) return 'decided';
    if (this.#attempt === undefined) return 'idle';
    if (this.#attempt.preempted) return 'preempted';
    return this.#attempt.value === undefined ? 'preparing' : 'proposing';
  }
}
