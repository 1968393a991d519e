import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { SynodLearnerGauges } from '../../../status/built-in-gauges.js';
import { BackOff } from '../../back-off.js';
import type { Step } from '../../ballot.js';
import type { InheritedMembership } from '../../membership/inherited-membership.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type { Accepted, Chosen, LastVoteRequest, VoteQueryTimer } from '../messages.js';
import type { Placement } from '../placement.js';
import { entryOf, SLOT } from '../trace-helpers.js';
import { VoteTally } from './vote-tally.js';

/** Max interval in ms between queries to the acceptors, for a decision that may never come. */
const MAX_QUERY_INTERVAL_MS = 10_000;

/**
 * Learns the decided value: by counting votes, from a node that knows it, or by querying the acceptors. (Paxos Made Simple §2.3; `RULES.md`
 * §2, rules 7 and 8) Nothing is persisted; after a restart the learner queries again.
 */
export class DecisionPoller {
  readonly #voteTally: VoteTally;
  readonly #backoff: BackOff;
  #value: Uint8Array | undefined;
  #isQuerying = false;
  /** The current delay in ms between queries. */
  #delayMs = 0;

  /** `retry` is the initial delay in ms before an unanswered query is repeated. `onLearned` is called once, with the decided value. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<LastVoteRequest | VoteQueryTimer>,
    private readonly placement: Pick<Placement, 'acceptors' | 'quorum'>,
    retry: number,
    private readonly onLearned: (value: Uint8Array) => void,
    /** The group's membership, if it can change. */
    private readonly members?: InheritedMembership,
  ) {
    this.#voteTally = new VoteTally((at) => (members === undefined ? placement.quorum : members.in(members.termOf(at))?.quorum));
    this.#backoff = new BackOff(retry, MAX_QUERY_INTERVAL_MS, context.random);
  }

  /** The decided value; undefined until it is known. */
  get value(): Uint8Array | undefined {
    return this.#value;
  }

  /** True if there are votes, but they have been inconclusive for a long time. Only a new ballot can then determine the decision. */
  get isStalled(): boolean {
    return this.#value === undefined && !this.#voteTally.isEmpty && this.#delayMs >= MAX_QUERY_INTERVAL_MS / 2;
  }

  /** Starts querying the acceptors, unless already started. */
  start(): void {
    if (!this.#isQuerying) this.queryAcceptors();
  }

  /** Resets the backoff and queries the acceptors immediately. */
  queryNow(): void {
    this.#backoff.reset();
    this.queryAcceptors();
  }

  accepted({ ballot, value }: Accepted, { node }: Address): void {
    if (this.#value !== undefined) return;
    const isNew = !this.#voteTally.has(node, ballot);
    const chosen = this.#voteTally.add(node, ballot, value);
    if (chosen !== undefined) return this.#recordDecision(chosen, ballot);
    // A new vote shows that a ballot is or was active. Query soon in case its other votes are lost, but not immediately, so that votes in
    // flight arrive first. A duplicate vote must not reset the backoff, or inconclusive votes would be polled constantly.
    if (!this.#isQuerying || !isNew) return;
    this.#backoff.reset();
    this.#scheduleQuery();
  }

  chosen({ value }: Chosen): void {
    this.#recordDecision(value);
  }

  /** Queries all acceptors for their last votes, and schedules the next query with backoff. */
  queryAcceptors(): void {
    if (this.#value !== undefined) return;
    this.#isQuerying = true;
    for (const node of this.members?.acceptorsToQuery ?? this.placement.acceptors)
      this.effects.send(this.context.address('acceptor', node), { kind: 'ask' });
    this.#scheduleQuery();
  }

  /** Publishes in the node's status whether the decision is known, as counts of chosen and applied slots that are 0 or 1. */
  updateGauges(): void {
    const gauges: SynodLearnerGauges = this.context.gauges;
    const slots = this.#value === undefined ? 0 : 1;
    gauges.chosen = slots;
    gauges.applied = slots;
  }

  #scheduleQuery(): void {
    this.#delayMs = this.#backoff.next();
    this.effects.startTimer('ask', this.#delayMs, { kind: 'askTimer' });
  }

  /** Records the decided value. `at` is the ballot and step at which it was chosen, if this learner counted the votes itself. */
  #recordDecision(value: Uint8Array, at?: Step): void {
    if (this.#value !== undefined) return;
    // Copy the value, because the received bytes are a view into a frame.
    this.#value = value.slice();
    this.effects.stopTimer('ask');
    if (this.context.tracing) {
      const entry = entryOf(this.#value);
      if (at !== undefined) this.effects.trace({ event: 'choose', ballot: at, first: SLOT, entries: [entry] } satisfies ConsensusEvent);
      this.effects.trace({ event: 'apply', slot: SLOT, entry, repeated: false } satisfies ConsensusEvent);
    }
    this.updateGauges();
    this.onLearned(this.#value);
  }
}
