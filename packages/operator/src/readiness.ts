import type { NodeStatus } from '@synod/core';
import type { ClosedGroupStatus, ClosedNodeStatus } from '@synod/core/internal';
import { oneLine } from '@synod/core/internal/text';
import { hasGroupBacklog } from './bottlenecks.js';
import { isNonMember, isPlacedElsewhere } from './group-placement.js';
import { isOnlyBehind, reportedVerdict } from './reported-verdict.js';

/** Max lag in log entries at which a node still serves callers as they expect, and counts as ready. */
const MAX_READY_LAG_ENTRIES = 10_000;
/** Time in ms without a completed write after which a node is not ready. The alert `SynodDiskStalled` has the same limit. */
const MAX_DISK_STALL_MS = 30_000;
/** Max number of groups whose problems are listed in one response. */
const MAX_LISTED_GROUPS = 5;

export const MISSING_JOIN_ADVICE =
  'Restart it with its previous data, if that exists, and with "join" in place of "cluster", or with "joins: true". If it is meant to be a client, rename it or omit its storage.';

/**
 * Readiness check: returns a human-readable reason why this node should not receive callers, or undefined if it is ready. Uses only the
 * node's local status. A node that refuses only writes stays ready, since it serves reads and the deletions that free space.
 *
 * Groups that other nodes do not have yet, or have dropped, are ignored. Such a group can serve only once those nodes are redeployed too,
 * and a rolling deployment waits for each node to become ready.
 */
export const whyNotReady = (node: Pick<NodeStatus, 'state' | 'groups' | 'identity'>): string | undefined => {
  const { state, groups, addition, joinWaitReason } = node as ClosedNodeStatus;
  if (state === 'starting' && joinWaitReason !== undefined) return oneLine(`the node is starting: ${joinWaitReason}`);
  if (state !== 'running') return `the node is ${state}`;
  const { transportSwap, lacksJoin, diskStalledMs = 0 } = node as ClosedNodeStatus;
  if (diskStalledMs >= MAX_DISK_STALL_MS)
    return `no write to disk has completed for ${Math.floor(diskStalledMs / 1000)} s: the disk hangs or is full, or Node's thread pool is occupied`;
  if (lacksJoin) return `this node runs as a client, although it is a member or has begun to join. ${MISSING_JOIN_ADVICE}`;
  if (transportSwap?.waiting !== undefined) return transportSwap.waiting;
  // A known cluster id proves nothing: a node that has lost its data learns it while all its groups still look new.
  const hasOldGroup = Object.values(groups).some(
    (status) => !status.isNew && (status.admitted !== false || isNonVoter(status) || addition === 'awaits rollout'),
  );
  const needsNoVote = (status: ClosedGroupStatus): boolean =>
    isNonVoter(status) ||
    (addition === 'awaits rollout' ? isNonMember(status) : addition === undefined && isPlacedElsewhere(status, groups));
  // Every caller waits for the backlog of a group, so no other node serves better. That backlog also delays the node's other groups.
  const toleratesBacklog = Object.values(groups).some(hasGroupBacklog);
  const hasChosenEntries = Object.values(groups).some(({ chosen = 0 }) => chosen > 0);
  const problems = Object.entries(groups).flatMap(([group, status]) => {
    // After a restart, an emptied acceptor takes its group for new until a voter replies. A leader or a chosen slot disproves that.
    const isDisproved = status.admitted === false && (status.leader !== undefined || (status.chosen ?? 0) > 0);
    // A read replica cannot see that a group is new. It only knows of no entry.
    const mayBeNew = status.obstacle === undefined && status.verdict?.cause === 'NO_QUORUM' && !status.chosen && hasChosenEntries;
    const code = status.obstacleDiagnosis?.code;
    const isUnformed = (status.isNew && !isDisproved) || mayBeNew || code === 'AWAITING_REMOVED_NODES' || code === 'AWAITING_START';
    if ((isUnformed && hasOldGroup) || status.lackedBy?.some((other) => status.members?.includes(other) ?? true)) return [];
    const problem = problemOf(status, needsNoVote(status), toleratesBacklog, awaitsDisks(node as ClosedNodeStatus, status), joinWaitReason);
    return problem === undefined ? [] : [oneLine(`group ${group}: ${problem}`)];
  });
  if (problems.length === 0) return undefined;
  const more = problems.length - MAX_LISTED_GROUPS;
  return [...problems.slice(0, MAX_LISTED_GROUPS), ...(more > 0 ? [`and ${more} more groups`] : [])].join('\n');
};

/** True if the node is a member whose roles exclude voting, such as a read replica. */
const isNonVoter = ({ noVoteDiagnosis }: ClosedGroupStatus): boolean => noVoteDiagnosis?.code === 'NOT_A_VOTER';

/**
 * True if late writes explain why a group has lost its leader, as when a burst of work fills the thread pool of every node. Calls then
 * only wait, and no other node serves better.
 */
const awaitsDisks = (
  { isInterruptedByDisk, peers }: NodeStatus,
  { verdict, obstacleDiagnosis, members = [] }: ClosedGroupStatus,
): boolean =>
  isInterruptedByDisk === true &&
  verdict?.cause === 'NO_QUORUM' &&
  obstacleDiagnosis?.code === 'NO_LEADER' &&
  members.every((member) => peers[member] !== 'disconnected');

const problemOf = (
  status: ClosedGroupStatus,
  needsNoVote: boolean,
  toleratesBacklog: boolean,
  toleratesNoLeader: boolean,
  joinWaitReason: string | undefined,
): string | undefined => {
  const { noVote, admitted, onRecord, isBecomingVoter, catchingUp, chosen, applied } = status;
  const { reads, reason } = reportedVerdict(status, 'running');
  if (!reads && !isOnlyBehind(status) && !toleratesNoLeader) return reason;
  if (noVote !== undefined && !needsNoVote)
    return `this node has no vote: ${joinWaitReason === undefined ? noVote : `it is joining: ${joinWaitReason}`}`;
  // A node can serve calls through the leader before it learns that its data was lost. A non-member awaits no record.
  if (admitted === false && onRecord === false && noVote === undefined)
    return 'this node has no vote yet: the other voters have not confirmed its data';
  const mayLag = toleratesBacklog && reads && status.hasExecutionBacklog === true;
  if (catchingUp !== undefined && !mayLag) return `this node is catching up: ${catchingUp}`;
  // The change of a group without a log completes with that of the log that it follows.
  if (isBecomingVoter && (chosen ?? applied) !== undefined) return 'the change that makes this node a voter is not complete yet';
  const behind = (chosen ?? 0) - (applied ?? chosen ?? 0);
  return behind > MAX_READY_LAG_ENTRIES && !mayLag ? `this node is catching up, and ${behind} entries behind` : undefined;
};
