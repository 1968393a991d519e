import type { Command } from '../command.js';
import { emptyPrefixes, extend, extendTo, indexOf, instanceOf, isWithin, ownerOf, type Prefixes } from '../instances.js';

export interface Decision {
  readonly command: Command;
  readonly dependencies: Prefixes;
}

/**
 * The progress of a reachability search from one instance: `all` is reachable so far, and everything in `lookedAt` is visited and decided.
 */
interface ReachabilitySearch {
  readonly all: number[];
  readonly lookedAt: number[];
}

/**
 * Executes a command. `circle` is the size of its dependency cycle (strongly connected component), or 1 if it depends only on commands that
 * were already executed.
 */
export type Execute = (instance: number, command: Command, circle: number) => void;

/** An instance on the depth-first search path. `owner` is the member whose instances among the dependencies are visited next. */
interface SearchFrame {
  readonly instance: number;
  readonly dependencies: Prefixes;
  /** The instance's discovery index. */
  readonly found: number;
  /** Tarjan's low-link: the lowest discovery index of an unexecuted instance that is reachable from this one. */
  lowest: number;
  owner: number;
}

/**
 * The dependency graph of commands that are decided but not executed. A command is executed once every instance reachable from it is
 * decided. Its dependencies go first. The commands of a cycle are executed in instance order, which is the same on every node. (Moraru,
 * Andersen and Kaminsky §4.3.2. Cycles are found with an iterative form of the algorithm in Tarjan, Depth-First Search and Linear Graph
 * Algorithms.)
 */
export class CommandGraph {
  /** Prefixes in which every instance is executed. */
  readonly executed: number[];
  /** Instances executed out of order, beyond the `executed` prefixes. */
  readonly #beyond = new Set<number>();
  readonly #waiting = new Map<number, Decision>();
  /** For each undecided instance, the instances that were found to be blocked on it. */
  readonly #blocked = new Map<number, number[]>();
  /** The saved search progress of each blocked instance. */
  readonly #reaches = new Map<number, ReachabilitySearch>();
  /** For each waiting instance, the later instances of the same owner to examine once it is executed. */
  readonly #behind = new Map<number, number[]>();
  /** Instances to examine next, because the instance that they were queued on has been executed. */
  #freed: number[] = [];

  constructor(private readonly members: number) {
    this.executed = emptyPrefixes(members);
  }

