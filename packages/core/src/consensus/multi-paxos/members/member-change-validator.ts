import type { ActorContext } from '../../../actor/actor.js';
import { errorFrom } from '../../../errors.js';
import type { Configuration, Member } from '../../../replication/log/membership.js';
import { ALL_ROLES } from '../../../wiring/topology.js';
import { hasRole, membersWithRole } from '../../membership/configuration.js';
import { type Voters, voterKey } from '../../membership/joint-quorum.js';
import type { LearnerTracker } from '../leader/learner-tracker.js';
import type { NodeInfoPoller } from '../leader/node-info-poller.js';
import type { ChangeMembers, MembersAre } from '../messages.js';
import type { MultiPaxosOptions } from '../options.js';
import { snapshotsOf } from '../placement.js';
import type { JoiningNodes, ReplacementProbe } from './joining-nodes.js';
import type { Roster } from './roster.js';

/** The leader's response to a membership change request: done, waiting or refused, with a reason. */
export type MemberChangeResponse = Pick<MembersAre, 'status' | 'reason'>;

export const waiting = (reason: string): MemberChangeResponse => ({ status: 'waiting', reason });
export const refused = (reason: string): MemberChangeResponse => ({ status: 'refused', reason });

/** Computes the configuration that a requested membership change would produce, and validates that the cluster could operate with it. */
export class MemberChangeValidator {
  constructor(
    private readonly context: ActorContext,
    private readonly roster: Roster,
    private readonly learners: LearnerTracker,
    private readonly facts: NodeInfoPoller,
    private readonly newcomers: JoiningNodes,
    private readonly options: Pick<MultiPaxosOptions, 'tail'>,
  ) {}

  /** Returns the requested configuration, `newest` itself if nothing changes, or a string with the reason why it cannot be computed yet. */
  configuration(newest: Configuration, wish: ChangeMembers, { since, present }: ReplacementProbe): Configuration | string {
    const { add, remove, replace, roles, quorums = newest.quorums } = wish;
    const staying = newest.members.filter(({ node }) => !remove.includes(node));
    for (const node of [...add, ...replace]) {
      const at = staying.findIndex((member) => member.node === node);
      const known = staying[at];
      // An announcement from before the request may refer to a data directory that has since been lost.
      const generation = this.newcomers.dataOf(node, since);
      // The node is already a member with its current generation: it is being added again, or was already replaced.
      if (known !== undefined && (generation ?? known.data) === known.data) {
        const votes = membersWithRole({ ...newest, members: [known] }, 'acceptor').length > 0;
        if (add.includes(node) || present.has(node) || (generation !== undefined && !votes)) continue;
        if (generation === undefined)
          return `${node} does not answer yet. If its data are lost, start it with an empty data directory; if they are not, there is nothing to replace. To put a node of another name in its place, add that one, and remove ${node}`;
        return `${node} has shown only the data that it has as a member. If these are lost, start it with an empty data directory; if it runs with one already, wait some seconds. If they are not lost, there is nothing to replace`;
      }
      if (generation === undefined) return notHeardOf(node);
      const member: Member = { node, data: generation, roles: staying[at]?.roles ?? [ALL_ROLES], at: '' };
      if (at >= 0) staying[at] = member;
      else staying.push(member);
    }
    const members = withRoles(staying, newest, roles, (node) => this.newcomers.dataOf(node, since));
    if (typeof members === 'string') return `${members} must answer`;
    const { followers } = this.roster;
    const isNew = isNewEra(newest, { members, quorums }) || followers?.needNewEra(newest, { members }) === true;
    const isSame = members.length === newest.members.length && members.every((member) => newest.members.includes(member));
    if (isSame && !isNew) return newest;
    return {
      ...{ version: newest.version + 1, era: newest.era + (isNew ? 1 : 0), members },
      ...(quorums && { quorums, began: this.roster.began }),
      ...(followers && { followers: followers.after(newest) }),
    };
  }

