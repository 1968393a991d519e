/**
 * Tracks whether other members confirm this node's cluster id. If a node was given a disk from another cluster, only its peers can detect
 * that. So until one member confirms the id, a single member with a different id is reason enough to refuse calls.
 */
export class ClusterIdCheck {
  #isAgreed = false;
  /** A description of the id mismatch, for each member that has one. */
  readonly #strangers = new Map<string, string>();
  readonly #waiting: (() => void)[] = [];

  /** `isMember` returns true if another node is a member, as far as this node knows. */
  constructor(private readonly isMember: (node: string) => boolean) {}

  /** A description of the first id mismatch, unless some member has confirmed this node's id. */
  get doubt(): string | undefined {
    const [first] = this.#strangers.values();
    return this.#isAgreed ? undefined : first;
  }

  agrees(node: string): void {
    if (this.#isAgreed || !this.isMember(node)) return;
    this.#isAgreed = true;
    this.#tell();
  }

  isStranger(node: string, detail: string): void {
    if (this.#isAgreed || !this.isMember(node)) return;
    this.#strangers.set(node, detail);
    this.#tell();
  }

  /** Calls `done` once a member has confirmed or contradicted the id; immediately if one already has. */
  met(done: () => void): void {
    if (this.#isAgreed || this.#strangers.size > 0) done();
    else this.#waiting.push(done);
  }

  #tell(): void {
    for (const done of this.#waiting.splice(0)) done();
  }
}
