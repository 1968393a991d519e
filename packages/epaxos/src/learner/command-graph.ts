import type { Command } from '../command.js';
import { emptyPrefixes, extend, extendTo, indexOf, instanceOf, isWithin, ownerOf, type Prefixes } from '../instance-numbering.js';

export interface Decision {
  readonly command: Command;
  readonly dependencies: Prefixes;
}

/**
 * The saved progress of a search through one instance's transitive dependencies. `all` holds the instances found so far, and `visited`
 * those already examined, which are all decided. Each is stored as a prefix length of every member's instances.
 */
interface ReachabilitySearch {
  readonly all: number[];
  readonly visited: number[];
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
  lowLink: number;
  owner: number;
}

/**
 * The dependency graph of commands that are decided but not executed. A command is executed once every instance reachable from it is
 * decided. Its dependencies go first. The commands of a cycle are executed in instance order, which is the same on every node. (Moraru,
 * Andersen and Kaminsky §4.3.2. Cycles are found with an iterative form of the algorithm in Tarjan, Depth-First Search and Linear Graph
 * Algorithms.)
 */
export class CommandGraph {
  /** For each member, by index: how many of the instances that it owns are executed, counted from its first one up to the first gap. */
  readonly executed: number[];
  /**
   * Instances that were executed while an earlier instance of the same member was not, and that `executed` therefore does not count yet.
   */
  readonly #outOfOrder = new Set<number>();
  readonly #waiting = new Map<number, Decision>();
  /** For each undecided instance, the instances that were found to be blocked on it. */
  readonly #blocked = new Map<number, number[]>();
  /**
   * For each instance that is blocked on an undecided dependency, the progress of the search through its dependencies, so that the search
   * can resume.
   */
  readonly #searches = new Map<number, ReachabilitySearch>();
  /**
   * For each decided but unexecuted instance, the later instances of the same member that depend on it. They are examined only once it is
   * executed, which avoids quadratic search time.
   */
  readonly #queuedAfter = new Map<number, number[]>();
  /**
   * Decided instances to examine next for execution, because the same member's earlier instance that held them back has now been executed.
   */
  #unblocked: number[] = [];

  constructor(private readonly members: number) {
    this.executed = emptyPrefixes(members);
  }

