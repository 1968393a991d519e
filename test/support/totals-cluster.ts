import { createNode, group, type ProtocolPart, type ReplicatedClient, type Topology } from '@synod/core';
import { always, calm, type NodeParts, quickDisk, simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { type Followed, follow } from './follow.js';
import { type Add, totals } from './totals.js';

/** ms that a message takes. */
export const ONE_WAY = 5;

export { type Add, totals };

/** What a cluster has besides. */
export interface Surroundings {
  /** As `WorldOptions.broker`. */
  readonly broker?: boolean;
  /** Changes the parts of a life of a node. */
  readonly changed?: (parts: NodeParts) => NodeParts;
}

/** Nodes in virtual time, of which messages take 5 ms, and disks no time. */
export class TotalsCluster {
  readonly world: World;
  readonly #group;

  constructor(
    protocol: ProtocolPart<ReplicatedClient<Add, number, string, number>>,
    placed: Topology,
    outside: readonly string[] = [],
    { broker = false, changed = (parts) => parts }: Surroundings = {},
  ) {
    this.#group = group('totals', protocol);
    this.world = new World({
      seed: 1,
      nodes: [...placed.nodes, ...outside],
      cluster: placed,
      broker,
      network: { ...calm, delay: always(ONE_WAY) },
      disk: { ...quickDisk, sync: always(0) },
      create: (parts) =>
        createNode(
          { self: parts.id, cluster: placed },
          simulated(changed(parts)),
          logStorage({ disk: parts.disk, segmentBytes: 65_536 }),
          this.#group,
        ),
    });
  }

  begun(): this {
    this.world.boot();
    this.world.runFor(2000);
    return this;
  }

  at(node: string) {
    const found = this.world.host(node).node;
    if (found === undefined) throw new Error(`${node} does not run`);
    return found.of(this.#group);
  }

  add(node: string, to: string, add = 1, deadline?: number): Followed<number> {
    return follow(this.at(node).submit$({ to, add }, deadline === undefined ? {} : { deadline }));
  }

  read(node: string, of: string): Followed<number> {
    return follow(this.at(node).query$(of));
  }

  run(ms: number): this {
    this.world.runFor(ms);
    return this;
  }
}
