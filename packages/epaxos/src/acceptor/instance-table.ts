import { type Command, NO_OP, sizeOfPayloads } from '../command.js';
import { emptyPrefixes, extend, extendTo, instanceOf, ownerOf, type Prefixes } from '../instances.js';
import type { Status } from '../messages.js';
import { ConflictIndex } from './conflict-index.js';

/** An acceptor's promise and vote for one instance. Immutable, because checkpoints are written incrementally. */
export interface InstanceState {
  /**
   * The promised ballot, below which the acceptor does not vote. A promise leaves `voted` unchanged, or an old vote would look new. (Sutra,
   * On the correctness of EPaxos)
   */
  readonly promised: number;
  /** The ballot of the last vote. The remaining fields describe that vote. */
  readonly voted: number;
  readonly status: Status;
  readonly command: Command;
  readonly dependencies: Prefixes;
  /** True if the command was pre-accepted at the owner's ballot without added dependencies. */
  readonly unchanged: boolean;
}

/** The instances that an acceptor knows of, and the interference between them. */
export class InstanceTable {
  readonly interference: ConflictIndex;
  /** Prefixes of the instances that are known to exist. */
  readonly known: number[];
  /** Prefixes in which every instance is decided. */
  readonly decided: number[];
  /**
   * Prefixes that this node has executed, but in which it lacks some decisions, because it installed the snapshot of a peer that had
   * discarded them.
   */
  readonly skipped: number[];
  /** Prefixes of the discarded instances, which a majority has executed and holds in durable snapshots. */
  readonly forgotten: number[];
  readonly #states = new Map<number, InstanceState>();
  #bytes = 0;
  readonly #unknown: InstanceState;

  constructor(readonly members: number) {
    this.interference = new ConflictIndex(members);
    this.known = emptyPrefixes(members);
    this.decided = emptyPrefixes(members);
    this.skipped = emptyPrefixes(members);
    this.forgotten = emptyPrefixes(members);
    const dependencies = emptyPrefixes(members);
    this.#unknown = { promised: 0, voted: 0, status: 'unknown', command: NO_OP, dependencies, unchanged: false };
  }

  get states(): ReadonlyMap<number, InstanceState> {
    return this.#states;
  }

  get(instance: number): InstanceState {
    return this.#states.get(instance) ?? this.#unknown;
  }

  /** Returns the member's first instance that is not known to exist. */
  next(owner: number): number {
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
    this.hearOf(dependencies);
    if (status === 'committed') this.#count(ownerOf(instance, this.members));
  }

  /** Records that the instances in `prefixes` exist. */
  hearOf(prefixes: Prefixes): void {
    extend(this.known, prefixes);
  }

  /** Yields the known but undecided instances: up to `most` per member, in order. */
  *undecided(most: number): Iterable<number> {
    for (let owner = 0; owner < this.members; owner++) {
      let left = most;
      for (let index = this.decided[owner] as number; index < (this.known[owner] as number) && left > 0; index++) {
        const instance = instanceOf(owner, index, this.members);
        if (this.get(instance).status === 'committed') continue;
        left--;
        yield instance;
      }
    }
  }

  /** Yields the decided instances beyond `prefixes`, in order for each owner. */
  *decidedBeyond(prefixes: Prefixes): Iterable<readonly [instance: number, state: InstanceState]> {
    for (let owner = 0; owner < this.members; owner++) {
      const from = Math.max(prefixes[owner] as number, this.forgotten[owner] as number);
      for (let index = from; index < (this.known[owner] as number); index++) {
        const instance = instanceOf(owner, index, this.members);
        const state = this.get(instance);
        if (state.status === 'committed') yield [instance, state];
      }
    }
  }

  /** Marks `prefixes` as executed through a snapshot. Known decisions are kept, since this may be the last node that has them. */
  skip(prefixes: Prefixes): void {
    for (let owner = 0; owner < this.members; owner++) {
      let end = prefixes[owner] as number;
      while (this.get(instanceOf(owner, end - 1, this.members)).status === 'committed') end--;
      if (end <= (this.decided[owner] as number)) continue;
      this.skipped[owner] = end;
      this.decided[owner] = end;
      this.#count(owner);
    }
    extend(this.known, prefixes);
  }

  forget(prefixes: Prefixes): void {
    for (let owner = 0; owner < this.members; owner++) {
      const end = prefixes[owner] as number;
      for (let index = this.forgotten[owner] as number; index < end; index++) {
        const instance = instanceOf(owner, index, this.members);
        this.#bytes -= sizeOfPayloads(this.get(instance).command);
        this.#states.delete(instance);
      }
    }
    for (const prefix of [this.forgotten, this.skipped, this.decided, this.known]) extend(prefix, prefixes);
    for (let owner = 0; owner < this.members; owner++) this.#count(owner);
  }

  #count(owner: number): void {
    let index = this.decided[owner] as number;
    while (this.#states.get(instanceOf(owner, index, this.members))?.status === 'committed') index++;
    this.decided[owner] = index;
  }

  /** Total payload size in bytes of the retained instances. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Number of retained instances. */
  get size(): number {
    return this.#states.size;
  }
}
