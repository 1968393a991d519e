import type { TraceEvent } from '@synod/core/consensus';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import type { EPaxosEvent } from '../events.js';

type Execute = Extract<EPaxosEvent, { readonly event: 'execute' }>;

/**
 * ExecSame: interfering commands are executed in the same order on every node. The first node to execute them defines that order. A node
 * that restarts or installs a snapshot may resume anywhere in it, but skips nothing from there on.
 */
export const execSame: Invariant = { name: 'ExecSame', watch: (report) => new SameExecutionOrder(report) };

class SameExecutionOrder implements Observer {
  readonly traces = ['execute', 'install'];
  /**
   * The reference order of execution: for each key class (a hash bucket of keys), the position at which each instance was first executed on
   * any node.
   */
  readonly #orders = new Map<number, Map<number, number>>();
  /**
   * How far each node has advanced in the reference order: the position of its last executed instance, by node and key class (a hash bucket
   * of keys).
   */
  readonly #lastPositions = new Map<string, Map<number, number>>();

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#lastPositions.set(node, new Map());
  }

  traced(node: string, event: TraceEvent): void {
    if (event.event === 'install') return this.booted(node);
    const { instance, command } = event as Execute;
    if (command.type !== 'command') return;
    const lastPositions = this.#lastPositions.getOrInsertComputed(node, () => new Map<number, number>());
    for (const keyClass of command.classes) {
      const order = this.#orders.getOrInsertComputed(keyClass, () => new Map());
      const position = order.getOrInsertComputed(instance, () => order.size);
      const last = lastPositions.get(keyClass);
      if (last !== undefined && position !== last + 1)
        this.report(`${node} executes instance ${instance}, number ${position} of its class, after number ${last}`);
      lastPositions.set(keyClass, position);
    }
  }
}
