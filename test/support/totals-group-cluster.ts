import { group, type Part, type ProtocolPart, type ReplicatedClient, type Topology } from '@synod/core';
import { always, calm, quickDisk } from '@synod/core/simulation';
import { type Followed, follow } from './follow.js';
import type { Add } from './totals.js';
import { VirtualCluster } from './virtual-cluster.js';

export const ONE_WAY_MS = 5;

interface Options {
  readonly broker?: boolean;
  /** More parts for a node, which replace those of the cluster. */
  readonly parts?: (id: string) => readonly Part[];
}

/** A `VirtualCluster` with one group of `totals`. A message takes `ONE_WAY_MS`, and a sync takes no time. */
export class TotalsCluster extends VirtualCluster {
  readonly #group;

  constructor(
    protocol: ProtocolPart<ReplicatedClient<Add, number, string, number>>,
    topology: Topology,
    { broker = false, parts }: Options = {},
  ) {
    const totals = group('totals', protocol);
    super({
      topology,
      broker,
      parts: (id) => [totals, ...(parts?.(id) ?? [])],
      network: { ...calm, delay: always(ONE_WAY_MS) },
      disk: { ...quickDisk, sync: always(0) },
    });
    this.#group = totals;
  }

  client(id: string) {
    return this.node(id).of(this.#group);
  }

  status(id: string) {
    return this.node(id).status().groups.totals;
  }

  add(id: string, to: string, add = 1, deadline?: number): Followed<number> {
    return follow(this.client(id).submit$({ to, add }, deadline === undefined ? {} : { deadline }));
  }

  read(id: string, key: string): Followed<number> {
    return follow(this.client(id).query$(key));
  }
}
