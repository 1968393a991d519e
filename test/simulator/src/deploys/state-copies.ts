import type { Execution } from './program.js';
import type { ShownStates } from './shown-states.js';

class Machine {
  /** The executions that its process has computed or received. */
  readonly memory = new Set<Execution>();
  /** The executions that survive a kill. */
  readonly disk = new Set<Execution>();
  /** The executions that it may ever have sent to another node in a snapshot. */
  readonly known = new Set<Execution>();
  /** The next slot when it last began a snapshot. */
  snapshotNext = 0;

  learn(executions: Iterable<Execution>): void {
    for (const execution of executions) for (const set of [this.memory, this.known]) set.add(execution);
  }
}

/**
 * Tracks which machines may hold the outcome of each execution, without asking the nodes. It errs on the side of a copy: only an injected
 * fault destroys one. What a node discards, overwrites or takes along when it stops still counts, so no such bug can pass as a loss.
 */
export class StateCopies {
  readonly #machines = new Map<string, Machine>();
  /** The execution that wrote each entry. */
  readonly #writers = new Map<string, Execution>();

  #on(node: string): Machine {
    return this.#machines.getOrInsertComputed(node, () => new Machine());
  }

  onExecuted(node: string, execution: Execution): void {
    this.#on(node).learn([execution]);
    if (execution.after !== execution.before) this.#writers.set(execution.after, execution);
  }

  onSnapshotReceived(node: string, donor: string): void {
    this.#on(node).learn(this.#on(donor).known);
  }

  onSnapshotBegun(node: string, next: number): void {
    this.#on(node).snapshotNext = next;
    this.keep(node);
  }

  /** Call when a snapshot is written or loaded. One that had to wait for the storage may cover later slots than it began with. */
  onSnapshotDurable(node: string, next: number): void {
    const { disk, known, snapshotNext } = this.#on(node);
    if (next > snapshotNext) for (const execution of known) disk.add(execution);
  }

  /** Call when a node ends by itself or gracefully. */
  keep(node: string): void {
    const { memory, disk } = this.#on(node);
    for (const execution of memory) disk.add(execution);
  }

  onKilled(node: string): void {
    this.#on(node).memory.clear();
  }

  onWiped(node: string): void {
    this.onKilled(node);
    this.#on(node).disk.clear();
  }

  /** Returns the executions that wrote the journal which ends with the entry `last`, newest first. */
  writersOf(last: string): readonly Execution[] {
    const writers: Execution[] = [];
    for (let writer = this.#writers.get(last); writer !== undefined; writer = this.#writers.get(writer.before)) writers.push(writer);
    return writers;
  }

  /** Returns true if a shown outcome has no copy left, and the machines that have executed its call on the same state got another. */
  isLost(shown: ShownStates): boolean {
    const writers = this.writersOf(shown.last);
    const entries = new Map(writers.map(({ id, after }) => [id, after]));
    const earlierStates = new Set(writers.map(({ before }) => before));
    const isShown = ({ id, before }: Execution): boolean => earlierStates.has(before) || (before === shown.last && shown.isAbsent(id));
    const isSame = ({ id, before, after }: Execution): boolean => after === (entries.get(id) ?? before);
    const held = [...this.#machines.values()].flatMap(({ memory, disk }) => [...memory, ...disk]).filter(isShown);
    const keyOf = ({ id, before }: Execution): string => `${id} ${before}`;
    const kept = new Set(held.filter(isSame).map(keyOf));
    // An outvoted replica executes later calls on a state that the others have left. Nobody was shown those outcomes.
    const computed = new Set([...this.#machines.values()].flatMap(({ known }) => [...known].filter(isSame).map(keyOf)));
    return held.map(keyOf).some((key) => computed.has(key) && !kept.has(key));
  }
}
