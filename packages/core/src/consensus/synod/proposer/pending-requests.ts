import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Ballot, Step } from '../../ballot.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type { Chosen, ProposerRedirect, Request } from '../messages.js';
import { entryOf, SLOT } from '../trace-helpers.js';

/** Max number of requesting nodes that are notified of the outcome. Any others retry, or query the acceptors. */
const MAX_REQUESTERS = 4096;

/** A proposer's pending requests: tracks the nodes that want a decision and the value to propose, and sends the replies. */
export class PendingRequests {
  readonly #requesters = new Set<string>();
  #proposedValue: Uint8Array | undefined;
  #decided: Uint8Array | undefined;

  /** `requesterRole` is the name of the role that sends requests and receives redirects to another proposer. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<Chosen | ProposerRedirect>,
    private readonly requesterRole: string,
  ) {}

  /** Number of nodes waiting for the decision. */
  get size(): number {
    return this.#requesters.size;
  }

  /** The value to propose if phase 1 finds no vote: the first value that was requested. */
  get proposedValue(): Uint8Array | undefined {
    return this.#proposedValue;
  }

  get decided(): Uint8Array | undefined {
    return this.#decided;
  }

  /** Registers a request. If a value is already decided, replies with it and returns false. */
  add({ origin, proposes, value }: Request): boolean {
    if (this.#decided !== undefined) {
      this.#sendChosen(origin, this.#decided);
      return false;
    }
    if (this.#requesters.size < MAX_REQUESTERS) this.#requesters.add(origin);
    if (proposes) this.#proposedValue ??= value.slice();
    return true;
  }

  /** Redirects the waiting nodes to the owner of this higher ballot, which may finish sooner. */
  preempted({ node }: Ballot): void {
    if (node === this.context.self.node) return;
    for (const origin of this.#requesters) this.effects.send(this.context.address(this.requesterRole, origin), { kind: 'leaderIs', node });
  }

  /** Records the value that a phase-2 quorum voted for, and sends it to the waiting nodes. */
  decide(at: Step, value: Uint8Array): void {
    if (this.context.tracing)
      this.effects.trace({ event: 'choose', ballot: at, first: SLOT, entries: [entryOf(value)] } satisfies ConsensusEvent);
    this.#decided = value;
    for (const origin of this.#requesters) this.#sendChosen(origin, value);
    this.#requesters.clear();
  }

  /** Forgets the nodes that are waiting for a decision, without replying. Called when the proposer gives up without deciding a value. */
  drop(): void {
    this.#requesters.clear();
  }

  #sendChosen(origin: string, value: Uint8Array): void {
    this.effects.send(this.context.address('learner', origin), { kind: 'chosen', value });
  }
}
