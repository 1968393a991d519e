import type { ProtocolStatus } from '../../../status/closed-status.js';
import type { ObstacleDiagnosis } from '../../../status/diagnosis-codes.js';
import type { BriefStatus } from '../../../status/group-status.js';
import type {
  InternalLeaderGauges,
  InternalLearnerGauges,
  InternalProposerGauges,
  LeaderGauges,
  LearnerGauges,
  LogGauges,
} from '../../../status/log-gauges.js';
import { addReportedGauges, type GaugeNames, reportedGauges, SAVING_GAUGES } from '../../../status/reported-gauges.js';
import { withPluginGauges } from './plugin-gauges.js';

const NO_LEADER_TEXT = 'no node leads: a quorum of the voting nodes must be up and connected';

/** The status of a node that can no longer lead, for one that has no acceptor to report the loss. */
const LOST_DATA: ProtocolStatus = {
  noVote: 'it cannot lead: its data directory was lost or replaced, or too few founding voters remain to confirm it',
  noVoteDiagnosis: { code: 'DATA_REPLACED' },
};

const INTERNAL_TO_LEADER: GaugeNames<InternalLeaderGauges> = {
  'synod:transferBlockedReason': true,
  awaitedLeaders: true,
  hasLostData: true,
};
const INTERNAL_TO_LEARNER: GaugeNames<InternalLearnerGauges> = { ...SAVING_GAUGES, isDormant: true };
const INTERNAL_TO_PROPOSER: GaugeNames<InternalProposerGauges> = { underWay: true, memberRoles: true };

/** Builds the full status of a log group from the current values (gauges) that its roles on this node expose. */
export const logStatus = (gauges: LogGauges): ProtocolStatus => {
  const { acceptor = {}, leader = {}, learner: replica = {}, proposer = {} } = gauges;
  // A node that keeps no replica reports none, like a client.
  const learner: LearnerGauges = replica.isDormant ? {} : replica;
  const { executed } = leader;
  // A status has dozens of fields, so adding to one object is much cheaper than spreading several.
  const status: ProtocolStatus = reportedGauges(acceptor, {});
  if (leader.hasLostData === true && acceptor.noVote === undefined) Object.assign(status, LOST_DATA);
  addReportedGauges(status, learner, INTERNAL_TO_LEARNER);
  addReportedGauges(status, proposer, INTERNAL_TO_PROPOSER);
  addReportedGauges(status, leader, INTERNAL_TO_LEADER);
  if (executed !== undefined) Object.assign(status, { executed: executedBy(executed) } satisfies ProtocolStatus);
  Object.assign(status, switchStatusOf(gauges), leadershipStatus(gauges), {
    ...(replica.hasExecutionBacklog === true && mayReplyToCallers(gauges) && ({ hasGroupBacklog: true } satisfies ProtocolStatus)),
    digests: learner.digests?.(),
    format: highest(replica.format, proposer.format) ?? 1,
    chosen: highest(leader.chosen, learner.chosen, acceptor.chosen),
  } satisfies ProtocolStatus);
  return withPluginGauges(status, gauges);
};

/** True if the callers of all nodes may be waiting for this node's replica: the node leads, or the leader may have no replica of its own. */
const mayReplyToCallers = ({ leader = {}, proposer = {} }: LogGauges): boolean =>
  leader.phase === 'active' ||
  (proposer.memberRoles ?? []).some(
    ({ node, roles }) => roles.includes('leader') && !roles.includes('learner') && (!canDetectLeader(leader) || node === leader.leader),
  );

/** Returns the fields of a protocol switch. They come from one role, because each learns of a change separately, except the acceptor's votes. */
const switchStatusOf = ({ leader, proposer, acceptor }: LogGauges): ProtocolStatus & Pick<LeaderGauges, 'protocolSwitch'> => {
  const ofAcceptor = acceptor?.protocolSwitch;
  const status = leader?.protocolSwitch ?? proposer?.protocolSwitch ?? ofAcceptor;
  // A node that cannot lead yet must be unready, although it serves calls. Otherwise a roll could remove the last node that can.
  const cannotLead = leader?.mayLead === true && leader.unknownQuorums !== undefined;
  const hasLostData = acceptor?.noVoteDiagnosis?.code === 'DATA_REPLACED';
  return {
    protocolSwitch: undefined,
    ...status,
    ...(ofAcceptor && ({ holdsFastVotes: ofAcceptor.holdsFastVotes } satisfies ProtocolStatus)),
    ...(cannotLead &&
      !hasLostData &&
      ({ noVote: leader.unknownQuorums, noVoteDiagnosis: { code: 'UNKNOWN_QUORUMS' } } satisfies ProtocolStatus)),
  };
};

const executedBy = (progress: NonNullable<LeaderGauges['executed']>): Readonly<Record<string, number>> =>
  Object.fromEntries([...progress].map(([node, { applied }]) => [node, applied]));

/** Builds the subset of the status that is polled frequently. */
export const briefLogStatus = (gauges: LogGauges, maxLogBytes: number): BriefStatus => {
  const { leader = {}, learner = {} } = gauges;
  const { chosen, applied, quarantined, health, isSplit, stallReason }: LearnerGauges = learner.isDormant ? {} : learner;
  return {
    ...leadershipStatus(gauges),
    mayLead: canDetectLeader(leader),
    fullDisks: leader.phase === 'active' ? leader.fullDisks : undefined,
    isLogFull: leader.phase === 'active' ? Number(leader.unforgettableBytes) > maxLogBytes : undefined,
    witnessShortage: leader.witnessShortage,
    unchosenSlot: leader.phase === 'active' && Number(leader.open) > 0 ? leader.chosen : undefined,
    unexecutedSlot: Number(chosen) > Number(applied) ? applied : undefined,
    quarantined,
    health,
    isSplit,
    stallReason,
  };
};

const leadershipStatus = ({ leader = {}, acceptor = {}, proposer = {} }: LogGauges): ProtocolStatus => {
  const { members, membersVersion, unknownQuorums = leader.unknownQuorums, underWay, change = underWay } = proposer;
  const detectsLeader = canDetectLeader(leader);
  const awaited = leader.awaitedLeaders;
  const reason = awaited
    ? `${NO_LEADER_TEXT}, and election(…) must name one that is up, but it names only ${awaited.join(', ')}`
    : NO_LEADER_TEXT;
  const noLeaderText = detectsLeader ? [reason, underWay].filter(Boolean).join('; ') : undefined;
  const noLeader: ObstacleDiagnosis = awaited ? { code: 'LISTED_LEADERS_DOWN', nodes: awaited } : { code: 'NO_LEADER' };
  // Report why this node's acceptor cannot vote yet only if it is meant to be a voter. A non-voting node is served by the voters
  // regardless.
  const waiting = acceptor.noVote === undefined && acceptor.obstacle !== undefined ? acceptor : leader;
  const [obstacle, obstacleDiagnosis]: readonly [string | undefined, ObstacleDiagnosis | undefined] =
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
    ...(members !== undefined && ({ members, membersVersion } satisfies ProtocolStatus)),
  };
};

/**
 * True if this node can detect that there is no leader, which only members with the `leader` role can. Other nodes notice only when they
 * send requests.
 */
const canDetectLeader = (leader: LeaderGauges): boolean => ('phase' satisfies keyof LeaderGauges) in leader && leader.mayLead !== false;

/** Each role learns the commit index separately and all values are valid, so the highest is the most recent. */
const highest = (...values: readonly unknown[]): number | undefined => {
  const numbers = values.filter((value) => typeof value === 'number');
  return numbers.length > 0 ? Math.max(...numbers) : undefined;
};
