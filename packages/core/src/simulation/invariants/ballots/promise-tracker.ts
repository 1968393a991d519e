import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Envelope } from '../../../actor/envelope.js';
import { type Ballot, compareBallots, formatBallot, higherBallot, NO_BALLOT } from '../../../consensus/ballot.js';
import type { Observer } from '../../../consensus/observer.js';
import type { AcceptorEvidence, Memory } from './acceptor-evidence.js';
import { BY_NAME, type Owners } from './owners.js';

/** The promises that bind an acceptor. */
export interface BindingPromises {
  /** The ballot below which the acceptor must not vote: promised in its current incarnation, or recovered. */
  promised: Ballot;
  /** The highest promise that others have received from the acceptor. It binds all its incarnations. */
  told: Ballot;
  /** True if the acceptor lost its disk after others had received a promise. It must never promise or vote again under its name. */
  lost: boolean;
  /** True if the acceptor lost its disk. Promises that arrive later, but that it has not made since, were in flight at the time. */
  wiped: boolean;
}

/** Tracks, for checkers, the promises of each acceptor across all its incarnations. */
export class PromiseTracker {
  readonly #bounds = new Map<string, BindingPromises>();

  constructor(
    private readonly evidence: AcceptorEvidence,
    private readonly owners: Owners = BY_NAME,
  ) {}

  /** An observer that keeps these promises up to date, for a checker that otherwise needs only the acceptors' trace events. */
  get observer(): Observer {
    return {
      hears: this.evidence.kinds,
      received: (envelope) => this.hear(envelope),
      wiped: (node) => this.wipe(node),
      recovered: (actor, recovered) => {
        this.begin(actor, recovered);
      },
    };
  }

  /** Returns the promises of the acceptor with the node's current generation. */
  of(node: string): BindingPromises {
    return this.#owned(this.owners.present(node));
  }

  /** Returns the promises of the acceptor whose vote would count at this ballot. */
  at(node: string, ballot: Ballot): BindingPromises {
    return this.#owned(this.owners.listed(node, ballot));
  }

  #owned(owner: string): BindingPromises {
    let bound = this.#bounds.get(owner);
    if (bound === undefined) this.#bounds.set(owner, (bound = { promised: NO_BALLOT, told: NO_BALLOT, lost: false, wiped: false }));
    return bound;
  }

  hear({ from, message }: Envelope): void {
    const told = this.evidence.told(message);
    if (told === undefined) return;
    const bound = this.#owned(this.owners.author(from.node, told));
    if (bound.wiped && compareBallots(told.ballot, bound.promised) > 0) bound.lost = true;
    if (compareBallots(told.ballot, bound.told) > 0) bound.told = told.ballot;
  }

  /** Returns the human-readable reason why the acceptor must not promise or vote at `ballot`, or undefined if it may. */
  against(node: string, ballot: Ballot): string | undefined {
    const { promised, told, lost } = this.of(node);
    if (lost) return `though its disk was lost after it had reported ${formatBallot(told)}`;
    return compareBallots(ballot, promised) < 0 ? `after it had promised ${formatBallot(promised)}` : undefined;
  }

  /** Records that the acceptor promises or votes at `ballot`. */
  raise(node: string, ballot: Ballot): void {
    const bound = this.of(node);
    bound.promised = higherBallot(bound.promised, ballot);
  }

  wipe(node: string): void {
    const bound = this.of(node);
    bound.wiped = true;
    bound.promised = NO_BALLOT;
    if (compareBallots(bound.told, NO_BALLOT) > 0) bound.lost = true;
  }

  /** Handles an actor's start. Returns its recovered state if it is an acceptor. */
  begin({ node, role }: Address, recovered: RecoveredRole): Memory | undefined {
    if (role !== this.evidence.acceptor) return undefined;
    const memory = this.evidence.began(recovered);
    const bound = this.of(node);
    bound.promised = higherBallot(memory.promised, bound.told);
    return memory;
  }
}
