/**
 * Tracks whether other members confirm this node's cluster id. If a node was given a disk from another cluster, only its peers can detect
 * that. So until one member confirms the id, a single member with a different id is reason enough to refuse calls.
 */
export class ClusterIdCheck {
  #isConfirmed = false;
  /** A description of the id mismatch, for each member that has one. */
  readonly #mismatches = new Map<string, string>();
  readonly #waiting: (() => void)[] = [];

  constructor(private readonly isMember: (node: string) => boolean) {}

  /** Describes the first member found to have a different cluster id, unless any member has confirmed this one. */
  get mismatch(): string | undefined {
    const [first] = this.#mismatches.values();
    return this.#isConfirmed ? undefined : first;
  }

  confirm(node: string): void {
    if (this.#isConfirmed || !this.isMember(node)) return;
    this.#isConfirmed = true;
    this.#notifyWaiting();
  }

  recordMismatch(node: string, detail: string): void {
    if (this.#isConfirmed || !this.isMember(node)) return;
    this.#mismatches.set(node, detail);
    this.#notifyWaiting();
  }

  /** Calls `done` once a member has confirmed or contradicted the id; immediately if one already has. */
  onFirstContact(done: () => void): void {
    if (this.#isConfirmed || this.#mismatches.size > 0) done();
    else this.#waiting.push(done);
  }

  #notifyWaiting(): void {
    for (const done of this.#waiting.splice(0)) done();
  }
}
