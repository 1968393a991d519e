import type { Node } from '@synod/core';
import { peerPortsOf } from '../status/peer-ports.js';
import { parseAddresses } from '../view/admin-address.js';
import type { PeerAdminAddress } from './fetch-peer-status.js';

/**
 * Resolves with the admin addresses of the node's current peers: the `configured` one of each, or else the one that the peer publishes.
 * Omits a member that has neither.
 */
export const memberAddressesOf = async (node: Node, configured: readonly PeerAdminAddress[]): Promise<readonly PeerAdminAddress[]> => {
  const others = configured.filter(({ name }) => name !== node.id);
  // Until the node has read its data, it does not know the members.
  if (node.status().state !== 'running') return others;
  const members = node.members.list().flatMap(({ node: name }) => (name === node.id ? [] : name));
  const isConfigured = (member: string): boolean => others.some(({ name }) => name === member);
  const published = members.every(isConfigured) ? {} : await peerPortsOf(node, {});
  return [
    ...others.filter(({ name }) => members.includes(name)),
    ...Object.entries(published).flatMap(([name, [at]]) =>
      at === undefined || isConfigured(name) ? [] : parseAddresses(at, {}).map((address) => ({ ...address, name })),
    ),
  ];
};
