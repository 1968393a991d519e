import type { RestoreOptions } from '@synod/core';
import type { Deployment } from './node-settings.js';
import { endpointOf } from './settings/placement.js';

/** The nodes that the groups restart on, and the old cluster's latest members. */
export type RestoredMembers = Parameters<NonNullable<RestoreOptions['checkMembers']>>[0];

/** Why SYNOD_PEERS does not suit the groups of a restore. */
export interface PeersProblem {
  readonly lines: readonly string[];
  /** True if this node can hold every group, so that SYNOD_PEERS may also be corrected after the restore. */
  readonly isRestorable: boolean;
}

/** Only a voter with a replica can hold restored data. A node that SYNOD_PEERS lacks would get all roles there. */
export const canHoldRestore = ({ topology }: Deployment, node: string): boolean =>
  !topology.nodes.includes(node) || (topology.plays(node, 'acceptor') && topology.plays(node, 'learner'));

/** Checks that SYNOD_PEERS lists the initial members of all groups, and that this node is one of them in each. */
export const peersProblemOf = (deployment: Deployment, members: RestoredMembers): PeersProblem | undefined => {
  const { settings, topology } = deployment;
  const { self } = settings;
  const groups = [...members.initialMembers];
  const required = [...new Set(groups.flatMap(([, nodes]) => nodes))];
  const missing = required.filter((node) => !topology.nodes.includes(node));
  const suitsAllGroups = (node: string): boolean => canHoldRestore(deployment, node) && groups.every(([, nodes]) => nodes.includes(node));
  const isRestorable = topology.nodes.includes(self) && suitsAllGroups(self);
  if (isRestorable && missing.length === 0) return undefined;

  const lacking = [...new Set([...missing, ...(topology.nodes.includes(self) || !suitsAllGroups(self) ? [] : [self])])];
  const problem = [
    lacking.length > 0 ? `SYNOD_PEERS: lacks ${lacking.join(', ')}` : `SYNOD_NODE: node ${self} is not an initial member of every group`,
    ...groups.map(([group, nodes]) => `Group ${group} restarts on its initial members ${nodes.join(', ')}`),
  ].join('. ');
  const first = [self, ...topology.nodes, ...required].find(suitsAllGroups);
  if (first === undefined) {
    const advice = 'No node votes and keeps a replica in all of them, so call restoreNode with "otherNodes" (docs/backup.md)';
    return { lines: [problem, advice], isRestorable };
  }
  const lines = [
    problem,
    ...(topology.nodes.includes(self) ? [] : ['If another node restores the cluster, unset SYNOD_RESTORE here. Otherwise:']),
    `Give all nodes of the new cluster this value${first === self ? '' : `, and run the restore with SYNOD_NODE=${first}`}. Any machine may take any name, so correct the addresses where needed:`,
    `SYNOD_PEERS=${peersValue(deployment, nodesFor(deployment, [first, ...required], members), members)}`,
  ];
  return { lines, isRestorable };
};

/** Adds the latest members to the required nodes, or else those that SYNOD_ROLES names, and then others up to the configured size. */
const nodesFor = (
  { topology, placement }: Deployment,
  required: readonly string[],
  { addresses, corrected }: RestoredMembers,
): string[] => {
  if (corrected !== undefined) return [...new Set([...required, ...corrected])];
  const nodes = new Set([...required, ...topology.nodes.filter((node) => !topology.roles(node).includes('*'))]);
  // On a node that was added, SYNOD_PEERS still lists the first machines, which may be long gone.
  for (const node of [...(placement.isJoining ? addresses.keys() : []), ...topology.nodes])
    if (nodes.size < topology.nodes.length) nodes.add(node);
  return [...nodes];
};

/** Gives each node its own address if that is known and free, and otherwise that of a machine that no other node takes. */
const peersValue = ({ settings, placement, contacts }: Deployment, nodes: readonly string[], members: RestoredMembers): string => {
  if (placement.address === settings.self) return nodes.join();
  const known = [
    [settings.self, placement.address] as const,
    ...placement.peers.map(({ id, address }) => [id, address] as const),
    ...[...contacts.namesByAddress].map(([address, node]) => [node, address] as const),
    // A transport with a broker stores a node's name as its address.
    ...[...members.addresses].flatMap(([node, address]) => (address === node ? [] : [[node, endpointOf(address)] as const])),
  ];
  const chosen = new Map<string, string>();
  const isFree = (address: string): boolean => ![...chosen.values()].includes(address);
  for (const [node, address] of known) if (nodes.includes(node) && !chosen.has(node) && isFree(address)) chosen.set(node, address);
  const spare = [...known.filter(([node]) => members.addresses.has(node)), ...known].map(([, address]) => address);
  for (const node of nodes) if (!chosen.has(node)) chosen.set(node, spare.find(isFree) ?? 'HOST:PORT');
  return nodes.map((node) => `${node}=${chosen.get(node)?.replace(/^tcp:\/\//, '')}`).join();
};