  /** The instances that were executed ahead of an earlier instance of the same member, sorted for inclusion in a snapshot. */
  get beyond(): readonly number[] {
    return [...this.#outOfOrder].sort((a, b) => a - b);
  }

  /** Number of decided instances that cannot be executed yet, because they are waiting for their dependencies. */
  get waiting(): number {
    return this.#waiting.size;
  }

  /** Marks exactly the instances in a snapshot as executed. Pending decisions that the snapshot lacks are kept, for `resume` to execute. */
  restore(executed: Prefixes, beyond: Iterable<number>): void {
    executed.forEach((count, owner) => {
      this.executed[owner] = count;
    });
    this.#outOfOrder.clear();
    for (const instance of beyond) this.#outOfOrder.add(instance);
    for (const instance of this.#waiting.keys()) if (this.#isExecuted(instance)) this.#waiting.delete(instance);
    this.#blocked.clear();
    this.#searches.clear();
    this.#queuedAfter.clear();
  }

  /** Yields the executed instances that lie outside `prefixes`, a set given as the number of leading instances of each member. */
  *executedBeyond(prefixes: Prefixes): Iterable<number> {
    for (let owner = 0; owner < this.members; owner++)
      for (let index = prefixes[owner] as number; index < (this.executed[owner] as number); index++)
        yield instanceOf(owner, index, this.members);
    yield* this.#outOfOrder;
  }

  /** Resumes execution after `restore`, with `decisions` as additional decided instances. */
  resume(execute: Execute, decisions: Iterable<readonly [instance: number, decision: Decision]> = []): void {
    for (const [instance, decision] of decisions) if (!this.#isExecuted(instance)) this.#waiting.set(instance, decision);
    for (const instance of [...this.#waiting.keys()]) this.#tryExecute(instance, execute);
  }

  /** Adds a decision, and calls `execute` for each command that becomes executable. */
  addDecision(instance: number, decision: Decision, execute: Execute): void {
    if (this.#isExecuted(instance) || this.#waiting.has(instance)) return;
    this.#waiting.set(instance, decision);
    const roots = this.#blocked.get(instance) ?? [];
    this.#blocked.delete(instance);
    this.#visitAll(roots, execute);
    this.#tryExecute(instance, execute);
  }

  #isExecuted(instance: number): boolean {
    return isWithin(instance, this.executed) || this.#outOfOrder.has(instance);
  }

  #tryExecute(instance: number, execute: Execute): void {
    if (!this.#isExecuted(instance) && !this.#queueAfterPredecessor(instance)) this.#visitAll([instance], execute);
  }

  #visitAll(roots: readonly number[], execute: Execute): void {
    for (let next = roots; next.length > 0;) {
      for (const root of next) this.#visit(root, execute);
      next = this.#unblocked;
      this.#unblocked = [];
    }
  }

  #visit(root: number, execute: Execute): void {
    if (this.#isExecuted(root)) return;
    const reached = this.#searchReachable(root);
    if (typeof reached === 'number') return this.#blockOnMissing(root, reached);
    this.#executeAll(reached, execute);
    // The instance `root` ran along with its dependencies only if it is in a cycle with them. Otherwise execute it now, after them.
    if (!this.#isExecuted(root)) this.#execute([root], execute);
  }

  /**
   * Returns true if the instance depends on a waiting earlier instance of the same owner, and in that case queues it to be examined after
   * that one. A node that catches up receives the decisions owner by owner, and a search from each of them would take quadratic time.
   *
   * Call this only once per instance, before anything waits for it, or two instances could wait for each other.
   */
  #queueAfterPredecessor(instance: number): boolean {
    const owner = ownerOf(instance, this.members);
    const { dependencies } = this.#waiting.get(instance) as Decision;
    const count = Math.min(dependencies[owner] as number, indexOf(instance, this.members));
    const before = instanceOf(owner, count - 1, this.members);
    if (count === 0 || !this.#waiting.has(before)) return false;
    const queued = this.#queuedAfter.get(before);
    if (queued === undefined) this.#queuedAfter.set(before, [instance]);
    else queued.push(instance);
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
    const discoveryIndexes = new Map<number, number>();
    const undiscovered = this.executed.slice();
    const oldest = this.executed.slice();
    const enter = (owner: number): void => {
      const instance = instanceOf(owner, (undiscovered[owner] as number)++, this.members);
      const found = discoveryIndexes.size;
      discoveryIndexes.set(instance, found);
      stack.push(instance);
      path.push({ instance, dependencies: (this.#waiting.get(instance) as Decision).dependencies, found, lowLink: found, owner: 0 });
    };
    for (let owner = 0; owner < this.members; owner++)
      while (this.#skipExecuted(undiscovered, owner) < (all[owner] as number)) {
        enter(owner);
        for (let step = path.at(-1); step !== undefined; step = path.at(-1)) {
          if (step.owner < this.members) {
            const end = step.dependencies[step.owner] as number;
            if (this.#skipExecuted(undiscovered, step.owner) < end) {
              enter(step.owner);
              continue;
            }
            const first = this.#skipExecuted(oldest, step.owner);
            if (first < end)
              step.lowLink = Math.min(step.lowLink, discoveryIndexes.get(instanceOf(step.owner, first, this.members)) as number);
            step.owner++;
            continue;
          }
          path.pop();
          const before = path.at(-1);
          if (before !== undefined) before.lowLink = Math.min(before.lowLink, step.lowLink);
          if (step.lowLink === step.found) this.#execute(stack.splice(stack.lastIndexOf(step.instance)), execute);
        }
      }
  }

  /** Advances the cursor `at[owner]` past that member's executed instances, and returns the index of its next unexecuted one. */
  #skipExecuted(at: number[], owner: number): number {
    while (this.#isExecuted(instanceOf(owner, at[owner] as number, this.members))) (at[owner] as number)++;
    return at[owner] as number;
  }

  #blockOnMissing(root: number, missing: number): void {
    const blocked = this.#blocked.getOrInsert(missing, []);
    const last = blocked.at(-1);
    // If the root is in a cycle with the last blocked instance, they will be executed together, so searching from one of them is enough.
    if (last !== undefined && this.#isKnownToReach(last, root) && this.#isKnownToReach(root, last)) this.#searches.delete(root);
    else blocked.push(root);
  }

  #isKnownToReach(from: number, to: number): boolean {
    const search = this.#searches.get(from);
    return search !== undefined && isWithin(to, search.all);
  }

  /**
   * Searches the transitive dependencies of `root`. Returns the first undecided instance found, or all of them if every one is decided.
   * Resumes the previous search, so that many mutually dependent commands are not traversed again after each decision.
   */
  #searchReachable(root: number): number | Prefixes {
    const { dependencies } = this.#waiting.get(root) as Decision;
    let search = this.#searches.get(root);
    if (search === undefined) {
      search = { all: [...dependencies], visited: this.executed.slice() };
      // Shortcut: a dependency that already blocks other instances is known to be undecided.
      for (const missing of this.#blocked.keys()) {
        if (!isWithin(missing, dependencies)) continue;
        this.#searches.set(root, search);
        return missing;
      }
    }
    for (let owner = 0; owner < this.members; owner++) {
      while ((search.visited[owner] as number) < (search.all[owner] as number)) {
        const instance = instanceOf(owner, search.visited[owner] as number, this.members);
        const decision = this.#waiting.get(instance);
        if (decision === undefined && !this.#isExecuted(instance)) {
          this.#searches.set(root, search);
          return instance;
        }
        (search.visited[owner] as number)++;
        if (decision === undefined) continue;
        extend(search.all, decision.dependencies);
        // The search visits dependencies member by member. Restart at the first member if this decision added some to a member already
        // visited.
        if (search.all.some((count, before) => before < owner && count > (search.visited[before] as number))) owner = 0;
      }
    }
    this.#searches.delete(root);
    return search.all;
  }

  #execute(cycle: readonly number[], execute: Execute): void {
    for (const instance of [...cycle].sort((a, b) => a - b)) {
      const { command } = this.#waiting.get(instance) as Decision;
      this.#waiting.delete(instance);
      this.#searches.delete(instance);
      this.#outOfOrder.add(instance);
      this.#advanceExecuted(ownerOf(instance, this.members));
      this.#unblocked.push(...(this.#queuedAfter.get(instance) ?? []));
      this.#queuedAfter.delete(instance);
      execute(instance, command, cycle.length);
    }
  }

  #advanceExecuted(owner: number): void {
    for (;;) {
      const next = instanceOf(owner, this.executed[owner] as number, this.members);
      if (!this.#outOfOrder.delete(next)) return;
      extendTo(this.executed, next);
    }
  }

  get count(): number {
    return this.executed.reduce((all, count) => all + count, this.#outOfOrder.size);
  }
}
