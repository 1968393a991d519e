import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { BackOff } from '../../back-off.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type { Decided, Expired, LeaderIs, LookTimer, Request } from '../messages.js';
import type { ProposerBelief } from './belief.js';
import type { Call } from './calls.js';

const NO_BYTES = new Uint8Array(0);

/** The strategy by which a node obtains a decision for its callers. */
export interface DecisionSource {
  /** Name of the role that owns ballots and receives the requests. */
  readonly role: string;
  readonly belief: Pick<ProposerBelief, 'told' | 'next'>;
  /** Backoff between requests, which gives the active proposer time to finish. */
  readonly pauses: BackOff;
  /** Proposes a value directly, if the protocol allows that without a ballot's owner. Called before each request to an owner. */
  readonly propose?: (value: Uint8Array) => void;
}

/** Tracks a node's pending calls. Requests a decision on their behalf, and notifies the client of the decision or of expired deadlines. */
export class Callers {
  /** Pending calls, in arrival order. */
  readonly #calls = new Set<Call>();
  readonly #client: Address;
  #decided: Uint8Array | undefined;
  /** Earliest time for the next request, on this node's clock. */
  #nextRequest = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<Request | Decided | Expired | LookTimer>,
    private readonly decisionSource: DecisionSource,
  ) {
    this.#client = context.address('client');
  }

  add(call: Call): void {
    const { value, proposerAt } = call;
    if (this.context.tracing && value !== undefined)
      this.effects.trace({ event: 'request', session: 0, seq: 0, payload: value } satisfies ConsensusEvent);
    if (this.#decided !== undefined) return this.tell(this.#decided);
    // The first value skips the backoff if only a ballot's owner can propose it.
    const isFirst = value !== undefined && proposerAt <= this.context.now() && !this.#hasProposed;
    if (isFirst && this.decisionSource.propose === undefined) this.#nextRequest = this.context.now();
    this.#calls.add(call);
    this.lookTimer();
  }

  /** Handles a redirect from a preempted proposer by asking the proposer that it names. */
  leaderIs({ node }: LeaderIs): void {
    if (!this.decisionSource.belief.told(node)) return;
    this.#nextRequest = this.context.now();
    this.lookTimer();
  }

  /** Completes all pending calls with the decided value. */
  decided(value: Uint8Array): void {
    this.#decided = value;
    this.effects.stopTimer('look');
    this.#calls.clear();
    this.tell(value);
    this.show();
  }

  /** Sends the decided value to this node's client. */
  tell(value: Uint8Array): void {
    this.effects.send(this.#client, { kind: 'decided', value });
  }

  /** Expires overdue calls, requests a decision if a request is due, and sets the timer for the next deadline or request. */
  lookTimer(): void {
    if (this.#decided !== undefined) return;
    const now = this.context.now();
    const expired = [...this.#calls].filter(({ deadline }) => deadline <= now);
    for (const call of expired) this.#calls.delete(call);
    if (expired.length > 0) this.effects.send(this.#client, { kind: 'expired', calls: expired });
    this.#act(now);
    const next = Math.min(
      ...[...this.#calls].map(({ deadline, proposerAt }) => Math.min(deadline, proposerAt > now ? proposerAt : this.#nextRequest)),
    );
    if (Number.isFinite(next)) this.effects.startTimer('look', Math.max(1, next - now), { kind: 'lookTimer' });
    this.show();
  }

  /** Updates the gauge for the node's status. */
  show(): void {
    this.context.gauges.callers = this.#calls.size;
  }

  get #hasProposed(): boolean {
    for (const { proposed } of this.#calls) if (proposed) return true;
    return false;
  }

  #act(now: number): void {
    const { role, belief, pauses, propose } = this.decisionSource;
    const due = [...this.#calls].filter(({ proposerAt }) => proposerAt <= now);
    // One value per node is enough. Pick the oldest, so that every retry proposes the same value.
    const proposing = due.find(({ value }) => value !== undefined);
    const value = proposing?.value ?? NO_BYTES;
    const isDirect = proposing !== undefined && propose !== undefined && !this.#hasProposed;
    if (!isDirect && (due.length === 0 || this.#nextRequest > now)) return;
    if (proposing !== undefined) {
      proposing.proposed = true;
      propose?.(value);
    }
    if (!isDirect) {
      const origin = this.context.self.node;
      this.effects.send(this.context.address(role, belief.next()), { kind: 'request', origin, proposes: proposing !== undefined, value });
    }
    this.#nextRequest = now + pauses.next();
  }
}
