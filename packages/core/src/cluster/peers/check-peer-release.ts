import type { Logger } from '../../actor/logger.js';
import type { PeerTable } from './peer-table.js';

export const UNSUPPORTED_RELEASE =
  'runs a release of Synod before 0.14, which this release does not support. Stop all nodes and clients, and upgrade them together (docs/releases/upgrading.md)';

/** Logs an error, once, if a member's heartbeat or a client's poll names no log `format`. Every supported release sends one. */
export const checkPeerRelease = (peers: PeerTable, node: string, format: number | undefined, logger: Logger): void => {
  const facts = peers.edit(node);
  if (format === undefined && !facts.isOutdated) logger.error(`node ${node} ${UNSUPPORTED_RELEASE}`);
  facts.isOutdated = format === undefined;
};
