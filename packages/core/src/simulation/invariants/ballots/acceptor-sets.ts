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
  /** Caches whether a set of acceptors is a phase-2 quorum, keyed by the quorum system, the step within a ballot and the set's bitmask. */
  readonly #phase2 = new Map<QuorumSystem, Map<number, Map<number, boolean>>>();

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
  isPhase2(set: number, ballot: Step): boolean {
    const { step = 0 } = ballot;
    const quorum = this.quorumAt(ballot);
    if (quorum === undefined) return false;
    const byStep = this.#phase2.getOrInsertComputed(quorum, () => new Map());
    const bySet = byStep.getOrInsertComputed(step, () => new Map());
    return bySet.getOrInsertComputed(set, () => quorum.isPhase2(new Set(this.members(set)), step));
  }

  /** Returns the quorum system by which votes count at a ballot. */
  quorumAt(_: Ballot): QuorumSystem | undefined {
    return this.quorum;
  }

  members(set: number): readonly string[] {
    return this.quorum.members.filter((node) => (set & this.bitOf(node)) !== 0);
  }
}
