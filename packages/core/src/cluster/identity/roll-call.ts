/**
 * Collects answers that all held at one instant. A single round would not do: a node could answer that it is empty, and then fetch the data
 * of another node, which loses its disk before it answers. A data directory never becomes empty again, so two consecutive rounds with the
 * same directories prove that the answers of the second held between the two.
 */
export class RollCall {
  #previous = new Map<string, string>();
  #current = new Map<string, string>();

  /** The first `round` must be random, so that answers to an earlier run of this node do not count. */
  constructor(
    private readonly nodes: readonly string[],
    public round: number,
  ) {}

  get missing(): readonly string[] {
    return this.nodes.filter((node) => !this.#current.has(node));
  }

  get isComplete(): boolean {
    return this.nodes.every((node) => this.#current.has(node) && this.#current.get(node) === this.#previous.get(node));
  }

  /** Discards all answers. */
  restart(): void {
    this.#previous = new Map();
    this.#current = new Map();
    this.round++;
  }

  /** Records the id of a node's data directory, from its answer in this round. Returns true if that begins another round. */
  record(node: string, generation: string): boolean {
    this.#current.set(node, generation);
    if (this.missing.length > 0 || this.isComplete) return false;
    this.#previous = this.#current;
    this.#current = new Map();
    this.round++;
    return true;
  }
}
