/**
 * Whether a node without a cluster founds one, joins one, waits or stops. A row is the evidence from other nodes, and a column is the node's
 * own data. The first row that applies decides.
 *
 * `FoundingGuard` consults the table before the node has actors, and `ClusterIdentity` before it adopts a cluster id.
 */
// biome-ignore format: aligned as a table
const DECISIONS = {
  /** A member runs a cluster whose only voter is this node, on other data. */
  lostOnlyVoter: { nothing: 'stop',  restored: 'stop' },
  /** A member runs a cluster that counts this node, and that was not founded with this node's data. */
  cluster:       { nothing: 'join',  restored: 'stop' },
  /** An initial voter has data of a cluster, but no node has answered through which this one can join it. */
  otherData:     { nothing: 'wait',  restored: 'stop' },
  /** An initial voter or a caller has not answered, or the time for calls has not passed. */
  silence:       { nothing: 'wait',  restored: 'wait' },
  /** No node has a cluster, and an initial voter was initialized or restored. In a development setup, every start counts as that. */
  initialized:   { nothing: 'found', restored: 'found' },
  /** The other nodes are empty. That proves nothing, because a first start and a start after the loss of all disks look the same. */
  empty:         { nothing: 'wait',  restored: 'found' },
} as const satisfies Record<string, Record<LocalData, Decision>>;

/** The data of a node that has not run yet. */
export type LocalData = 'nothing' | 'restored';
export type EvidenceKind = keyof typeof DECISIONS;
export type Decision = 'found' | 'join' | 'wait' | 'stop';

export const decide = (data: LocalData, evidence: EvidenceKind): Decision => DECISIONS[evidence][data];
