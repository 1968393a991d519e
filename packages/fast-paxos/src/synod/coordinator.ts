import {
  type ActorContext,
  type Address,
  BackOff,
  type ConsensusEvent,
  type Effects,
  formatBallot,
  type Step,
  sameBallot,
} from '@synod/core/consensus';
import type { SynodProposerGauges } from '@synod/core/internal';
import { entryOf, type OwningBallots } from '@synod/core/internal';
import { BallotAllocator, type Nack, PendingRequests, type Request, SLOT } from '@synod/core/synod';
import type { FastEvent } from '../log/events.js';
import { FastBallotAttempt } from './fast-ballot-attempt.js';
import type { Accepted, CoordinatorMessage, FastSynodMessage, Promise1b } from './messages.js';
import type { FastSynodOptions } from './options.js';
import type { Placement } from './placement.js';

/** Max interval in ms for resending `Any`. It is resent because a restarted acceptor does not know that the fast step is open. */
const MAX_ANY_RESEND_INTERVAL_MS = 10_000;

/**
 * The single-decree coordinator, the role that owns ballots. The first coordinator opens a ballot before any value is proposed, so that
 * acceptors can vote for a proposer's value immediately. If no decision results in time, because votes collide or are too few, the
 * coordinator drives a decision like a Synod proposer. (Lamport, Fast Paxos §2.2, §3.2 and §3.3; `RULES.md`)
 */
