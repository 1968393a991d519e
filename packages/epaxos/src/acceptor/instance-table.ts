import { type Command, NO_OP, sizeOfPayloads } from '../command.js';
import { emptyPrefixes, extend, extendTo, instanceOf, ownerOf, type Prefixes } from '../instance-numbering.js';
import type { Status } from '../messages.js';
import { ConflictIndex } from './conflict-index.js';

/**
 * An acceptor's promise and vote for one instance. Immutable, so that a checkpoint that is still being written does not see later changes.
 */
export interface InstanceState {
  /**
   * The promised ballot, below which the acceptor does not vote. A promise leaves `voted` unchanged, or an old vote would look new. (Sutra,
   * On the correctness of EPaxos)
   */
  readonly promised: number;
  /** The ballot at which the acceptor last voted in this instance. The fields below describe that vote. */
  readonly voted: number;
  readonly status: Status;
  readonly command: Command;
  readonly dependencies: Prefixes;
  /**
   * True if the acceptor pre-accepted the command at the instance's first ballot without adding dependencies. Only such votes count toward
   * the fast path.
   */
  readonly unchanged: boolean;
}

/** The instances that an acceptor knows of, and the interference between them. */
export class InstanceTable {
  readonly interference: ConflictIndex;
  /** For each member, the number of its instances that are known to exist. */
  readonly known: number[];
  /** For each member, by index: how many of the instances that it owns are decided, counted from its first one up to the first gap. */
  readonly decided: number[];
  /**
   * For each member, by index: how many of its instances, from the first on, this node obtained through a peer's snapshot. They count as
   * executed, although this node may not hold their decisions.
   */
  readonly skipped: number[];
  /**
   * For each member, the number of its first instances that were discarded, because a majority has executed them and holds them in durable
   * snapshots.
   */
  readonly compacted: number[];
  readonly #states = new Map<number, InstanceState>();
  #bytes = 0;
  readonly #unknownState: InstanceState;

  constructor(readonly members: number) {
    this.interference = new ConflictIndex(members);
    this.known = emptyPrefixes(members);
    this.decided = emptyPrefixes(members);
    this.skipped = emptyPrefixes(members);
    this.compacted = emptyPrefixes(members);
    const dependencies = emptyPrefixes(members);
    this.#unknownState = { promised: 0, voted: 0, status: 'unknown', command: NO_OP, dependencies, unchanged: false };
  }

  get states(): ReadonlyMap<number, InstanceState> {
    return this.#states;
  }

  get(instance: number): InstanceState {
    return this.#states.get(instance) ?? this.#unknownState;
  }

  /** Returns the next unused instance of the member at index `owner`: the one after the highest that this acceptor knows of. */
  nextUnusedInstance(owner: number): number {
    return instanceOf(owner, this.known[owner] as number, this.members);
  }

  promise(instance: number, promised: number): void {
    this.#states.set(instance, { ...this.get(instance), promised });
    extendTo(this.known, instance);
  }

  set(instance: number, state: InstanceState): void {
    const { command, dependencies, status } = state;
    this.#bytes += sizeOfPayloads(command) - sizeOfPayloads(this.get(instance).command);
    this.#states.set(instance, state);
    this.interference.add(instance, command, dependencies);
    extendTo(this.known, instance);
    this.markKnown(dependencies);
    if (status === 'committed') this.#advanceDecided(ownerOf(instance, this.members));
  }

  /**
   * Records that the given instances exist. `prefixes` holds one count for each member, which stands for that many of its first instances.
   */
  markKnown(prefixes: Prefixes): void {
    extend(this.known, prefixes);
  }

  /** Yields the known but undecided instances: up to `limit` per member, in order. */
  *undecided(limit: number): Iterable<number> {
    for (let owner = 0; owner < this.members; owner++) {
      let left = limit;
      for (let index = this.decided[owner] as number; index < (this.known[owner] as number) && left > 0; index++) {
        const instance = instanceOf(owner, index, this.members);
        if (this.get(instance).status === 'committed') continue;
        left--;
        yield instance;
      }
    }
  }

  /** Yields the decided instances, member by member and in order, omitting as many of each member's first instances as `prefixes` gives. */
  *decidedBeyond(prefixes: Prefixes): Iterable<readonly [instance: number, state: InstanceState]> {
    for (let owner = 0; owner < this.members; owner++) {
      const from = Math.max(prefixes[owner] as number, this.compacted[owner] as number);
      for (let index = from; index < (this.known[owner] as number); index++) {
        const instance = instanceOf(owner, index, this.members);
        const state = this.get(instance);
        if (state.status === 'committed') yield [instance, state];
      }
    }
  }

  /**
   * Marks the instances that an installed snapshot covers (`prefixes`, one count per member) as executed. Known decisions are kept, since
   * this may be the last node that has them.
   */
  markCoveredBySnapshot(prefixes: Prefixes): void {
    for (let owner = 0; owner < this.members; owner++) {
      let end = prefixes[owner] as number;
      while (this.get(instanceOf(owner, end - 1, this.members)).status === 'committed') end--;
      if (end <= (this.decided[owner] as number)) continue;
      this.skipped[owner] = end;
      this.decided[owner] = end;
      this.#advanceDecided(owner);
    }
    extend(this.known, prefixes);
  }

  compact(prefixes: Prefixes): void {
    for (let owner = 0; owner < this.members; owner++) {
      const end = prefixes[owner] as number;
      for (let index = this.compacted[owner] as number; index < end; index++) {
        const instance = instanceOf(owner, index, this.members);
        this.#bytes -= sizeOfPayloads(this.get(instance).command);
        this.#states.delete(instance);
      }
    }
    for (const prefix of [this.compacted, this.skipped, this.decided, this.known]) extend(prefix, prefixes);
    for (let owner = 0; owner < this.members; owner++) this.#advanceDecided(owner);
  }

  #advanceDecided(owner: number): void {
    let index = this.decided[owner] as number;
    while (this.#states.get(instanceOf(owner, index, this.members))?.status === 'committed') index++;
    this.decided[owner] = index;
  }

  /** Total payload size in bytes of the retained instances. */
  get bytes(): number {
    return this.#bytes;
  }
}
