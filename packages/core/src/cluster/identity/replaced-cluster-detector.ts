import { SynodError } from '../../errors.js';

/** Detects on a client that its cluster was recreated or restored. Its sessions, positions and locks are then invalid, so it must restart. */
export class ReplacedClusterDetector {
  /** The voters whose last frame came from another cluster, with that cluster's id. */
  readonly #foreignIds = new Map<string, string>();

  constructor(private readonly voters: () => readonly string[]) {}

  recordSameCluster(node: string): void {
    if (this.#foreignIds.size > 0) this.#foreignIds.delete(node);
  }

  /** Returns the client's failure once a majority of the voters has that id. A minority may only have wrong addresses or disks. */
  recordOtherCluster(node: string, id: string): SynodError | undefined {
    const voters = this.voters();
    if (voters.includes(node)) this.#foreignIds.set(node, id);
    const replaced = voters.filter((voter) => this.#foreignIds.get(voter) === id);
    if (2 * replaced.length <= voters.length) return undefined;
    return new SynodError(
      'OTHER_CLUSTER',
      `this client's cluster was recreated or restored: the cluster id of ${replaced.join(', ')} is now ${id}. Restart the client, because its sessions, positions and locks belong to the previous cluster`,
    );
  }
}
