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
import { entryOf, type Nack, OwnBallots, type OwningBallots, type Request, Requests, SLOT } from '@synod/core/synod';
import type { FastEvent } from '../log/events.js';
import { Attempt } from './attempt.js';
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
  readonly ballots: OwnBallots;
  readonly #requests: Requests;
  readonly #backOff: BackOff;
  readonly #openings: BackOff;
  /** True if this is the first coordinator, and it has not started a ballot in this incarnation. */
  #opens: boolean;
  /** True if a decision is needed, because a request or a vote has arrived. */
  #wanted = false;
  #attempt: Attempt | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<FastSynodMessage>,
    private readonly placement: Placement,
    private readonly options: Pick<FastSynodOptions, 'retry' | 'backOff'>,
  ) {
    const { retry, backOff } = options;
    this.ballots = new OwnBallots(context, effects, placement, retry, () => this.#beginIfDue());
    this.#requests = new Requests(context, effects, 'proposer');
    this.#backOff = new BackOff(backOff.least, backOff.most, context.random);
    this.#openings = new BackOff(retry, MAX_ANY_RESEND_INTERVAL_MS, context.random);
    this.#opens = placement.coordinators[0] === context.self.node;
  }

  start(): void {
    this.#show();
  }

  /** Handles the request of a proposer that got no decision from the acceptors. */
  request(request: Request): void {
    if (!this.#requests.add(request)) return;
    this.#wanted = true;
    if (this.#attempt === undefined) this.#begin();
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
    if (value !== undefined && !this.#wanted) return this.#stop();
    if (value !== undefined) this.#propose(attempt, value);
    else if (this.#requests.own !== undefined) this.#propose(attempt, this.#requests.own);
    else this.#open(attempt);
  }

  // ── phase 2 ────────────────────────────────────────────────────────────────────────────────────────────────────────

  accepted({ ballot: at, value }: Accepted, { node }: Address): void {
    const attempt = this.#attempt;
    if (attempt === undefined || !sameBallot(at, attempt.ballot)) return;
    const chosen = attempt.accepted(node, at, value);
    if (chosen !== undefined) return this.#decide(at, chosen);
    if (attempt.phase !== 'open') return;
    if (!this.#wanted) this.effects.startTimer('recover', this.options.retry, { kind: 'recoverTimer' });
    this.#wanted = true;
    if (attempt.collided && !attempt.preempted) this.#recover(attempt);
  }

  recoverTimer(): void {
    if (this.#attempt?.phase === 'open' && !this.#attempt.preempted) this.#recover(this.#attempt);
  }

  // ── both ───────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Handles a Nack. The ballot may still succeed after one, so its votes are counted until this coordinator starts a higher ballot. */
  nack({ ballot, promised }: Nack): void {
    this.ballots.seen(promised);
    const attempt = this.#attempt;
    if (attempt === undefined || attempt.preempted || !sameBallot(ballot, attempt.ballot)) return;
    attempt.preempted = true;
    if (this.context.tracing) this.effects.trace({ event: 'preempted', ballot, by: promised } satisfies ConsensusEvent);
    this.effects.stopTimer('retry');
    if (!this.#wanted) return this.#stop();
    this.effects.startTimer('backOff', this.#backOff.next(), { kind: 'backOffTimer' });
    this.#requests.preempted(promised);
    this.#show();
  }

  retryTimer(): void {
    if (this.#attempt !== undefined) this.#send(this.#attempt);
  }

  backOffTimer(): void {
    this.#begin();
  }

  #beginIfDue(): void {
    if ((this.#opens || this.#requests.size > 0) && this.#attempt === undefined) this.#begin();
  }

  /** Starts a ballot above every ballot seen so far. */
  #begin(): void {
    if (!this.ballots.mayTake || this.#requests.decided !== undefined) return;
    this.#opens = false;
    this.#attempt = new Attempt(this.ballots.take(), this.context.random.uint32(), this.placement.quorum);
    this.#send(this.#attempt);
  }

  /** Lets acceptors vote for proposers' values. Called when phase 1 found no vote and there is no value to propose. */
  #open(attempt: Attempt): void {
    attempt.open();
    this.#wanted = false;
    this.#openings.reset();
    if (this.context.tracing) this.effects.trace({ event: 'open', ballot: attempt.ballot, from: SLOT } satisfies FastEvent);
    this.#send(attempt);
  }

  /** Performs coordinated recovery if there are enough votes. Otherwise starts a new ballot with a phase 1. */
  #recover(attempt: Attempt): void {
    this.effects.stopTimer('recover');
    const value = attempt.recovered?.value;
    if (value === undefined) this.#begin();
    else this.#propose(attempt, value);
  }

  #propose(attempt: Attempt, value: Uint8Array): void {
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
  #send(attempt: Attempt): void {
    const { ballot, nonce, value, phase } = attempt;
    const message =
      phase === 'preparing'
        ? ({ kind: 'prepare', ballot, nonce } as const)
        : value === undefined
          ? ({ kind: 'any', ballot } as const)
          : ({ kind: 'accept', ballot, value } as const);
    for (const node of this.placement.acceptors) if (!attempt.has(node)) this.effects.send(this.context.address('acceptor', node), message);
    this.effects.startTimer('retry', phase === 'open' ? this.#openings.next() : this.options.retry, { kind: 'retryTimer' });
    this.#show();
  }

  /** Abandons the attempt, because no node needs a decision. */
  #stop(): void {
    this.#end();
    this.#attempt = undefined;
    this.#show();
  }

  #decide(at: Step, value: Uint8Array): void {
    this.#end();
    this.#requests.decide(at, value);
    this.#show();
  }

  #end(): void {
    for (const timer of ['retry', 'recover', 'backOff']) this.effects.stopTimer(timer);
  }

  #show(): void {
    const { gauges } = this.context;
    const attempt = this.#attempt;
    gauges.ballot = formatBallot(attempt?.ballot ?? this.ballots.highest);
    gauges.phase =
      this.#requests.decided !== undefined ? 'decided' : attempt === undefined ? 'idle' : attempt.preempted ? 'preempted' : attempt.phase;
    gauges.asking = this.#requests.size;
  }
}

const leadEvent = ({ ballot, promisers }: Attempt, adopted: 0 | 1): ConsensusEvent => ({
  event: 'lead',
  ballot,
  from: SLOT,
  end: SLOT + adopted,
  adopted,
  gaps: 0,
  by: promisers,
});
