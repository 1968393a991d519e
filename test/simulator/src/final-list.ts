import type { Applied, Invariant, Observer, Operation, Report, Restored } from '@synod/core/simulation';
import { FinalLists } from './final-lists.js';

/**
 * Linearizable (Herlihy and Wing, 1990), for a list whose replicas may roll back commands. The order comes from the results that clients
 * received, and from the final state of the replicas. The append at index p has rank 2p + 1, and a read of length n has rank 2n. An
 * operation must not rank below one that was answered before it was invoked. Each command is in the list at most once, and a refused
 * command never.
 */
export const linearizableAtLast: Invariant = { name: 'Linearizable', watch: (report) => new FinalListLinearizable(report) };

class FinalListLinearizable implements Observer {
  #reached = -1;
  #by = '';
  /** For each operation, the highest rank that had been answered when it was invoked. */
  readonly #floors = new Map<string, { readonly standing: number; readonly by: string }>();
  readonly #answered: Operation[] = [];
  /** For each index, the operation that returned it. */
  readonly #operationByIndex = new Map<number, string>();
  readonly #lists = new FinalLists();

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#lists.booted(node);
  }

  applied(event: Applied): void {
    this.#lists.applied(event);
  }

  restored(event: Restored): void {
    this.#lists.restored(event);
  }

  invoked({ id, op, arg }: Operation): void {
    this.#floors.set(op === 'append' ? (arg as string) : id, { standing: this.#reached, by: this.#by });
  }

  answered(operation: Operation): void {
    const { id, op, arg, outcome, result } = operation;
    if (op === 'append') this.#answered.push(operation);
    if (outcome !== 'done' || (op !== 'append' && op !== 'length')) return;
    const place = result as number;
    const standing = op === 'append' ? 2 * place + 1 : 2 * place;
    this.#compare(op === 'append' ? (arg as string) : id, standing);
    if (op === 'append') {
      const other = this.#operationByIndex.get(place);
      if (other !== undefined) this.report(`${arg} and ${other} both returned index ${place}`);
      this.#operationByIndex.set(place, arg as string);
    }
    if (standing > this.#reached) {
      this.#reached = standing;
      this.#by = id;
    }
  }

  converged(): void {
    for (const [node, list] of this.#lists) {
      const places = new Map(list.map((op, place) => [op, place]));
      if (places.size < list.length) this.report(`${node} has executed a command twice`);
      for (const [op, place] of places) this.#compare(op, 2 * place + 1);
      for (const { arg, outcome, result } of this.#answered) {
        const place = places.get(arg as string);
        if (outcome === 'refused' && place !== undefined) this.report(`${arg} was refused, and yet is in the list of ${node}`);
        if (outcome === 'done' && place !== result)
          this.report(`${arg} returned index ${result}, but is at ${place} in the list of ${node}`);
      }
    }
  }

  #compare(id: string, standing: number): void {
    const floor = this.#floors.get(id);
    if (floor !== undefined && standing < floor.standing)
      this.report(`${id} came after ${floor.by} was answered, but stands before it (at ${standing}, not above ${floor.standing})`);
  }
}