  /** Returns why `next` cannot follow `newest`, either yet or at all; undefined if it can. */
  obstacle(newest: Configuration, next: Configuration, { force, quorums }: ChangeMembers): MemberChangeResponse | undefined {
    for (const role of ['acceptor', 'leader', 'learner'])
      if (membersWithRole(next, role).length === 0) return refused(`no node would be left that plays the role ${role}`);
    const leaders = membersWithRole(next, 'leader').map(({ node }) => node);
    // Joining nodes show that they are alive by announcing themselves.
    const isThere = (node: string): boolean =>
      node === this.context.self.node || this.facts.answers(node) || this.newcomers.dataOf(node) !== undefined;
    if (!leaders.some(isThere)) return waiting(`nobody could lead: ${leaders.join(', ')} must answer first`);
    const acceptors = membersWithRole(next, 'acceptor');
    let voters: Voters;
    try {
      voters = this.roster.checked(next);
    } catch (error) {
      const { message } = errorFrom(error);
      return refused(
        quorums ? message : `${message}. Give quorums for the new voting nodes in the same change: { …, quorums: counts({ … }) }`,
      );
    }
    const isIn = ({ node, data }: Member, role: string): boolean =>
      membersWithRole(newest, role).some((member) => member.node === node && member.data === data);
    const newcomers = (['acceptor', 'learner'] as const).flatMap((role) =>
      membersWithRole(next, role).filter((member) => !isIn(member, role)),
    );
    for (const member of newcomers) {
      const { node } = member;
      if (!this.roster.runs(node, 'learner')) continue;
      const behind = this.learners.behind(member);
      // The retained tail is also bounded in bytes, since a few slots may hold a gigabyte.
      if (behind > this.options.tail || this.learners.reportOf(node)?.isBelowTail)
        return waiting(`${node} must catch up first${Number.isFinite(behind) ? `: it is ${behind} slots behind` : ''}`);
    }
    // A change in the log cannot be rolled back, and blocks all other changes until it completes. A member that joined recently is still
    // tracked as a joining node, with the generation that the configuration lists.
    const answers = ({ node, data }: Member): boolean => isThere(node) && [undefined, data].includes(this.newcomers.dataOf(node));
    const waitsFor = next.era === newest.era ? undefined : this.#neededToEnd(newest, next, answers);
    if (waitsFor !== undefined) return waiting(waitsFor);
    const stay = acceptors.filter((member) => isIn(member, 'acceptor'));
    const staying = new Set(stay.map(({ node, data }) => voterKey(node, data)));
    // Regardless of the quorum system, an acceptor needs a majority to be admitted after it starts.
    const isMajority = 2 * staying.size > acceptors.length;
    if (!force && !(isMajority && voters.isPhase1(staying) && voters.isPhase2(staying)))
      return refused(
        `the nodes that stay (${nodesOf(stay) || 'none'}) would be no quorum of the new ones, or no majority: if newcomers died in the middle of it, nothing could be changed any more. Change fewer at a time`,
      );
    const silent = stay.filter((member) => !answers(member));
    const there = acceptors.filter((member) => !silent.includes(member));
    const answering = new Set(there.map(({ node, data }) => voterKey(node, data)));
    if (2 * there.length <= acceptors.length || !voters.isPhase1(answering) || !voters.isPhase2(answering))
      return waiting(
        `${nodesOf(silent)} must answer first: too few of the new voting nodes do. Is one gone for good, replace or remove that`,
      );
    const refusal = this.roster.followers?.refuse(newest, next, force ? acceptors : stay);
    return refusal === undefined ? undefined : refused(refusal);
  }

  /** Returns a human-readable reason if unresponsive nodes would prevent the next era from starting or from being settled. */
  #neededToEnd(newest: Configuration, next: Configuration, answers: (member: Member) => boolean): string | undefined {
    const voting = membersWithRole(newest, 'acceptor');
    const promising = new Set(voting.filter(answers).map(({ node, data }) => voterKey(node, data)));
    const silent = voting.filter((member) => !answers(member));
    if (!this.roster.voters(newest.era).isPhase1(promising))
      return `${nodesOf(silent)} must answer first: a leader of the new voting nodes needs the promises of more of the present ones`;
    const learning = membersWithRole(next, 'learner');
    const { learners, needed } = snapshotsOf(namesOf(membersWithRole(next, 'acceptor')), namesOf(learning));
    const gone = learning.filter((member) => learners.includes(member.node) && !answers(member));
    if (learners.length - gone.length >= needed) return undefined;
    return `${nodesOf(gone)} must answer first: the change is done once enough nodes hold the state on disk. Is one gone for good, replace or remove that`;
  }
}

