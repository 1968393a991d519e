import type { Difference } from '../../../../replication/divergence/first-difference.js';
import type { Entry } from '../../../../replication/log/entry.js';
import type { Replica } from '../../../../replication/replica.js';
import type { SnapshotFragment } from '../../messages.js';
import type { PeerStateFetcher } from './peer-state-fetcher.js';

/**
 * The state of the majority of learners, relative to this learner's. `cannot be told` means that some states cannot be compared, and the
 * rest are too few.
 */
export type MajorityVerdict = 'the same' | 'another state' | 'no state in common' | 'cannot be told';

/** A difference between this node's state and that of `node`. */
export interface StateDifference extends Difference {
  readonly node: string;
}

/** A group of learners with the same state. */
interface SameStateGroup {
  readonly replica: Replica;
  readonly nodes: string[];
  /** Where this node's state differs from the group's. */
  readonly found?: StateDifference | undefined;
}

/**
 * Compares this learner's state with other learners' states to resolve a divergence. It works on copies, and advances them all to the slot
 * of the furthest one. So it does not matter how far each learner was, or is by now.
 */
export class StateComparator {
  /** The fetched states that have not failed to decode. */
  #readable: readonly PeerStateFetcher[];
  #stateDifference: StateDifference | undefined;
  #majority: readonly string[] | undefined;
  #last: { readonly slot: number; readonly states: number; readonly holding: MajorityVerdict | undefined } | undefined;

  /**
   * `own` is a copy of this node's state, and `learners` is the number of learners. `entryAt` returns a chosen entry if it is available
   * locally.
   */
  constructor(
    private readonly own: Replica,
    private readonly others: readonly PeerStateFetcher[],
    private readonly learners: number,
    private readonly entryAt: (slot: number) => Entry | undefined,
  ) {
    this.#readable = others;
  }

  /** The first known difference from the most common other state. */
  get found(): StateDifference | undefined {
    return this.#stateDifference;
  }

  /** The other learners that share one state, if they are a majority. */
  get majority(): readonly string[] | undefined {
    return this.#majority;
  }

  /** Requests the missing fragments. */
  ask(): void {
    for (const other of this.#readable) other.ask();
  }

  received(fragment: SnapshotFragment, node: string): void {
    const sender = this.#readable.find((other) => other.node === node);
    if (sender !== undefined) this.#try(sender, () => sender.received(fragment));
  }

  /** Returns the verdict on the majority's state, or undefined while it is not known. */
  look(): MajorityVerdict | undefined {
    if (this.#readable.length === 0) return 'cannot be told';
    const whole = this.#readable.filter(({ isWhole }) => isWhole);
    const slot = Math.max(this.own.next, ...whole.map(({ replica }) => replica.next));
    if (!this.#goTo(this.own, slot)) return undefined;
    const there = whole.filter((other) => this.#try(other, () => this.#goTo(other.replica, slot)) === true);
    if (this.#last?.slot !== slot || this.#last.states !== there.length)
      this.#last = { slot, states: there.length, holding: this.#compare(there) };
    return this.#last.holding;
  }

  #compare(there: readonly PeerStateFetcher[]): MajorityVerdict | undefined {
    const [own, ...parties] = this.#partiesOf(there);
    parties.sort((a, b) => b.nodes.length - a.nodes.length);
    this.#stateDifference = parties.find(({ found }) => found !== undefined)?.found;
    const isMost = ({ nodes }: SameStateGroup): boolean => nodes.length > this.learners / 2;
    if (isMost(own)) return 'the same';
    this.#majority = parties.find(isMost)?.nodes;
    if (this.#majority !== undefined) return 'another state';
    if (there.length < this.#readable.length) return undefined;
    const compared = parties.reduce((sum, { nodes }) => sum + nodes.length, own.nodes.length - 1);
    return compared === this.others.length ? 'no state in common' : 'cannot be told';
  }

  /** Groups the learners by state. The first group is this node's, and includes it. A state that cannot be compared is in no group. */
  #partiesOf(others: readonly PeerStateFetcher[]): readonly [SameStateGroup, ...SameStateGroup[]] {
    const parties: [SameStateGroup, ...SameStateGroup[]] = [{ replica: this.own, nodes: ['this one'] }];
    for (const { node, replica } of others) {
      const likenesses = parties.map((party) => party.replica.likenessTo(replica));
      const same = likenesses.findIndex(({ is }) => is === 'same');
      const first = likenesses[0]?.first;
      if (same >= 0) parties[same]?.nodes.push(node);
      else if (likenesses.every(({ is }) => is === 'other')) parties.push({ replica, nodes: [node], found: first && { ...first, node } });
    }
    return parties;
  }

  /** Advances a replica to `slot`. Returns false if an entry is not available locally, or if the state machine throws on one. */
  #goTo(replica: Replica, slot: number): boolean {
    while (replica.next < slot) {
      const entry = this.entryAt(replica.next);
      if (entry === undefined || replica.execute(entry)?.outcome === 'threw') return false;
    }
    return true;
  }

  /**
   * Runs `work`, in which application code reads a state that another program version may have written. If it throws, that state is
   * excluded.
   */
  #try<Result>(state: PeerStateFetcher, work: () => Result): Result | undefined {
    try {
      return work();
    } catch {
      this.#readable = this.#readable.filter((other) => other !== state);
      return undefined;
    }
  }
}
