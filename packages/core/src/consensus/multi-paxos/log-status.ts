import type { BriefStatus, Gauges } from '../../wiring/protocol.js';
import type { LeaderWays } from './leader/ways.js';

/** The whole status of a group with a log, by what its roles on a node show. `leaderless`: what to say where nobody leads. */
export const logStatus = (gauges: Gauges, leaderless: string): Readonly<Record<string, unknown>> => {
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
    ...briefLogStatus(gauges, leaderless),
    digests,
    format: highest(learner.format, proposer.format) ?? 1,
    chosen: highest(leader.chosen, learner.chosen, acceptor.chosen),
  };
};

type Progress = ReadonlyMap<string, { readonly applied: number }>;

const executedBy = (told: Progress): Readonly<Record<string, number>> =>
  Object.fromEntries([...told].map(([node, { applied }]) => [node, applied]));

/** The fields that are asked for often. */
export const briefLogStatus = ({ leader = {}, acceptor = {}, proposer = {} }: Gauges, leaderless: string): BriefStatus => {
  const { members, membersVersion, unknownQuorums, underWay, change = underWay } = proposer;
  const hears = hearsLeaders(leader);
  const nobodyLeads = hears ? [leaderless, underWay].filter(Boolean).join('; ') : undefined;
  // Whoever has no vote waits for nobody to get it, and is served by those that have one.
  const waits = acceptor.noVote === undefined ? acceptor.obstacle : undefined;
  return {
    // A proposer with nothing to send does not notice that its leader is gone.
    leader: hears ? leader.leader : proposer.leader,
    obstacle: unknownQuorums ?? waits ?? leader.obstacle ?? nobodyLeads,
    change: leader.change ?? change,
    ...(members !== undefined && { members, membersVersion }),
  } as BriefStatus;
};

/** Only members with the role `leader` know that nobody leads. Others notice it when they send requests. */
const hearsLeaders = (leader: Readonly<Record<string, unknown>>): boolean => 'phase' in leader && leader.mayLead !== false;

/** Why nobody leads, as far as a node can tell. `election`: the group has a rule of its own, which may name nobody that is up. */
export const leaderless = (election: LeaderWays['election']): string =>
  `no node leads: enough of the voting nodes must be up, and hear each other${election === undefined ? '' : ', and election(…) must name one that is up'}`;

/** Each role learns the commit index in its own way. All of them are right, so the highest counts. */
const highest = (...known: readonly unknown[]): number | undefined => {
  const numbers = known.filter((value) => typeof value === 'number');
  return numbers.length > 0 ? Math.max(...numbers) : undefined;
};
