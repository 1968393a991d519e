import { type ActorContext, type Address, BackOff, type Effects, type Role } from '@synod/core/consensus';
import type { Learn, Propose, WatchDecision } from '@synod/core/internal';
import { type CallExpiryAndRetryTimer, type Decided, PendingCalls, type ProposerRedirect, ProposerSelector } from '@synod/core/synod';
import type { FastSynodMessage, ProposerMessage, SeekDecision } from './messages.js';
import type { FastSynodOptions } from './options.js';
import type { Placement } from './placement.js';

/** Max backoff between two requests to coordinators, as a multiple of the initial delay. */
const MAX_BACKOFF_FACTOR = 16;

/**
 * The single-decree proposer, the role that serves clients. It sends a client's value directly to all acceptors. If that yields no
 * decision, it asks a coordinator, starting with the same one as other proposers. (Lamport, Fast Paxos §2.2; `RULES.md`)
 *
 * It owns no ballots and persists nothing.
 */
export class Proposer implements Role<ProposerMessage> {
  readonly #callers: PendingCalls;
  readonly #learner: Address;
  #decided: Uint8Array | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<FastSynodMessage>,
    private readonly placement: Placement,
    { retry }: Pick<FastSynodOptions, 'retry'>,
  ) {
    const { coordinators } = placement;
    this.#callers = new PendingCalls(context, effects, {
      role: 'coordinator',
      belief: new ProposerSelector(coordinators[0] as string, coordinators, context.random),
      pauses: new BackOff(retry, MAX_BACKOFF_FACTOR * retry, context.random),
      // Resend the value to the acceptors with each request: those that missed it, or could not cast a fast vote yet, may still vote for
      // it. A coordinator does not depend on their votes.
      propose: (value) => this.#sendToAcceptors(value),
    });
    this.#learner = context.address('learner');
  }

  start(): void {
    this.#callers.updateGauges();
  }

  // ── from the client ────────────────────────────────────────────────────────────────────────────────────────────────

  propose({ call }: Propose): void {
    this.#requestDecision({ soon: false, watches: false });
    this.#callers.add(call);
  }

  learn({ call }: Learn): void {
    this.#requestDecision({ soon: true, watches: false });
    this.#callers.add(call);
  }

  watch(_watch: WatchDecision): void {
    if (this.#decided !== undefined) this.#callers.notifyClient(this.#decided);
    else this.#requestDecision({ soon: false, watches: true });
  }

  // ── from elsewhere ─────────────────────────────────────────────────────────────────────────────────────────────────

  decided({ value }: Decided): void {
    this.#decided = value;
    this.#callers.decided(value);
  }

  leaderIs(message: ProposerRedirect): void {
    this.#callers.onRedirect(message);
  }

  lookTimer(_timer: CallExpiryAndRetryTimer): void {
    this.#callers.expireAndRetry();
  }

  #requestDecision(how: Omit<SeekDecision, 'kind'>): void {
    if (this.#decided === undefined) this.effects.send(this.#learner, { kind: 'seek', ...how });
  }

  #sendToAcceptors(value: Uint8Array): void {
    for (const node of this.placement.acceptors) this.effects.send(this.context.address('acceptor', node), { kind: 'proposal', value });
  }
}
