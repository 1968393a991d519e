/**
 * Whether a node founds a cluster, joins one, waits or stops. A row is the evidence from other nodes, and a column is the node's own data.
 * The first row that applies decides. For a node with its own data, `found` means that it runs the cluster that it already has.
 *
 * `FoundingGuard` consults the table before the node has actors, and when another cluster calls. `ClusterIdentity` consults it before it
 * adopts a cluster id.
 */
// biome-ignore format: aligned as a table
const DECISIONS = {
  /** A member runs a cluster whose only voter is this node, on other data. */
  lostOnlyVoter:     { nothing: 'stop',  restored: 'stop',  ownAlone: 'stop',  ownShared: 'found' },
  /** A member runs a cluster that counts this node, and that was not founded with this node's data. */
  cluster:           { nothing: 'join',  restored: 'stop',  ownAlone: 'stop',  ownShared: 'found' },
  /** A listed node has data of a cluster, but no node has answered through which this one can join it. */
  otherData:         { nothing: 'wait',  restored: 'stop',  ownAlone: 'found', ownShared: 'found' },
  /** A listed node or a caller has not answered, or the time for calls has not passed. */
  silence:           { nothing: 'wait',  restored: 'wait',  ownAlone: 'wait',  ownShared: 'found' },
  /** No node has a cluster, and another initial voter is freshly restored. */
  restoredPeer:      { nothing: 'found', restored: 'found', ownAlone: 'found', ownShared: 'found' },
  /** The other nodes are empty, and `foundWith` is `none`. */
  emptyButForbidden: { nothing: 'wait',  restored: 'found', ownAlone: 'found', ownShared: 'found' },
  /** The other nodes are empty. Without `foundWith` no node is listed, so this is assumed once the time for calls has passed. */
  empty:             { nothing: 'found', restored: 'found', ownAlone: 'found', ownShared: 'found' },
} as const satisfies Record<string, Record<LocalData, Decision>>;

/**
 * A node's data. `restored` data has no cluster id yet. With `ownAlone`, the node is the sole member of its cluster. With `ownShared`, there
 * are other members, and a stray node must not be able to stop them.
 */
export type LocalData = 'nothing' | 'restored' | 'ownAlone' | 'ownShared';
export type EvidenceKind = keyof typeof DECISIONS;
export type Decision = 'found' | 'join' | 'wait' | 'stop';

export const decide = (data: LocalData, evidence: EvidenceKind): Decision => DECISIONS[evidence][data];
