import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Envelope } from '../../../actor/envelope.js';
import { type Ballot, compareBallots, formatBallot, higherBallot, NO_BALLOT } from '../../../consensus/ballot.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { AcceptorEvidence, Memory } from './acceptor-evidence.js';
import { BY_NAME, type Owners } from './acceptor-identity.js';
import { type ChangingMembers, following, MembershipTracker } from './membership-tracker.js';

/** The checkers' record of one acceptor's promises and disk losses, which determine the ballots at which it may still promise or vote. */
export interface BindingPromises {
  /**
   * The highest ballot that the acceptor has promised since its last start, or recovered at that start. It must not vote below this ballot.
   */
  promised: Ballot;
  /** The highest promise that others have received from the acceptor. It binds all its incarnations. */
  reported: Ballot;
  /** True if the acceptor lost its disk after others had received a promise. It must never promise or vote again under its name. */
  lost: boolean;
  /**
   * True if the acceptor has lost its disk. If a promise then arrives that is higher than any made since the loss, the acceptor must have
   * sent it before the loss.
   */
  wiped: boolean;
}

/** Tracks, for checkers, the promises of each acceptor across all its incarnations. */
export class PromiseTracker {
  readonly #promises = new Map<string, BindingPromises>();

  constructor(
    private readonly evidence: AcceptorEvidence,
    private readonly owners: Owners,
  ) {}

  /** Returns the promises of the acceptor that runs on the node now, with its current data directory. */
  currentPromisesOf(node: string): BindingPromises {
    return this.#promisesOf(this.owners.present(node));
  }

  /**
   * Returns the promises of the acceptor that may vote as `node` at `ballot`. A node that lost its disk may count as a different acceptor.
   */
  promisesAtBallot(node: string, ballot: Ballot): BindingPromises {
    return this.#promisesOf(this.owners.listed(node, ballot));
  }

  #promisesOf(owner: string): BindingPromises {
    return this.#promises.getOrInsertComputed(owner, () => ({ promised: NO_BALLOT, reported: NO_BALLOT, lost: false, wiped: false }));
  }

  onReceived({ from, message }: Envelope): void {
    const reply = this.evidence.replyIn(message);
    if (reply === undefined) return;
    const promises = this.#promisesOf(this.owners.author(from.node, reply));
    if (promises.wiped && compareBallots(reply.ballot, promises.promised) > 0) promises.lost = true;
    if (compareBallots(reply.ballot, promises.reported) > 0) promises.reported = reply.ballot;
  }

  /** Returns the human-readable reason why the acceptor must not promise or vote at `ballot`, or undefined if it may. */
  refusalReason(node: string, ballot: Ballot): string | undefined {
    const { promised, reported, lost } = this.currentPromisesOf(node);
    if (lost) return `though its disk was lost after it had reported ${formatBallot(reported)}`;
    return compareBallots(ballot, promised) < 0 ? `after it had promised ${formatBallot(promised)}` : undefined;
  }

  /** Records that the acceptor promises or votes at `ballot`. */
  raisePromise(node: string, ballot: Ballot): void {
    const promises = this.currentPromisesOf(node);
    promises.promised = higherBallot(promises.promised, ballot);
  }

  wipe(node: string): void {
    const promises = this.currentPromisesOf(node);
    promises.wiped = true;
    promises.promised = NO_BALLOT;
    if (compareBallots(promises.reported, NO_BALLOT) > 0) promises.lost = true;
  }

  /**
   * Records the promise that a starting acceptor recovered from disk, and returns its recovered state. Returns undefined for any other
   * role.
   */
  onRecovered({ node, role }: Address, recovered: RecoveredRole): Memory | undefined {
    if (role !== this.evidence.acceptor) return undefined;
    const memory = this.evidence.began(recovered);
    const promises = this.currentPromisesOf(node);
    promises.promised = higherBallot(memory.promised, promises.reported);
    return memory;
  }
}

/**
 * Defines an invariant over the acceptors' promises and votes. Each checker gets its own `PromiseTracker`, which is fed here with received
 * replies, disk losses and, unless the checker has `recovered`, restarts.
 */
export const promiseInvariant =
  (name: string, createChecker: (promiseTracker: PromiseTracker, report: Report) => Observer) =>
  (evidence: AcceptorEvidence, changes?: ChangingMembers): Invariant => ({
    name,
    overhears: evidence.receiverRoles,
    recalls: [evidence.acceptor],
    watch: (report) => {
      const members = changes && new MembershipTracker(changes);
      const promiseTracker = new PromiseTracker(evidence, members ?? BY_NAME);
      const observer: Observer = {
        traces: ['promise', 'vote'],
        messageKinds: evidence.kinds,
        received: (envelope) => promiseTracker.onReceived(envelope),
        wiped: (node) => promiseTracker.wipe(node),
        recovered: (actor, recovered) => void promiseTracker.onRecovered(actor, recovered),
        ...createChecker(promiseTracker, report),
      };
      return members === undefined ? observer : following(members, observer);
    },
  });
