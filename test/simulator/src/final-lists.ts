import type { Applied, Observer, Restored } from '@synod/core/simulation';

/** The commands that each replica has executed, for replicas that may roll back. */
export class FinalLists implements Pick<Observer, 'booted' | 'applied' | 'restored'> {
  readonly #lists = new Map<string, string[]>();

  booted(node: string): void {
    this.#lists.delete(node);
  }

  applied({ node, op, position }: Applied): void {
    const list = this.#lists.getOrInsert(node, []);
    list.length = position;
    list.push(op);
  }

  restored({ node, ops }: Restored): void {
    this.#lists.set(node, [...ops]);
  }

  [Symbol.iterator](): Iterator<[node: string, list: readonly string[]]> {
    return this.#lists.entries();
  }
}
