import type { ObstacleDiagnosis } from '../../text/diagnosis.js';
import type { BriefStatus, Gauges } from '../../wiring/protocol.js';
import type { LeaderStrategies } from './leader/strategies.js';

/**
 * Builds the full status of a log group from the gauges of its roles on this node. `leaderlessReason` is the message to report if there is no
 * leader.
 */
export const logStatus = (gauges: Gauges, leaderlessReason: string): Readonly<Record<string, unknown>> => {
  const { learner: { saving: __, saveProgress: ____, ...learner } = {}, acceptor = {}, proposer = {} } = gauges;
  const { whyStays: ___, ...leader } = gauges.leader ?? {};
  const { underWay: _, ...rest } = proposer;
  const digests = (learner.digests as (() => unknown) | undefined)?.();
  return {
    ...acceptor,
    ...learner,
    ...rest,
    ...leader,
    ...(leader.executed !== undefined && { executed: executedBy(leader.executed as Progress) }),
    ...briefLogStatus(gauges, leaderlessReason),
    digests,
    format: highest(learner.format, proposer.format) ?? 1,
    chosen: highest(leader.chosen, learner.chosen, acceptor.chosen),
  };
};

type Progress = ReadonlyMap<string, { readonly applied: number }>;

const executedBy = (told: Progress): Readonly<Record<string, number>> =>
  Object.fromEntries([...told].map(([node, { applied }]) => [node, applied]));

/** Builds the subset of the status that is polled frequently. */
export const briefLogStatus = ({ leader = {}, acceptor = {}, proposer = {} }: Gauges, leaderlessReason: string): BriefStatus => {
  const { members, membersVersion, unknownQuorums, underWay, change = underWay } = proposer;
  const hears = hearsLeaders(leader);
  const nobodyLeads = hears ? [leaderlessReason, underWay].filter(Boolean).join('; ') : undefined;
  // An acceptor that is not a voter is not waiting for admission, and its node is served by the voters.
  const waiting = acceptor.noVote === undefined && acceptor.obstacle !== undefined ? acceptor : leader;
  const [obstacle, obstacleDiagnosis]: readonly [unknown, ObstacleDiagnosis | undefined] =
    unknownQuorums !== undefined
      ? [unknownQuorums, { code: 'UNKNOWN_QUORUMS' }]
      : waiting.obstacle !== undefined
        ? [waiting.obstacle, waiting.obstacleDiagnosis]
        : [nobodyLeads, hears ? { code: 'NO_LEADER' } : undefined];
  return {
    // A proposer with nothing to send does not notice that its leader is gone.
    leader: hears ? leader.leader : proposer.leader,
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
const hearsLeaders = (leader: Readonly<Record<string, unknown>>): boolean => 'phase' in leader && leader.mayLead !== false;

/** Returns the status message for a group without a leader. `election` is the group's custom election rule, which may name no live node. */
export const leaderlessReason = (election: LeaderStrategies['election']): string =>
  `no node leads: a quorum of the voting nodes must be up and connected${election === undefined ? '' : ', and election(…) must name one that is up'}`;

/**
 * Returns the highest of the given numbers. Each role learns the commit index separately and all values are valid, so the highest is the
 * most recent.
 */
const highest = (...known: readonly unknown[]): number | undefined => {
  const numbers = known.filter((value) => typeof value === 'number');
  return numbers.length > 0 ? Math.max(...numbers) : undefined;
};
