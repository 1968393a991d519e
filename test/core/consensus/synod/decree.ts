import { group, type ProtocolPart, type Quorums, quorums, type SynodClient, type SynodSettings, synod, type Topology } from '@synod/core';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

/** Starts a cluster with one single-decree group, and returns it with accessors for that group. */
export const startDecree = (
  topology?: Topology,
  settings: SynodSettings<string> = {},
  rule?: Quorums,
  protocol: ProtocolPart<SynodClient<string>> = synod(settings),
) => {
  const decree = group('decree', protocol, ...(rule === undefined ? [] : [quorums(rule)]));
  const cluster = new VirtualCluster({ ...(topology && { topology }), parts: [decree] }).startAll();
  return Object.assign(cluster, {
    client: (id: string) => cluster.node(id).of(decree),
    status: (id: string) => cluster.node(id).status().groups.decree,
  });
};
