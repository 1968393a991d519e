import { accessOf, type Command } from '../command.js';
import { extend, extendTo, noneOf, type Prefixes } from '../instances.js';
import { EVERYTHING } from '../keys.js';

/** The instances that have touched a class, and all that these depend on. */
export interface Touched {
  readonly commands: number[];
  readonly queries: number[];
}

/**
 * Which instances a command interferes with, of those that this node knows. What it tells may be more than that: it counts all instances of
 * an owner up to the last that interferes. An instance may always wait for more than it must. (Moraru, Andersen and Kaminsky, There Is More
 * Consensus in Egalitarian Parliaments, §4.2 and §4.8)
 */
export class Interference {
  readonly classes = new Map<number, Touched>();
  /** That of all classes together. */
  readonly #all: Touched;

  constructor(private readonly members: number) {
    this.#all = { commands: noneOf(members), queries: noneOf(members) };
  }

  /** What must be executed before it, or together with it. */
  before({ type: given, classes }: Pick<Command, 'type' | 'classes'>): Prefixes {
    const type = accessOf(given);
    const found = noneOf(this.members);
    const touched = classes.includes(EVERYTHING) ? [this.#all] : [EVERYTHING, ...classes].map((one) => this.classes.get(one));
    for (const one of touched) {
      if (one === undefined || type === 'no-op') continue;
      extend(found, one.commands);
      if (type === 'command') extend(found, one.queries);
    }
    return found;
  }

  /** From now on later ones depend on it. */
  add(instance: number, { type, classes }: Command, dependencies: Prefixes): void {
    if (type === 'no-op') return;
    for (const touched of [this.#all, ...classes.map((one) => this.of(one))]) {
      // So that nodes which have heard of different instances come to tell the same of the next.
      extend(touched.commands, dependencies);
      extendTo(accessOf(type) === 'command' ? touched.commands : touched.queries, instance);
    }
  }

  /** What a checkpoint says of a class. */
  restore(one: number, { commands, queries }: Touched): void {
    for (const touched of [this.#all, this.of(one)]) {
      extend(touched.commands, commands);
      extend(touched.queries, queries);
    }
  }

  of(one: number): Touched {
    let touched = this.classes.get(one);
    if (touched === undefined) this.classes.set(one, (touched = { commands: noneOf(this.members), queries: noneOf(this.members) }));
    return touched;
  }
}
