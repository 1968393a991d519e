import type { Member } from '../../../replication/log/membership.js';
import type { ObstacleDiagnosis } from '../../../status/diagnosis-codes.js';
import type { BriefStatus, GroupStatus } from '../../../status/group-status.js';
import type { Gauges } from '../../../status/role-gauges.js';
import { withPluginGauges } from './plugin-gauges.js';

const NO_LEADER_TEXT = 'no node leads: a quorum of the voting nodes must be up and connected';

/** The status of a node that can no longer lead, for one that has no acceptor to report the loss. */
const LOST_DATA = {
  noVote: 'it cannot lead: its data directory was lost or replaced, or too few founding voters remain to confirm it',
  noVoteDiagnosis: { code: 'DATA_REPLACED' },
} as const;

/** Builds the full status of a log group from the current values (gauges) that its roles on this node expose. */
export const logStatus = (gauges: Gauges): Readonly<Record<string, unknown>> => {
  const { learner: { saving: __, saveProgress: ____, isDormant, ...replica } = {}, acceptor = {}, proposer = {} } = gauges;
  // A node that keeps no replica reports none, like a client.
  const learner = isDormant ? {} : replica;
  const { whyStays: ___, awaitedLeaders: _awaited, hasLostData, ...leader } = gauges.leader ?? {};
  const { underWay: _, memberRoles: _roles, ...proposerGauges } = proposer;
  const digests = (learner.digests as (() => unknown) | undefined)?.();
  const status = {
    ...acceptor,
    ...(hasLostData === true && acceptor.noVote === undefined && LOST_DATA),
    ...learner,
    ...proposerGauges,
    ...leader,
    ...(leader.executed !== undefined && { executed: executedBy(leader.executed as Progress) }),
    ...switchStatusOf(gauges),
    ...leadershipStatus(gauges),
    ...(replica.hasExecutionBacklog === true && mayReplyToCallers(gauges) && { hasGroupBacklog: true }),
    digests,
    format: highest(replica.format, proposer.format) ?? 1,
    chosen: highest(leader.chosen, learner.chosen, acceptor.chosen),
  };
  return withPluginGauges(status, gauges);
};

/** True if the callers of all nodes may be waiting for this node's replica: the node leads, or the leader may have no replica of its own. */
const mayReplyToCallers = ({ leader = {}, proposer = {} }: Gauges): boolean =>
  leader.phase === 'active' ||
  ((proposer.memberRoles ?? []) as readonly Member[]).some(
    ({ node, roles }) => roles.includes('leader') && !roles.includes('learner') && (!canDetectLeader(leader) || node === leader.leader),
  );

/** Returns the fields of a protocol switch. They come from one role, because each learns of a change separately, except the acceptor's votes. */
const switchStatusOf = ({ leader, proposer, acceptor }: Gauges): object => {
  const ofAcceptor = acceptor?.protocolSwitch as GroupStatus | undefined;
  const status = (leader?.protocolSwitch ?? proposer?.protocolSwitch ?? ofAcceptor) as GroupStatus | undefined;
  // A node that cannot lead yet must be unready, although it serves calls. Otherwise a roll could remove the last node that can.
  const cannotLead = leader?.mayLead === true && leader.unknownQuorums !== undefined;
  const hasLostData = (acceptor?.noVoteDiagnosis as GroupStatus['noVoteDiagnosis'])?.code === 'DATA_REPLACED';
  return {
    protocolSwitch: undefined,
    ...status,
    ...(ofAcceptor && { holdsFastVotes: ofAcceptor.holdsFastVotes }),
    ...(cannotLead && !hasLostData && { noVote: leader.unknownQuorums, noVoteDiagnosis: { code: 'UNKNOWN_QUORUMS' } }),
  };
};

type Progress = ReadonlyMap<string, { readonly applied: number }>;

const executedBy = (progress: Progress): Readonly<Record<string, number>> =>
  Object.fromEntries([...progress].map(([node, { applied }]) => [node, applied]));

/** Builds the subset of the status that is polled frequently. */
export const briefLogStatus = (gauges: Gauges, maxLogBytes: number): BriefStatus => {
  const { leader = {}, learner = {} } = gauges;
  const { chosen, applied, quarantined, health, isSplit, stallReason }: Gauges[string] = learner.isDormant ? {} : learner;
  return {
    ...leadershipStatus(gauges),
    mayLead: canDetectLeader(leader),
    fullDisks: leader.phase === 'active' ? leader.fullDisks : undefined,
    isLogFull: leader.phase === 'active' ? Number(leader.unforgettableBytes) > maxLogBytes : undefined,
    witnessShortage: leader.witnessShortage,
    unexecutedSlot: Number(chosen) > Number(applied) ? applied : undefined,
    quarantined,
    health,
    isSplit,
    stallReason,
  } as BriefStatus;
};

const leadershipStatus = ({ leader = {}, acceptor = {}, proposer = {} }: Gauges): BriefStatus => {
  const { members, membersVersion, unknownQuorums = leader.unknownQuorums, underWay, change = underWay } = proposer;
  const detectsLeader = canDetectLeader(leader);
  const awaited = leader.awaitedLeaders as readonly string[] | undefined;
  const reason = awaited
    ? `${NO_LEADER_TEXT}, and election(…) must name one that is up, but it names only ${awaited.join(', ')}`
    : NO_LEADER_TEXT;
  const noLeaderText = detectsLeader ? [reason, underWay].filter(Boolean).join('; ') : undefined;
  const noLeader: ObstacleDiagnosis = awaited ? { code: 'LISTED_LEADERS_DOWN', nodes: awaited } : { code: 'NO_LEADER' };
  // Report why this node's acceptor cannot vote yet only if it is meant to be a voter. A non-voting node is served by the voters
  // regardless.
  const waiting = acceptor.noVote === undefined && acceptor.obstacle !== undefined ? acceptor : leader;
  const [obstacle, obstacleDiagnosis]: readonly [unknown, ObstacleDiagnosis | undefined] =
    unknownQuorums !== undefined
      ? [unknownQuorums, { code: 'UNKNOWN_QUORUMS' }]
      : waiting.obstacle !== undefined
        ? [waiting.obstacle, waiting.obstacleDiagnosis]
        : [noLeaderText, detectsLeader ? noLeader : undefined];
  return {
    // Prefer the leader role's view of who leads, because a proposer with nothing to send does not notice that its leader is gone.
    leader: detectsLeader ? leader.leader : proposer.leader,
    obstacle,
    obstacleDiagnosis,
    change: leader.change ?? change,
    ...(members !== undefined && { members, membersVersion }),
  } as BriefStatus;
};

/**
 * True if this node can detect that there is no leader, which only members with the `leader` role can. Other nodes notice only when they
 * send requests.
 */
const canDetectLeader = (leader: Readonly<Record<string, unknown>>): boolean => 'phase' in leader && leader.mayLead !== false;

/**
 * Returns the highest of the given numbers. Each role learns the commit index separately and all values are valid, so the highest is the
 * most recent.
 */
const highest = (...values: readonly unknown[]): number | undefined => {
  const numbers = values.filter((value) => typeof value === 'number');
  return numbers.length > 0 ? Math.max(...numbers) : undefined;
};
