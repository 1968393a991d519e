/**
 * Detects peers that run a release before 0.13, with which this one does not work. Those releases send no version, so they are
 * recognized by what they omit:
 *
 * - A member up to 0.13 sends heartbeats without a log format. It is asked about a group, and only 0.13 replies with its settings.
 * - A client up to 0.12 gossips an empty list of groups. It either polls for its groups nevertheless, or is asked like a member.
 * - A node up to 0.4 gossips no list of groups.
 */
import type { Logger } from '../../actor/logger.js';
import type { PeerTable } from './peer-table.js';

/** A peer is asked once per health check, until it replies about a group that it has. */
const MAX_RELEASE_PROBES = 10;

export const UPGRADE_ADVICE =
  'Upgrade a running cluster and its clients to 0.13 first, or stop all nodes and clients and upgrade them together (docs/upgrade.md)';

/** Call when a member has started, with the `format` of its heartbeat. */
export const recordPeerStart = (peers: PeerTable, node: string, format: number | undefined): void => {
  if (format === undefined) Object.assign(peers.edit(node), { pollsForGroups: false, releaseProbesLeft: MAX_RELEASE_PROBES });
  else recordSupportedPeer(peers, node);
};

export const recordSupportedPeer = (peers: PeerTable, node: string): void => {
  Object.assign(peers.edit(node), { isOutdated: false, pollsForGroups: false, releaseProbesLeft: 0 });
};

/** Call with the encoded list of groups in a peer's gossip. A node that is joining sends an empty one too. */
export const checkGossipedGroups = (peers: PeerTable, node: string, list: string | undefined, isClient: boolean, logger: Logger): void => {
  const mayBeOldClient = isClient && list === '';
  if (list === undefined || (mayBeOldClient && peers.get(node).pollsForGroups)) reportOutdatedPeer(peers, node, logger);
  else if (mayBeOldClient) peers.edit(node).releaseProbesLeft ??= MAX_RELEASE_PROBES;
};

export const takeDueReleaseProbes = (peers: PeerTable): readonly string[] =>
  peers.all('releaseProbesLeft').flatMap(([node, left]) => {
    if (left === 0) return [];
    peers.edit(node).releaseProbesLeft = left - 1;
    return node;
  });

export const reportOutdatedPeer = (peers: PeerTable, node: string, logger: Logger): void => {
  const facts = peers.edit(node);
  facts.releaseProbesLeft = 0;
  if (facts.isOutdated) return;
  facts.isOutdated = true;
  logger.error(`node ${node} runs a release of Synod before 0.13, which this release does not support. ${UPGRADE_ADVICE}`);
};
