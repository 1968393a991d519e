import type { ActorContext } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import { errorFrom } from '../../errors.js';
import type { Configuration, Member, Membership } from '../../replication/log/membership.js';
import type { DependentGroup } from '../../wiring/dependent-group.js';
import type { Quorums } from '../quorum.js';
import { membersWithRole } from './configuration.js';
import { voterKey } from './joint-quorum.js';

/**
 * Implements `AcceptorChangeCheck` for a group with the quorum rule `quorumsOf`: returns why it cannot move to these acceptors, or undefined if it can.
 */
export const acceptorChangeRefusal = (quorumsOf: Quorums, acceptors: readonly string[], stay: readonly string[]): string | undefined => {
  try {
    const quorum = quorumsOf(acceptors);
    const staying = new Set(stay);
    if (quorum.isPhase1(staying) && quorum.isPhase2(staying)) return undefined;
    return `the nodes that stay (${stay.join(', ') || 'none'}) would be no quorum of the new ones. Change fewer at a time`;
  } catch (error) {
    return errorFrom(error).message;
  }
};

const namesOf = (members: readonly Member[]): readonly string[] => members.map(({ node }) => node);

/** Notifies a role, of the log or of a dependent group, of the membership that the log has decided. */
export interface MembershipUpdate {
  readonly kind: 'members';
  readonly membership: Membership;
}

/**
 * Local message from the log's leader to the proposer of a dependent group: the newest members are voting, so migrate the state from the
 * previous ones. It is sent repeatedly, and answered each time.
 */
export interface MigrateStateRequest {
  readonly kind: 'takeStates';
  readonly membership: Membership;
}

/**
 * Reply to `MigrateStateRequest`. `waitsFor` describes the remaining work, and is undefined once the acceptors before `era` are no longer needed.
 */
export interface MigrateStateResponse {
  readonly kind: 'statesTaken';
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
  readonly #taken = new Map<string, MigrateStateResponse>();

  constructor(
    private readonly context: Pick<ActorContext, 'self' | 'address'>,
    private readonly effects: Effects<MembershipUpdate | MigrateStateRequest>,
    private readonly groups: readonly DependentGroup[],
  ) {}

  /** Forwards the membership to the dependent groups. Each role gets it from a log role that runs on the same nodes. */
  tell(membership: Membership): void {
    const { self, address } = this.context;
    const told = self.role === 'acceptor' ? ['acceptor'] : self.role === 'proposer' ? ['proposer', 'caller', 'learner'] : [];
    for (const { name, roles } of this.#in(membership.newest))
      for (const role of told) if (roles.includes(role)) this.effects.send(address(role, self.node, name), { kind: 'members', membership });
  }

  /** True once every dependent group has migrated its state off the old acceptors. Sends `takeStates` to the groups that have not. */
  haveTakenStates(membership: Membership): boolean {
    const { self, address } = this.context;
    const left = this.#in(membership.newest).filter(({ name }) => !this.#isDone(name, membership));
    for (const { name } of left) this.effects.send(address('proposer', self.node, name), { kind: 'takeStates', membership });
    return left.length === 0;
  }

  /**
   * Returns the groups that follow from `newest` into the next configuration. A group that missed one migration lacks that state for good,
   * and stays excluded.
   */
  after(newest: Configuration): readonly string[] {
    return (newest.version === 0 ? this.groups.filter(({ onlyIfListed }) => !onlyIfListed) : this.#in(newest)).map(({ name }) => name);
  }

  /** Returns true if the change needs a new era because it changes the proposers. Registers have a fixed set of proposers within an era. */
  needNewEra(newest: Configuration, next: Pick<Configuration, 'members'>): boolean {
    const proposers = (of: Pick<Configuration, 'members'>): string =>
      membersWithRole(of, 'proposer')
        .map(({ node, data }) => voterKey(node, data))
        .toSorted()
        .join();
    return this.after(newest).length > 0 && proposers(newest) !== proposers(next);
  }

  /**
   * Returns why a dependent group cannot move to the next configuration, or undefined if all can. `stay` lists the next configuration's
   * acceptors that are acceptors already.
   */
  refuse(newest: Configuration, next: Configuration, stay: readonly Member[]): string | undefined {
    const proposers = membersWithRole(next, 'proposer');
    const idle = namesOf(membersWithRole(next, 'leader').filter((member) => !proposers.includes(member)));
    for (const name of this.after(newest)) {
      const reason =
        idle.length > 0
          ? `${idle.join(', ')} could lead, and needs the role proposer for that`
          : this.groups.find((group) => group.name === name)?.refuses(namesOf(membersWithRole(next, 'acceptor')), namesOf(stay));
      if (reason !== undefined) return `group ${name}, which has the same members: ${reason}`;
    }
    return undefined;
  }

  answered(answer: MigrateStateResponse): void {
    this.#taken.set(answer.group, answer);
  }

  /** Describes the migration that a dependent group is still waiting for, or returns undefined if there is none. */
  waitsFor({ newest }: Membership): string | undefined {
    for (const { name } of this.#in(newest)) {
      const { era, waitsFor = '' } = this.#taken.get(name) ?? {};
      if (era === newest.era && waitsFor !== '') return `group ${name}: ${waitsFor}`;
    }
    return undefined;
  }

  #in({ followers = [] }: Configuration): readonly DependentGroup[] {
    return this.groups.filter(({ name }) => followers.includes(name));
  }

  #isDone(group: string, { newest }: Membership): boolean {
    const known = this.#taken.get(group);
    return known?.era === newest.era && known.waitsFor === undefined;
  }
}