const namesOf = (members: readonly Member[]): readonly string[] => members.map(({ node }) => node);
const nodesOf = (members: readonly Member[]): string => namesOf(members).join(', ');

const notHeardOf = (node: string): string =>
  `${node} was not heard of yet: start it, with an empty data directory, or wait some seconds if it runs`;

const ROLES = ['proposer', 'leader', 'acceptor', 'learner'] as const;

/** Returns a human-readable reason if a node cannot take the requested roles. */
export const invalidRolesReason = (
  { members }: Configuration,
  { add, replace, remove, roles: wished = [] }: ChangeMembers,
  roster: Pick<Roster, 'runs'>,
): string | undefined => {
  for (const { node, roles } of wished) {
    const isThere = members.some((member) => member.node === node) && !remove.includes(node);
    if (!isThere && !add.includes(node) && !replace.includes(node))
      return `${node} is no member, so it plays nothing; to take it in, name it in "add" too`;
    const played = ROLES.filter((role) => roster.runs(node, role));
    const missing = ROLES.filter((role) => hasRole({ roles }, role) && !played.includes(role));
    if (missing.length > 0)
      return `${node} cannot play ${missing.join(', ')}: the cluster began with it as ${played.join(', ')}, and it runs nothing else. Start a new node under another name, and add that`;
  }
  return undefined;
};

/**
 * Returns `members` with the requested roles applied. A member that is promoted to voter is listed with its current generation (`dataOf`),
 * like a joining node. If that generation is not known yet, returns the node's name instead.
 */
export const withRoles = (
  members: readonly Member[],
  newest: Configuration,
  wished: ChangeMembers['roles'] = [],
  dataOf: (node: string) => string | undefined,
): readonly Member[] | string => {
  const changed = [...members];
  for (const { node, roles } of wished) {
    const at = members.findIndex((member) => member.node === node);
    const member = members[at];
    if (member === undefined || ROLES.every((role) => hasRole(member, role) === hasRole({ roles }, role))) continue;
    const comesToVote = newest.members.includes(member) && hasRole({ roles }, 'acceptor') && !hasRole(member, 'acceptor');
    const data = comesToVote ? dataOf(node) : member.data;
    if (data === undefined) return node;
    changed[at] = { ...member, data, roles: ROLES.every((role) => hasRole({ roles }, role)) ? [ALL_ROLES] : roles };
  }
  return changed;
};

/**
 * True if the change needs a new era, because ballots must distinguish the two configurations. That is the case if the voters or quorums
 * change, or the set of learners whose snapshots allow acceptors to truncate. Any other change takes effect as soon as it is executed.
 * (`RULES.md` §4.5, C4)
 */
export const isNewEra = (before: QuorumConfiguration, after: QuorumConfiguration): boolean => needed(before) !== needed(after);

type QuorumConfiguration = Pick<Configuration, 'members' | 'quorums'>;

/** Serializes the voters, the quorum rule and the learners whose snapshots count into a string for comparison. */
const needed = (configuration: QuorumConfiguration): string => {
  const known = new Map(configuration.members.map(({ node, data }) => [node, voterKey(node, data)]));
  const [acceptors, learners] = (['acceptor', 'learner'] as const).map((role) =>
    membersWithRole(configuration, role).map(({ node }) => node),
  );
  const snapshots = snapshotsOf(acceptors ?? [], learners ?? []);
  const keys = [acceptors ?? [], snapshots.learners].map((nodes) => nodes.map((node) => known.get(node)));
  return JSON.stringify([...keys, snapshots.needed, configuration.quorums]);
};
