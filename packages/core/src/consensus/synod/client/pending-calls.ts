import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { SynodLearnerGauges } from '../../../status/built-in-gauges.js';
import type { BackOff } from '../../back-off.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type { CallExpiryAndRetryTimer, CallsExpired, Decided, ProposerRedirect, Request } from '../messages.js';
import type { Call } from './call.js';
import type { ProposerSelector } from './proposer-selector.js';

const NO_BYTES = new Uint8Array(0);

/** The strategy by which a node obtains a decision for its callers. */
export interface DecisionSource {
  /** Name of the role that owns ballots and receives the requests. */
  readonly role: string;
  readonly belief: Pick<ProposerSelector, 'setHint' | 'next'>;
  /** Backoff between requests, which gives the active proposer time to finish. */
  readonly pauses: BackOff;
  /**
   * Proposes a value directly, in protocols where that does not require owning a ballot. Called before each request to a proposer that owns
   * ballots.
   */
  readonly propose?: (value: Uint8Array) => void;
}

/** Tracks a node's pending calls. Requests a decision on their behalf, and notifies the client of the decision or of expired deadlines. */
export class PendingCalls {
  /** Pending calls, in arrival order. */
  readonly #calls = new Set<Call>();
  readonly #client: Address;
  #decided: Uint8Array | undefined;
  /** Earliest time for the next request, on this node's clock. */
  #nextRequestAt = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<Request | Decided | CallsExpired | CallExpiryAndRetryTimer>,
    private readonly decisionSource: DecisionSource,
  ) {
    this.#client = context.address('client');
  }

  add(call: Call): void {
    const { value, proposerAt } = call;
    if (this.context.tracing && value !== undefined)
      this.effects.trace({ event: 'request', session: 0, seq: 0, payload: value } satisfies ConsensusEvent);
    if (this.#decided !== undefined) return this.notifyClient(this.#decided);
    // Skip the backoff for the first value that this node proposes, so that it reaches a proposer at once. Not in Fast Paxos, where the
    // value goes directly to the acceptors first.
    const isFirst = value !== undefined && proposerAt <= this.context.now() && !this.#hasProposed;
    if (isFirst && this.decisionSource.propose === undefined) this.#nextRequestAt = this.context.now();
    this.#calls.add(call);
    this.expireAndRetry();
  }

  /** Handles a redirect from a preempted proposer by asking the proposer that it names. */
  onRedirect({ node }: ProposerRedirect): void {
    if (!this.decisionSource.belief.setHint(node)) return;
    this.#nextRequestAt = this.context.now();
    this.expireAndRetry();
  }

  /** Completes all pending calls with the decided value. */
  decided(value: Uint8Array): void {
    this.#decided = value;
    this.effects.stopTimer('look');
    this.#calls.clear();
    this.notifyClient(value);
    this.updateGauges();
  }

  /** Sends the decided value to this node's client. */
  notifyClient(value: Uint8Array): void {
    this.effects.send(this.#client, { kind: 'decided', value });
  }

  /** Expires overdue calls, requests a decision if a request is due, and sets the timer for the next deadline or request. */
  expireAndRetry(): void {
    if (this.#decided !== undefined) return;
    const now = this.context.now();
    const expired = [...this.#calls].filter(({ deadline }) => deadline <= now);
    for (const call of expired) this.#calls.delete(call);
    if (expired.length > 0) this.effects.send(this.#client, { kind: 'expired', calls: expired });
    this.#requestIfDue(now);
    const next = Math.min(
      ...[...this.#calls].map(({ deadline, proposerAt }) => Math.min(deadline, proposerAt > now ? proposerAt : this.#nextRequestAt)),
    );
    if (Number.isFinite(next)) this.effects.startTimer('look', Math.max(1, next - now), { kind: 'lookTimer' });
    this.updateGauges();
  }

  /** Publishes the number of pending calls in the node's status. */
  updateGauges(): void {
    const gauges: SynodLearnerGauges = this.context.gauges;
    gauges.callers = this.#calls.size;
  }

  get #hasProposed(): boolean {
    for (const { proposed } of this.#calls) if (proposed) return true;
    return false;
  }

  #requestIfDue(now: number): void {
    const { role, belief, pauses: backoff, propose } = this.decisionSource;
    const due = [...this.#calls].filter(({ proposerAt }) => proposerAt <= now);
    // Only one value can be decided, so propose only that of the oldest pending call. Every retry then proposes the same value.
    const proposing = due.find(({ value }) => value !== undefined);
    const value = proposing?.value ?? NO_BYTES;
    const isDirect = proposing !== undefined && propose !== undefined && !this.#hasProposed;
    if (!isDirect && (due.length === 0 || this.#nextRequestAt > now)) return;
    if (proposing !== undefined) {
      proposing.proposed = true;
      propose?.(value);
    }
    if (!isDirect) {
      const origin = this.context.self.node;
      this.effects.send(this.context.address(role, belief.next()), { kind: 'request', origin, proposes: proposing !== undefined, value });
    }
    this.#nextRequestAt = now + backoff.next();
  }
}
