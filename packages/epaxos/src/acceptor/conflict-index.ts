import { accessOf, type Command } from '../command.js';
import { WILDCARD_CLASS } from '../conflict-keys.js';
import { emptyPrefixes, extend, extendTo, type Prefixes } from '../instance-numbering.js';

/**
 * The instances that have touched one key class (a hash bucket of keys), and all of their dependencies. Commands and queries are tracked
 * separately, because queries do not interfere with each other.
 */
export interface KeyClassAccesses {
  readonly commands: number[];
  readonly queries: number[];
}

/**
 * Finds the known instances that interfere with a command, which become its dependencies. For compactness it returns each member's
 * instances up to the last interfering one; extra dependencies are always safe. (Moraru, Andersen and Kaminsky, There Is More Consensus in
 * Egalitarian Parliaments, §4.2 and §4.8)
 */
export class ConflictIndex {
  readonly classes = new Map<number, KeyClassAccesses>();
  /** The instances that have touched any key at all. They are the dependencies of a command that declares `EVERY_KEY`. */
  readonly #all: KeyClassAccesses;

  constructor(private readonly members: number) {
    this.#all = { commands: emptyPrefixes(members), queries: emptyPrefixes(members) };
  }

  /** Returns the command's dependencies: the instances that must be executed before it or together with it. */
  dependenciesOf({ type: given, classes }: Pick<Command, 'type' | 'classes'>): Prefixes {
    const type = accessOf(given);
    const dependencies = emptyPrefixes(this.members);
    const accesses = classes.includes(WILDCARD_CLASS) ? [this.#all] : [WILDCARD_CLASS, ...classes].map((one) => this.classes.get(one));
    for (const one of accesses) {
      if (one === undefined || type === 'no-op') continue;
      extend(dependencies, one.commands);
      if (type === 'command') extend(dependencies, one.queries);
    }
    return dependencies;
  }

  /** Registers an instance, so that later interfering commands depend on it. */
  add(instance: number, { type, classes }: Command, dependencies: Prefixes): void {
    if (type === 'no-op') return;
    for (const accesses of [this.#all, ...classes.map((keyClass) => this.accessesOf(keyClass))]) {
      // Record the command's dependencies too, so that nodes that know different instances converge on the same dependencies for the next
      // command.
      extend(accesses.commands, dependencies);
      extendTo(accessOf(type) === 'command' ? accesses.commands : accesses.queries, instance);
    }
  }

  /** Restores the recorded accesses to one key class (a hash bucket of keys) from a checkpoint. */
  restore(keyClass: number, { commands, queries }: KeyClassAccesses): void {
    for (const accesses of [this.#all, this.accessesOf(keyClass)]) {
      extend(accesses.commands, commands);
      extend(accesses.queries, queries);
    }
  }

  accessesOf(keyClass: number): KeyClassAccesses {
    return this.classes.getOrInsertComputed(keyClass, () => ({
      commands: emptyPrefixes(this.members),
      queries: emptyPrefixes(this.members),
    }));
  }
}
