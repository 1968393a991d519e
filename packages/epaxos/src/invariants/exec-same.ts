import type { TraceEvent } from '@synod/core/consensus';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import type { EPaxosEvent } from '../events.js';

type Execute = Extract<EPaxosEvent, { readonly event: 'execute' }>;

/**
 * ExecSame: interfering commands are executed in the same order on every node. The first node to execute them defines that order. A node
 * that restarts or installs a snapshot may resume anywhere in it, but skips nothing from there on.
 */
export const execSame: Invariant = { name: 'ExecSame', watch: (report) => new ExecSame(report) };

class ExecSame implements Observer {
  readonly traces = ['execute', 'install'];
  /** For each key class, the position of each instance in the order of first execution. */
  readonly #orders = new Map<number, Map<number, number>>();
  /** The position of the last executed instance, by node and key class. */
  readonly #reached = new Map<string, Map<number, number>>();

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#reached.set(node, new Map());
  }

  traced(node: string, event: TraceEvent): void {
    if (event.event === 'install') return this.booted(node);
    const { instance, command } = event as Execute;
    if (command.type !== 'command') return;
    const reached = this.#reached.get(node) ?? new Map<number, number>();
    this.#reached.set(node, reached);
    for (const one of command.classes) {
      let order = this.#orders.get(one);
      if (order === undefined) this.#orders.set(one, (order = new Map()));
      const place = order.get(instance) ?? order.size;
      order.set(instance, place);
      const last = reached.get(one);
      if (last !== undefined && place !== last + 1)
        this.report(`${node} executes instance ${instance}, number ${place} of its class, after number ${last}`);
      reached.set(one, place);
    }
  }
}
