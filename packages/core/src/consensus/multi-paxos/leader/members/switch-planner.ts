import type { ActorContext } from '../../../../actor/actor.js';
import { hash32 } from '../../../../encoding/hash32.js';
import type { QuorumRule } from '../../../../replication/log/membership.js';
import { definedFields } from '../../../../status/defined-fields.js';
import type { Rollback } from '../../../../status/group-status.js';
import type { MembershipView } from '../../shared/membership-view.js';
import { isSwitched, type ProgramQuorums, ruleKey } from '../../shared/protocol-switch.js';
import type { LeaderPreference } from '../election/leader-preference.js';
import type { NodeInfoPoller } from '../peers/node-info-poller.js';

/** The leader's next step towards the quorums that the members' programs ask for. It is empty if they are active. */
export interface SwitchPlan {
  readonly rule?: QuorumRule;
  /** The warning to log when that rule is written. */
  readonly warning?: string;
  /** The members that do not ask for the same quorums as this node. */
  readonly waitsFor?: readonly string[];
  /** Why the rule cannot take effect. */
  readonly problem?: string;
}

/** Returns a number that is equal on nodes whose programs ask for the same quorums. Undefined if this node's program does not switch. */
export const wantedQuorumsHash = ({ program, membership }: MembershipView): number | undefined =>
  program && hash32(ruleKey(program.wanted(membership.newest)));

/**
 * Decides when a leader changes the quorums, and with them the protocol. It acts on reports that may be stale, which cannot affect safety:
 * a switch is an ordinary reconfiguration. (`RULES.md` §4.5, W4 and W5)
 */
export class SwitchPlanner {
  #hasWarned = false;

  constructor(
    private readonly context: Pick<ActorContext, 'self' | 'logger'>,
    private readonly membershipView: MembershipView,
    private readonly program: ProgramQuorums,
    private readonly nodeInfo: NodeInfoPoller,
  ) {}

  plan(): SwitchPlan {
    const { membership, members } = this.membershipView;
    const { newest } = membership;
    // A member that was rolled back cannot vote, so the rollback does not wait for the others.
    const lacking = isSwitched(newest) ? members.filter((node) => this.nodeInfo.wantedQuorumsOf(node) === 'none') : [];
    if (lacking.length > 0) {
      const { rule, isFallback } = this.program.rollback(newest);
      const fallback = isFallback ? ', because the ones from before the switch no longer fit the members' : '';
      const warning = `the program of ${lacking.join(', ')} lacks the active protocol, so the group switches back. It gets the quorums ${rule.name}${fallback}`;
      return { rule, warning };
    }
    const wanted = this.program.wanted(newest);
    if (typeof wanted === 'string') return { problem: wanted };
    if (ruleKey(wanted) === ruleKey(this.program.active(newest))) return {};
    const leftOut = this.membershipView.followers?.groupsLeftOutAfter(newest) ?? [];
    if (leftOut.length > 0) return this.#waitForMembersOf(leftOut);
    const hash = wantedQuorumsHash(this.membershipView);
    const waitsFor = members.filter((node) => this.nodeInfo.wantedQuorumsOf(node) !== hash);
    return waitsFor.length > 0 ? { waitsFor } : { rule: wanted };
  }

  #waitForMembersOf(groups: readonly string[]): SwitchPlan {
    const { group } = this.context.self;
    const problem = `the switch waits, because it could fix the members of ${groups.join(', ')} for good, so that no node could be replaced. Add the option membersOf there, with the name of the log to follow, and restart the members one at a time`;
    if (!this.#hasWarned) this.context.logger.warn(problem, { group });
    this.#hasWarned = true;
    return { problem };
  }

  rollback(preference: LeaderPreference): Rollback | undefined {
    const { membership, members } = this.membershipView;
    if (!isSwitched(membership.newest)) return undefined;
    const isUp = (node: string): boolean =>
      node === this.context.self.node || (this.nodeInfo.isResponsive(node) && !preference.hasLostData(node));
    const { rule } = this.program.rollback(membership.newest);
    const needs = this.#neededMembers(rule, preference, isUp);
    if (needs.length === 0) return { rolls: 1, quorums: rule.name, needs };
    const missing = members.filter((node) => !isUp(node));
    const outage = missing.length > 0 ? { missing, needs: this.#neededMembers(rule, preference, () => true) } : undefined;
    return definedFields<Rollback>({ rolls: 2, quorums: rule.name, needs, outage });
  }

  /** Returns each member without which the others that are up cannot vote or lead. Returns all if too few are up for a quorum of `rule`. */
  #neededMembers(rule: QuorumRule, preference: LeaderPreference, isUp: (node: string) => boolean): readonly string[] {
    const { membership, members, acceptors, leaders, quorum } = this.membershipView;
    const { newest } = membership;
    const listed = preference.listedLeadersOf(newest);
    const earlier = this.membershipView.validatedVoters({ ...newest, quorums: rule }).quorum;
    const responding = new Set(acceptors.filter(isUp));
    const canReturn = earlier.isPhase1(responding) && earlier.isPhase2(responding);
    return members.filter((absent) => {
      const isLeft = (node: string): boolean => node !== absent && isUp(node);
      const voters = new Set(acceptors.filter(isLeft));
      return !(canReturn && quorum.isPhase1(voters) && quorum.isPhase2(voters) && (listed.length > 0 ? listed : leaders).some(isLeft));
    });
  }
}
