import { accessOf, type Command } from '../command.js';
import { emptyPrefixes, extend, extendTo, type Prefixes } from '../instances.js';
import { WILDCARD_CLASS } from '../keys.js';

/** The instances that have touched a key class, and all of their dependencies. */
export interface KeyClassAccesses {
  readonly commands: number[];
  readonly queries: number[];
}

/**
 * Conflict index: finds the known instances that a command interferes with. It over-approximates, by including all of an owner's instances
 * up to the last one that interferes. Extra dependencies are always safe. (Moraru, Andersen and Kaminsky, There Is More Consensus in
 * Egalitarian Parliaments, §4.2 and §4.8)
 */
export class ConflictIndex {
  readonly classes = new Map<number, KeyClassAccesses>();
  /** The union of the entries of all key classes. */
  readonly #all: KeyClassAccesses;

  constructor(private readonly members: number) {
    this.#all = { commands: emptyPrefixes(members), queries: emptyPrefixes(members) };
  }

  /** Returns the command's dependencies: the instances that must be executed before it or together with it. */
  before({ type: given, classes }: Pick<Command, 'type' | 'classes'>): Prefixes {
    const type = accessOf(given);
    const found = emptyPrefixes(this.members);
    const touched = classes.includes(WILDCARD_CLASS) ? [this.#all] : [WILDCARD_CLASS, ...classes].map((one) => this.classes.get(one));
    for (const one of touched) {
      if (one === undefined || type === 'no-op') continue;
      extend(found, one.commands);
      if (type === 'command') extend(found, one.queries);
    }
    return found;
  }

  /** Registers an instance, so that later interfering commands depend on it. */
  add(instance: number, { type, classes }: Command, dependencies: Prefixes): void {
    if (type === 'no-op') return;
    for (const touched of [this.#all, ...classes.map((one) => this.of(one))]) {
      // Include the dependencies, so that nodes that know different instances converge on the same dependencies for the next command.
      extend(touched.commands, dependencies);
      extendTo(accessOf(type) === 'command' ? touched.commands : touched.queries, instance);
    }
  }

  /** Restores the entry of one key class from a checkpoint. */
  restore(one: number, { commands, queries }: KeyClassAccesses): void {
    for (const touched of [this.#all, this.of(one)]) {
      extend(touched.commands, commands);
      extend(touched.queries, queries);
    }
  }

  of(one: number): KeyClassAccesses {
    let touched = this.classes.get(one);
    if (touched === undefined)
      this.classes.set(one, (touched = { commands: emptyPrefixes(this.members), queries: emptyPrefixes(this.members) }));
    return touched;
  }
}
