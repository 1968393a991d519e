import type { Ballot, Step } from '../../../consensus/ballot.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import { BY_NAME, type Owners } from './acceptor-identity.js';

/** Max number of acceptors in a bitset, which has one bit for each. */
const MAX_ACCEPTORS = 31;

/** Represents sets of acceptors as bitmasks, which are cheap to build, merge and compare. Caches whether a set is a quorum. */
export class AcceptorSets {
  readonly #bits = new Map<string, number>();
  /** Identifies which acceptor made a promise, since a node name may be reused after a disk loss. */
  readonly owners: Owners = BY_NAME;
  /** True if the set of acceptors never changes. */
  readonly areFixed: boolean = true;
  /** Caches whether a set of acceptors is a phase-2 quorum, keyed by the step within a ballot and then by the set's bitmask. */
  readonly #phase2 = new Map<number, Map<number, boolean>>();

  constructor(readonly quorum: QuorumSystem) {
    const { members } = quorum;
    if (members.length > MAX_ACCEPTORS)
      throw new RangeError(`${members.length} acceptors; the vote checkers support at most ${MAX_ACCEPTORS}`);
    for (const [i, node] of members.entries()) this.#bits.set(node, 1 << i);
  }

  /** Returns the set that contains only this acceptor, or the empty set if the node is not an acceptor. */
  bitOf(node: string): number {
    return this.#bits.get(node) ?? 0;
  }

  /**
   * Returns true if the acceptors in the bitmask `set` are a phase-2 quorum. The quorum may depend on the step within the ballot, as in
   * Fast Paxos.
   */
  isPhase2(set: number, { step = 0 }: Step): boolean {
    let cache = this.#phase2.get(step);
    if (cache === undefined) this.#phase2.set(step, (cache = new Map()));
    let isQuorum = cache.get(set);
    if (isQuorum === undefined) cache.set(set, (isQuorum = this.quorum.isPhase2(new Set(this.members(set)), step)));
    return isQuorum;
  }

  /** Returns the acceptors whose votes count at a ballot. */
  votersAt(_: Ballot): readonly string[] {
    return this.quorum.members;
  }

  members(set: number): readonly string[] {
    return this.quorum.members.filter((node) => (set & this.bitOf(node)) !== 0);
  }
}
