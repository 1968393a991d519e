import type { Applied, Invariant, Observer, Operation, Report, Restored } from '../../consensus/simulation-observer-types.js';

/**
 * ExactlyOnce (Ongaro, Consensus: Bridging Theory and Practice, §6.3): a client's command changes the state at most once, however often it
 * was sent. An acknowledged command did so exactly once, at the reported position, and a refused command never did.
 */
export const exactlyOnce: Invariant = { name: 'ExactlyOnce', watch: (report) => new ExactlyOnce(report) };

class ExactlyOnce implements Observer {
  /** For each replica, the position of each command in its state. */
  readonly #states = new Map<string, Map<string, number>>();
  /** The position at which each command was first seen executed. */
  readonly #positions = new Map<string, number>();
  readonly #answered: Operation[] = [];

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#states.delete(node);
  }

  restored({ node, ops }: Restored): void {
    const state = new Map<string, number>();
    this.#states.set(node, state);
    for (const [position, op] of ops.entries()) this.#add(node, state, op, position);
  }

  applied({ node, op, position }: Applied): void {
    const state = this.#states.getOrInsertComputed(node, () => new Map());
    this.#add(node, state, op, position);
  }

  answered(operation: Operation): void {
    if (operation.op !== 'append') return;
    this.#answered.push(operation);
    if (operation.outcome === 'done') this.#check(operation);
  }

  converged(withoutReplica: readonly string[] = []): void {
    for (const node of withoutReplica) this.#states.delete(node);
    for (const operation of this.#answered) {
      const op = operation.arg as string;
      if (operation.outcome === 'refused' && this.#positions.has(op))
        this.report(`${op} was refused (${operation.reason}), and yet executed as command ${this.#positions.get(op)}`);
      if (operation.outcome !== 'done') continue;
      for (const [node, state] of this.#states)
        if (!state.has(op)) this.report(`${op} was acknowledged, but is not in the final state of ${node}`);
    }
  }

  #add(node: string, state: Map<string, number>, op: string, position: number): void {
    const before = state.get(op);
    if (before !== undefined) this.report(`${node} executed ${op} twice: as command ${before} and as command ${position}`);
    state.set(op, position);
    this.#positions.getOrInsert(op, position);
  }

  #check({ arg, result }: Operation): void {
    const op = arg as string;
    const position = this.#positions.get(op);
    if (position === undefined) this.report(`${op} was acknowledged before any replica had executed it`);
    else if (position !== result) this.report(`${op} was acknowledged as command ${result}, but executed as command ${position}`);
  }
}
