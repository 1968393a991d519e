import type { Ballot, Step } from '../../../consensus/ballot.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import { BY_NAME, type Owners } from './owners.js';

/** Max number of acceptors in a bitset, which has one bit for each. */
const MAX_ACCEPTORS = 31;

/** Represents sets of acceptors as bitmasks, which are cheap to build, merge and compare. Caches whether a set is a quorum. */
export class AcceptorSets {
  readonly #bits = new Map<string, number>();
  /** Maps promises to the acceptors that made them. */
  readonly owners: Owners = BY_NAME;
  /** True if the set of acceptors never changes. */
  readonly areFixed: boolean = true;
  /** Cache for `isPhase2`, by step and then by set. */
  readonly #phase2 = new Map<number, Map<number, boolean>>();

  constructor(readonly quorum: QuorumSystem) {
    const { members } = quorum;
    if (members.length > MAX_ACCEPTORS)
      throw new RangeError(`${members.length} acceptors; the vote checkers support at most ${MAX_ACCEPTORS}`);
    for (const [i, node] of members.entries()) this.#bits.set(node, 1 << i);
  }

  /** Returns the set that contains only this acceptor, or the empty set if the node is not an acceptor. */
  only(node: string): number {
    return this.#bits.get(node) ?? 0;
  }

  /** Returns true if a value is chosen once the whole set votes for it at this step. */
  isPhase2(set: number, { step = 0 }: Step): boolean {
    let known = this.#phase2.get(step);
    if (known === undefined) this.#phase2.set(step, (known = new Map()));
    let is = known.get(set);
    if (is === undefined) known.set(set, (is = this.quorum.isPhase2(new Set(this.members(set)), step)));
    return is;
  }

  /** Returns the acceptors whose votes count at a ballot. */
  votersAt(_: Ballot): readonly string[] {
    return this.quorum.members;
  }

  members(set: number): readonly string[] {
    return this.quorum.members.filter((node) => (set & this.only(node)) !== 0);
  }
}
