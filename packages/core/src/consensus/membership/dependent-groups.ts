import type { ActorContext } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import { errorFrom } from '../../errors.js';
import type { Configuration, Member, Membership } from '../../replication/log/membership.js';
import type { DependentGroup } from '../../wiring/dependent-group.js';
import type { Quorums } from '../quorum.js';
import { membersWithRole } from './configuration-helpers.js';
import { voterKey } from './joint-quorum.js';

/** Implements `AcceptorChangeCheck` for a group with the quorum rule `quorumsOf`. */
export const acceptorChangeRefusal = (quorumsOf: Quorums, acceptors: readonly string[], stay: readonly string[]): string | undefined => {
  try {
    const quorum = quorumsOf(acceptors);
    const staying = new Set(stay);
    if (quorum.isPhase1(staying) && quorum.isPhase2(staying)) return undefined;
    return `the nodes that stay (${stay.join(', ') || 'none'}) would not be a quorum of the new members. Change fewer nodes at a time`;
  } catch (error) {
    return errorFrom(error).message;
  }
};

const namesOf = (members: readonly Member[]): readonly string[] => members.map(({ node }) => node);

/**
 * Notifies a role of the membership that a group's log has decided. It goes to that group's own roles, and to those of the groups that
 * inherit its membership.
 */
export interface MembershipUpdate {
  readonly kind: 'members';
  readonly membership: Membership;
}

/**
 * Local message from the leader of the group that decides the membership to the proposer of a group that inherits it: the new members are
 * voting, so migrate the state from the previous ones. It is sent repeatedly, and answered each time.
 */
export interface GroupMigrationRequest {
  readonly kind: 'takeStates';
  readonly membership: Membership;
}

/**
 * A group's report on copying its state to the acceptors of configuration number `era`, in reply to `GroupMigrationRequest`. `waitsFor`
 * describes what remains, and is undefined once the previous acceptors are no longer needed.
 */
export interface GroupMigrationResponse {
  readonly kind: 'synod:groupMigrationResponse';
  readonly group: string;
  readonly era: number;
  readonly waitsFor: string | undefined;
}

/**
 * Dependent groups: the groups without a log of their own, such as registers, that inherit the membership of a log on the same nodes. A
 * role of the log forwards the membership to them. The leader also waits for their state migration before any old member may be shut down.
 * (`RULES.md` §3.6)
 */
export class DependentGroups {
  readonly #migrationReplies = new Map<string, GroupMigrationResponse>();

  constructor(
    private readonly context: Pick<ActorContext, 'self' | 'address'>,
    private readonly effects: Effects<MembershipUpdate | GroupMigrationRequest>,
    private readonly groups: readonly DependentGroup[],
  ) {}

  /** Forwards the membership to the groups that inherit it. Each of their roles gets it from a role of this group on the same node. */
  forwardMembership(membership: Membership): void {
    const { self, address } = this.context;
    const targetRoles = self.role === 'acceptor' ? ['acceptor'] : self.role === 'proposer' ? ['proposer', 'caller', 'learner'] : [];
    for (const { name, roles } of this.#groupsIn(membership.newest))
      for (const role of targetRoles)
        if (roles.includes(role)) this.effects.send(address(role, self.node, name), { kind: 'members', membership });
  }

  /**
   * Returns true once every group that inherits this log's membership has copied its state from the old acceptors to the new ones. Asks the
   * groups that have not finished to continue.
   */
  haveMigrated(membership: Membership): boolean {
    const { self, address } = this.context;
    const pending = this.#groupsIn(membership.newest).filter(({ name }) => !this.#hasMigrated(name, membership));
    for (const { name } of pending) this.effects.send(address('proposer', self.node, name), { kind: 'takeStates', membership });
    return pending.length === 0;
  }

  /**
   * Returns the names of the groups that will follow this log through the membership change after configuration `newest`. A group that
   * missed an earlier change never copied its state to the new acceptors, so it stays excluded.
   */
  groupsAfter(newest: Configuration): readonly string[] {
    return (newest.version === 0 ? this.groups.filter(({ onlyIfListed }) => !onlyIfListed) : this.#groupsIn(newest)).map(
      ({ name }) => name,
    );
  }

  /** Returns the names of the groups that name no log, if the next membership change is the first, which would exclude them for good. */
  groupsLeftOutAfter({ version }: Configuration): readonly string[] {
    return version === 0 ? this.groups.filter(({ onlyIfListed }) => onlyIfListed).map(({ name }) => name) : [];
  }

  /**
   * Returns true if a membership change alters the proposers while some group inherits this log's membership. The change then needs a full
   * reconfiguration (a new era), as for new acceptors, because registers require a fixed set of proposers between reconfigurations.
   */
  needNewEra(newest: Configuration, next: Pick<Configuration, 'members'>): boolean {
    const proposers = (of: Pick<Configuration, 'members'>): string =>
      membersWithRole(of, 'proposer')
        .map(({ node, data }) => voterKey(node, data))
        .toSorted()
        .join();
    return this.groupsAfter(newest).length > 0 && proposers(newest) !== proposers(next);
  }

  /**
   * Checks a proposed membership change against the groups that inherit this log's membership. Returns why one of them cannot adopt `next`,
   * or undefined if all can. `stay` lists the acceptors of `next` that are acceptors already.
   */
  refusalReason(newest: Configuration, next: Configuration, stay: readonly Member[]): string | undefined {
    const proposers = membersWithRole(next, 'proposer');
    const nonProposers = namesOf(membersWithRole(next, 'leader').filter((member) => !proposers.includes(member)));
    for (const name of this.groupsAfter(newest)) {
      const reason =
        nonProposers.length > 0
          ? `${nonProposers.join(', ')} could lead, and needs the role proposer for that`
          : this.groups.find((group) => group.name === name)?.refuses(namesOf(membersWithRole(next, 'acceptor')), namesOf(stay));
      if (reason !== undefined) return `group ${name}, which has the same members: ${reason}`;
    }
    return undefined;
  }

  onMigrationReply(answer: GroupMigrationResponse): void {
    this.#migrationReplies.set(answer.group, answer);
  }

  /**
   * Describes, for status output, which group that inherits this log's membership is still copying its state to the new acceptors, and what
   * it waits for. Undefined if none has reported unfinished work.
   */
  waitsFor({ newest }: Membership): string | undefined {
    for (const { name } of this.#groupsIn(newest)) {
      const { era, waitsFor = '' } = this.#migrationReplies.get(name) ?? {};
      if (era === newest.era && waitsFor !== '') return `group ${name}: ${waitsFor}`;
    }
    return undefined;
  }

  #groupsIn({ followers = [] }: Configuration): readonly DependentGroup[] {
    return this.groups.filter(({ name }) => followers.includes(name));
  }

  #hasMigrated(group: string, { newest }: Membership): boolean {
    const reply = this.#migrationReplies.get(group);
    return reply?.era === newest.era && reply.waitsFor === undefined;
  }
}
