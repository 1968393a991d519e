import type { Applied, Invariant, Observer, Report, Restored } from '../../consensus/simulation-observer-types.js';

/**
 * PrefixExec (van Renesse and Altinbuken, Paxos Made Moderately Complex, §2: replicas execute slots in order): the commands that a replica
 * has executed are a prefix of one common history, and replicas that have executed the same prefix hold equal states.
 */
export const prefixExec: Invariant = { name: 'PrefixExec', watch: (report) => new PrefixExec(report) };

class PrefixExec implements Observer {
  /** The state digest after each command, as first reported by any replica. */
  readonly #digests: number[] = [];
  readonly #replicas = new Map<string, { done: number; slot: number }>();

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#replicas.set(node, { done: 0, slot: -1 });
  }

  restored({ node, ops, digest }: Restored): void {
    const replica = this.#replica(node);
    // If the state was restored to an earlier point, as after a throw or a rollback, allow the replica to execute earlier slots again.
    if (ops.length < replica.done) replica.slot = -1;
    replica.done = ops.length;
    if (ops.length > this.#digests.length)
      this.report(`${node} restored ${ops.length} commands, but no replica has executed more than ${this.#digests.length}`);
    else if (ops.length > 0) this.#compare(node, ops.length, digest);
  }

  applied({ node, slot, position, op, digest }: Applied): void {
    const replica = this.#replica(node);
    if (position !== replica.done) this.report(`${node} executed ${op} as its command ${position}, after ${replica.done} commands`);
    if (slot < replica.slot) this.report(`${node} executed slot ${slot} after slot ${replica.slot}`);
    replica.slot = slot;
    replica.done = position + 1;
    if (position === this.#digests.length) this.#digests.push(digest);
    else this.#compare(node, replica.done, digest);
  }

  #compare(node: string, done: number, digest: number): void {
    if (this.#digests[done - 1] !== digest)
      this.report(`after ${done} commands the state of ${node} is not that of the replica that first executed them`);
  }

  #replica(node: string): { done: number; slot: number } {
    return this.#replicas.getOrInsertComputed(node, () => ({ done: 0, slot: -1 }));
  }
}
