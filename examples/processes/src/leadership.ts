import type { NodeWords } from './serve.ts';

/** Tracks the leader from the nodes' election reports. The highest ballot wins, regardless of the order of arrival. */
export class Leadership {
  #round = 0;
  #leader: string | undefined;
  readonly #waiting = new Set<() => void>();

  hear(node: string, word: NodeWords): void {
    if (word.is !== 'leading' || word.round < this.#round || (word.round === this.#round && node < (this.#leader ?? ''))) return;
    this.#round = word.round;
    this.#leader = node;
    for (const look of [...this.#waiting]) look();
  }

  /** Resolves once a node other than these leads. */
  otherThan(...dead: readonly string[]): Promise<string> {
    return new Promise((resolve) => {
      const look = (): void => {
        if (this.#leader === undefined || dead.includes(this.#leader)) return;
        this.#waiting.delete(look);
        resolve(this.#leader);
      };
      this.#waiting.add(look);
      look();
    });
  }
}