  /** The instances executed out of order, sorted for a snapshot. */
  get beyond(): readonly number[] {
    return [...this.#beyond].sort((a, b) => a - b);
  }

  /** Number of decided instances that are waiting for others. */
  get waiting(): number {
    return this.#waiting.size;
  }

  /** Replaces the set of executed instances with that of a snapshot. Decisions beyond the snapshot are kept, and are executed by `goOn`. */
  restore(executed: Prefixes, beyond: Iterable<number>): void {
    executed.forEach((count, owner) => {
      this.executed[owner] = count;
    });
    this.#beyond.clear();
    for (const instance of beyond) this.#beyond.add(instance);
    for (const instance of this.#waiting.keys()) if (this.#isExecuted(instance)) this.#waiting.delete(instance);
    this.#blocked.clear();
    this.#reaches.clear();
    this.#behind.clear();
  }

  /** Yields the executed instances beyond `prefixes`. */
  *executedBeyond(prefixes: Prefixes): Iterable<number> {
    for (let owner = 0; owner < this.members; owner++)
      for (let index = prefixes[owner] as number; index < (this.executed[owner] as number); index++)
        yield instanceOf(owner, index, this.members);
    yield* this.#beyond;
  }

  /** Resumes execution after `restore`, with `decisions` as additional decided instances. */
  goOn(execute: Execute, decisions: Iterable<readonly [instance: number, decision: Decision]> = []): void {
    for (const [instance, decision] of decisions) if (!this.#isExecuted(instance)) this.#waiting.set(instance, decision);
    for (const instance of [...this.#waiting.keys()]) this.#begin(instance, execute);
  }

  /** Adds a decision, and calls `execute` for each command that becomes executable. */
  decided(instance: number, decision: Decision, execute: Execute): void {
    if (this.#isExecuted(instance) || this.#waiting.has(instance)) return;
    this.#waiting.set(instance, decision);
    const roots = this.#blocked.get(instance) ?? [];
    this.#blocked.delete(instance);
    this.#visitAll(roots, execute);
    this.#begin(instance, execute);
  }

  #isExecuted(instance: number): boolean {
    return isWithin(instance, this.executed) || this.#beyond.has(instance);
  }

  #begin(instance: number, execute: Execute): void {
    if (!this.#isExecuted(instance) && !this.#isBehind(instance)) this.#visitAll([instance], execute);
  }

  #visitAll(roots: readonly number[], execute: Execute): void {
    for (let next = roots; next.length > 0; ) {
      for (const root of next) this.#visit(root, execute);
      next = this.#freed;
      this.#freed = [];
    }
  }

  #visit(root: number, execute: Execute): void {
    if (this.#isExecuted(root)) return;
    const reached = this.#reach(root);
    if (typeof reached === 'number') return this.#block(root, reached);
    this.#executeAll(reached, execute);
    // The root is in no cycle, and all of its dependencies have been executed.
    if (!this.#isExecuted(root)) this.#execute([root], execute);
  }

  /**
   * Returns true if the instance depends on a waiting earlier instance of the same owner, and in that case queues it to be examined after
   * that one. A node that catches up receives the decisions owner by owner, and a search from each of them would take quadratic time.
   *
   * Call this only once per instance, before anything waits for it, or two instances could wait for each other.
   */
  #isBehind(instance: number): boolean {
    const owner = ownerOf(instance, this.members);
    const { dependencies } = this.#waiting.get(instance) as Decision;
    const count = Math.min(dependencies[owner] as number, indexOf(instance, this.members));
    const before = instanceOf(owner, count - 1, this.members);
    if (count === 0 || !this.#waiting.has(before)) return false;
    const behind = this.#behind.get(before);
    if (behind === undefined) this.#behind.set(before, [instance]);
    else behind.push(instance);
    return true;
  }

  /**
   * Executes every instance in `all`. They must be decided, with no dependencies outside `all`.
   *
   * Each owner's instances are discovered in order, and dependencies are prefixes. The search therefore need not visit each dependency: the
   * first undiscovered instance and the first unexecuted instance of each owner are enough.
   */
  #executeAll(all: Prefixes, execute: Execute): void {
    const stack: number[] = [];
    const path: SearchFrame[] = [];
    const foundAt = new Map<number, number>();
    const unfound = this.executed.slice();
    const oldest = this.executed.slice();
    const enter = (owner: number): void => {
      const instance = instanceOf(owner, (unfound[owner] as number)++, this.members);
      const found = foundAt.size;
      foundAt.set(instance, found);
      stack.push(instance);
      path.push({ instance, dependencies: (this.#waiting.get(instance) as Decision).dependencies, found, lowest: found, owner: 0 });
    };
    for (let owner = 0; owner < this.members; owner++)
      while (this.#skip(unfound, owner) < (all[owner] as number)) {
        enter(owner);
        for (let step = path.at(-1); step !== undefined; step = path.at(-1)) {
          if (step.owner < this.members) {
            const end = step.dependencies[step.owner] as number;
            if (this.#skip(unfound, step.owner) < end) {
              enter(step.owner);
              continue;
            }
            const first = this.#skip(oldest, step.owner);
            if (first < end) step.lowest = Math.min(step.lowest, foundAt.get(instanceOf(step.owner, first, this.members)) as number);
            step.owner++;
            continue;
          }
          path.pop();
          const before = path.at(-1);
          if (before !== undefined) before.lowest = Math.min(before.lowest, step.lowest);
          if (step.lowest === step.found) this.#execute(stack.splice(stack.lastIndexOf(step.instance)), execute);
        }
      }
  }

  /** Advances the cursor `at` to the owner's next unexecuted instance, and returns its index. */
  #skip(at: number[], owner: number): number {
    while (this.#isExecuted(instanceOf(owner, at[owner] as number, this.members))) (at[owner] as number)++;
    return at[owner] as number;
  }

  #block(root: number, missing: number): void {
    let blocked = this.#blocked.get(missing);
    if (blocked === undefined) this.#blocked.set(missing, (blocked = []));
    const last = blocked.at(-1);
    // If the root is in a cycle with the last blocked instance, they will be executed together, so searching from one of them is enough.
    if (last !== undefined && this.#leads(last, root) && this.#leads(root, last)) this.#reaches.delete(root);
    else blocked.push(root);
  }

  #leads(from: number, to: number): boolean {
    const reach = this.#reaches.get(from);
    return reach !== undefined && isWithin(to, reach.all);
  }

  /**
   * Returns the first undecided instance reachable from `root`, or all reachable instances if every one is decided. Resumes the previous
   * search, or many mutually dependent commands would be traversed again after each decision.
   */
  #reach(root: number): number | Prefixes {
    const { dependencies } = this.#waiting.get(root) as Decision;
    let reach = this.#reaches.get(root);
    if (reach === undefined) {
      reach = { all: [...dependencies], lookedAt: this.executed.slice() };
      // Shortcut: a dependency that already blocks other instances is known to be undecided.
      for (const missing of this.#blocked.keys()) {
        if (!isWithin(missing, dependencies)) continue;
        this.#reaches.set(root, reach);
        return missing;
      }
    }
    for (let owner = 0; owner < this.members; owner++) {
      while ((reach.lookedAt[owner] as number) < (reach.all[owner] as number)) {
        const instance = instanceOf(owner, reach.lookedAt[owner] as number, this.members);
        const decision = this.#waiting.get(instance);
        if (decision === undefined && !this.#isExecuted(instance)) {
          this.#reaches.set(root, reach);
          return instance;
        }
        (reach.lookedAt[owner] as number)++;
        if (decision === undefined) continue;
        extend(reach.all, decision.dependencies);
        // The new dependencies may add instances of owners that were already scanned.
        if (reach.all.some((count, before) => before < owner && count > (reach.lookedAt[before] as number))) owner = 0;
      }
    }
    this.#reaches.delete(root);
    return reach.all;
  }

  #execute(circle: readonly number[], execute: Execute): void {
    for (const instance of [...circle].sort((a, b) => a - b)) {
      const { command } = this.#waiting.get(instance) as Decision;
      this.#waiting.delete(instance);
      this.#reaches.delete(instance);
      this.#beyond.add(instance);
      this.#count(ownerOf(instance, this.members));
      this.#freed.push(...(this.#behind.get(instance) ?? []));
      this.#behind.delete(instance);
      execute(instance, command, circle.length);
    }
  }

  #count(owner: number): void {
    for (;;) {
      const next = instanceOf(owner, this.executed[owner] as number, this.members);
      if (!this.#beyond.delete(next)) return;
      extendTo(this.executed, next);
    }
  }

  /** Number of executed instances. */
  get count(): number {
    return this.executed.reduce((all, count) => all + count, this.#beyond.size);
  }

  /** Human-readable names of the undecided instances that block others. */
  get missing(): readonly string[] {
    return [...this.#blocked.keys()].map((instance) => `${ownerOf(instance, this.members)}.${indexOf(instance, this.members)}`);
  }
}