export class Coordinator implements OwningBallots<CoordinatorMessage> {
  readonly ballots: BallotAllocator;
  readonly #requests: PendingRequests;
  readonly #backOff: BackOff;
  readonly #anyResendBackOff: BackOff;
  /**
   * True if this coordinator should start a ballot on its own initiative, to enable the fast path. That holds for the first coordinator in
   * the topology, until it starts its first ballot since startup.
   */
  #shouldOpen: boolean;
  /** True once a proposer's request or an acceptor's vote has arrived, so that this coordinator must see to it that a value is decided. */
  #needsDecision = false;
  #attempt: FastBallotAttempt | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<FastSynodMessage>,
    private readonly placement: Placement,
    private readonly options: Pick<FastSynodOptions, 'retry' | 'backoff'>,
  ) {
    const { retry, backoff } = options;
    this.ballots = new BallotAllocator(context, effects, placement, retry, () => this.#startBallotIfDue());
    this.#requests = new PendingRequests(context, effects, 'proposer');
    this.#backOff = new BackOff(backoff.min, backoff.max, context.random);
    this.#anyResendBackOff = new BackOff(retry, MAX_ANY_RESEND_INTERVAL_MS, context.random);
    this.#shouldOpen = placement.coordinators[0] === context.self.node;
  }

  start(): void {
    this.#updateGauges();
  }

  /** Handles the request of a proposer that got no decision from the acceptors. */
  request(request: Request): void {
    if (!this.#requests.add(request)) return;
    this.#needsDecision = true;
    if (this.#attempt === undefined) this.#startBallot();
    else if (this.#attempt.phase === 'open' && !this.#attempt.preempted) this.#recover(this.#attempt);
  }

  // ── phase 1 ────────────────────────────────────────────────────────────────────────────────────────────────────────

  promise(promise: Promise1b, { node }: Address): void {
    const attempt = this.#attempt;
    if (attempt === undefined || promise.nonce !== attempt.nonce || !sameBallot(promise.ballot, attempt.ballot)) return;
    const picked = attempt.promise(node, promise);
    if (picked === undefined) return;
    const { value } = picked;
    if (this.context.tracing) this.effects.trace(leadEvent(attempt, value === undefined ? 0 : 1));
    if (value !== undefined && !this.#needsDecision) return this.#abandon();
    if (value !== undefined) this.#propose(attempt, value);
    else if (this.#requests.proposedValue !== undefined) this.#propose(attempt, this.#requests.proposedValue);
    else this.#open(attempt);
  }

  // ── phase 2 ────────────────────────────────────────────────────────────────────────────────────────────────────────

  accepted({ ballot: at, value }: Accepted, { node }: Address): void {
    const attempt = this.#attempt;
    if (attempt === undefined || !sameBallot(at, attempt.ballot)) return;
    const chosen = attempt.accepted(node, at, value);
    if (chosen !== undefined) return this.#decide(at, chosen);
    if (attempt.phase !== 'open') return;
    if (!this.#needsDecision) this.effects.startTimer('recover', this.options.retry, { kind: 'recoverTimer' });
    this.#needsDecision = true;
    if (attempt.collided && !attempt.preempted) this.#recover(attempt);
  }

  recoverTimer(): void {
    if (this.#attempt?.phase === 'open' && !this.#attempt.preempted) this.#recover(this.#attempt);
  }

  // ── both ───────────────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Handles an acceptor's rejection of the current ballot. A quorum may still accept that ballot, so its votes are counted until this
   * coordinator starts a higher one.
   */
  nack({ ballot, promised }: Nack): void {
    this.ballots.seen(promised);
    const attempt = this.#attempt;
    if (attempt === undefined || attempt.preempted || !sameBallot(ballot, attempt.ballot)) return;
    attempt.preempted = true;
    if (this.context.tracing) this.effects.trace({ event: 'preempted', ballot, by: promised } satisfies ConsensusEvent);
    this.effects.stopTimer('retry');
    if (!this.#needsDecision) return this.#abandon();
    this.effects.startTimer('backOff', this.#backOff.next(), { kind: 'backOffTimer' });
    this.#requests.preempted(promised);
    this.#updateGauges();
  }

  retryTimer(): void {
    if (this.#attempt !== undefined) this.#send(this.#attempt);
  }

  backOffTimer(): void {
    this.#startBallot();
  }

  #startBallotIfDue(): void {
    if ((this.#shouldOpen || this.#requests.size > 0) && this.#attempt === undefined) this.#startBallot();
  }

  /** Starts a ballot above every ballot seen so far. */
  #startBallot(): void {
    if (!this.ballots.mayTake || this.#requests.decided !== undefined) return;
    this.#shouldOpen = false;
    this.#attempt = new FastBallotAttempt(this.ballots.take(), this.context.random.uint32(), this.placement.quorum);
    this.#send(this.#attempt);
  }

  /** Lets acceptors vote for proposers' values. Called when phase 1 found no vote and there is no value to propose. */
  #open(attempt: FastBallotAttempt): void {
    attempt.open();
    this.#needsDecision = false;
    this.#anyResendBackOff.reset();
    if (this.context.tracing) this.effects.trace({ event: 'open', ballot: attempt.ballot, from: SLOT } satisfies FastEvent);
    this.#send(attempt);
  }

  /** Performs coordinated recovery if there are enough votes. Otherwise starts a new ballot with a phase 1. */
  #recover(attempt: FastBallotAttempt): void {
    this.effects.stopTimer('recover');
    const value = attempt.recoveryPick?.value;
    if (value === undefined) this.#startBallot();
    else this.#propose(attempt, value);
  }

  #propose(attempt: FastBallotAttempt, value: Uint8Array): void {
    attempt.propose(value);
    if (this.context.tracing) {
      const { ballot } = attempt;
      this.effects.trace({ event: 'propose', ballot, first: SLOT, entries: [entryOf(value)], commit: SLOT } satisfies ConsensusEvent);
    }
    this.#send(attempt);
  }

  /**
   * Sends the current phase's message to every acceptor that has not replied, not only to a first quorum, and schedules a retransmission.
   */
  #send(attempt: FastBallotAttempt): void {
    const { ballot, nonce, value, phase } = attempt;
    const message =
      phase === 'preparing'
        ? ({ kind: 'prepare', ballot, nonce } as const)
        : value === undefined
          ? ({ kind: 'any', ballot } as const)
          : ({ kind: 'accept', ballot, value } as const);
    for (const node of this.placement.acceptors) if (!attempt.has(node)) this.effects.send(this.context.address('acceptor', node), message);
    this.effects.startTimer('retry', phase === 'open' ? this.#anyResendBackOff.next() : this.options.retry, { kind: 'retryTimer' });
    this.#updateGauges();
  }

  /** Gives up the current ballot and stops its timers, because no node is waiting for a decision. */
  #abandon(): void {
    this.#stopTimers();
    this.#attempt = undefined;
    this.#updateGauges();
  }

  #decide(at: Step, value: Uint8Array): void {
    this.#stopTimers();
    this.#requests.decide(at, value);
    this.#updateGauges();
  }

  #stopTimers(): void {
    for (const timer of ['retry', 'recover', 'backOff']) this.effects.stopTimer(timer);
  }

  #updateGauges(): void {
    const gauges: SynodProposerGauges = this.context.gauges;
    const attempt = this.#attempt;
    gauges.ballot = formatBallot(attempt?.ballot ?? this.ballots.highest);
    gauges.phase =
      this.#requests.decided !== undefined ? 'decided' : attempt === undefined ? 'idle' : attempt.preempted ? 'preempted' : attempt.phase;
    gauges.asking = this.#requests.size;
  }
}

const leadEvent = ({ ballot, promisers }: FastBallotAttempt, adopted: 0 | 1): ConsensusEvent => ({
  event: 'lead',
  ballot,
  from: SLOT,
  end: SLOT + adopted,
  adopted,
  gaps: 0,
  by: promisers,
});
