import type { ActorContext } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import { errorFrom } from '../../errors.js';
import type { Configuration, Member, Membership } from '../../replication/membership.js';
import type { FollowingGroup } from '../../wiring/following.js';
import type { Quorums } from '../quorum.js';
import { playing } from './configuration.js';
import { voterKey } from './electorate.js';

/** As `Refuses` says, for a group whose quorums are made by this rule. */
export const refusal = (quorumsOf: Quorums, acceptors: readonly string[], stay: readonly string[]): string | undefined => {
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

/** To any role, of the log or of a group that follows it: the log has decided that these are the members. */
export interface MembersTold {
  readonly kind: 'members';
  readonly membership: Membership;
}

/**
 * Local, from the leader of the log to the proposer of a group that follows: the newest members vote, so take over what those before them
 * hold. It is sent again and again, and answered each time.
 */
export interface TakeStates {
  readonly kind: 'takeStates';
  readonly membership: Membership;
}

/** The answer. `waitsFor`: what is still to be done, in words; undefined if the acceptors before `era` are not needed any more. */
export interface StatesTaken {
  readonly kind: 'statesTaken';
  readonly group: string;
  readonly era: number;
  readonly waitsFor: string | undefined;
}

/**
 * The groups on the nodes of a log that have none of their own, such as registers: their members are those of the log. One role of the log
 * tells them what it knows; at the leader, it waits for them before anybody may be turned off. (`RULES.md` §3.6)
 */
export class Followers {
  readonly #taken = new Map<string, StatesTaken>();

  constructor(
    private readonly context: Pick<ActorContext, 'self' | 'address'>,
    private readonly effects: Effects<MembersTold | TakeStates>,
    private readonly groups: readonly FollowingGroup[],
  ) {}

  /** Each role hears it from one that plays on the same nodes. */
  tell(membership: Membership): void {
    const { self, address } = this.context;
    const told = self.role === 'acceptor' ? ['acceptor'] : self.role === 'proposer' ? ['proposer', 'caller', 'learner'] : [];
    for (const { name, roles } of this.#in(membership.newest))
      for (const role of told) if (roles.includes(role)) this.effects.send(address(role, self.node, name), { kind: 'members', membership });
  }

  /** Whether they need the acceptors before the newest ones no more. Asks those that did. */
  haveTakenStates(membership: Membership): boolean {
    const { self, address } = this.context;
    const left = this.#in(membership.newest).filter(({ name }) => !this.#isDone(name, membership));
    for (const { name } of left) this.effects.send(address('proposer', self.node, name), { kind: 'takeStates', membership });
    return left.length === 0;
  }

  /** Those that follow from `newest` to the next configuration: what was not taken over once is missing from then on. */
  after(newest: Configuration): readonly string[] {
    return (newest.version === 0 ? this.groups.filter(({ onlyIfListed }) => !onlyIfListed) : this.#in(newest)).map(({ name }) => name);
  }

  /** Whether these are other proposers: at the ballots of an era, registers have one set of them. */
  needNewEra(newest: Configuration, next: Pick<Configuration, 'members'>): boolean {
    const proposers = (of: Pick<Configuration, 'members'>): string =>
      playing(of, 'proposer')
        .map(({ node, data }) => voterKey(node, data))
        .toSorted()
        .join();
    return this.after(newest).length > 0 && proposers(newest) !== proposers(next);
  }

  /** Why one of them cannot follow to the next configuration; undefined if all can. `stay`: the acceptors that are so already. */
  refuse(newest: Configuration, next: Configuration, stay: readonly Member[]): string | undefined {
    const proposers = playing(next, 'proposer');
    const idle = namesOf(playing(next, 'leader').filter((member) => !proposers.includes(member)));
    for (const name of this.after(newest)) {
      const reason =
        idle.length > 0
          ? `${idle.join(', ')} could lead, and needs the role proposer for that`
          : this.groups.find((group) => group.name === name)?.refuses(namesOf(playing(next, 'acceptor')), namesOf(stay));
      if (reason !== undefined) return `group ${name}, which has the same members: ${reason}`;
    }
    return undefined;
  }

  answered(answer: StatesTaken): void {
    this.#taken.set(answer.group, answer);
  }

  /** In words; undefined if they need nobody. */
  waitsFor({ newest }: Membership): string | undefined {
    for (const { name } of this.#in(newest)) {
      const { era, waitsFor = '' } = this.#taken.get(name) ?? {};
      if (era === newest.era && waitsFor !== '') return `group ${name}: ${waitsFor}`;
    }
    return undefined;
  }

  #in({ followers = [] }: Configuration): readonly FollowingGroup[] {
    return this.groups.filter(({ name }) => followers.includes(name));
  }

  #isDone(group: string, { newest }: Membership): boolean {
    const known = this.#taken.get(group);
    return known?.era === newest.era && known.waitsFor === undefined;
  }
}
