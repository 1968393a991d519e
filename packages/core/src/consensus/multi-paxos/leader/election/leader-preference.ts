import type { ActorContext } from '../../../../actor/actor.js';
import type { Configuration, Member } from '../../../../replication/log/membership.js';
import { membersWithRole } from '../../../membership/configuration-helpers.js';
import type { LeadershipRequest, SuspendPreference } from '../../messages.js';
import type { MembershipView } from '../../shared/membership-view.js';
import { isNodeAlive, lastHeartbeatOf } from '../../shared/peer-liveness.js';

/** Time for which a preferred node must have been ready before a busy leader yields to it. */
const PROBATION_MS = 10_000;
/** The same across a cut, where it is shorter because no node serves all groups meanwhile. */
export const CUT_PROBATION_MS = 2000;
/** A node's probation grows by this factor with each leadership that it loses early, at most `MAX_EARLY_LOSSES` times. */
const PROBATION_FACTOR = 3;
const MAX_EARLY_LOSSES = 4;
/** Time after a transfer within which a loss of leadership counts as early. */
const EARLY_LOSS_MS = 300_000;
/** Time for which a transfer that an operator has requested suspends the preference. */
const SUSPENSION_MS = 300_000;

/** The part of `ActiveLeader` that decides whether it yields. */
interface LeaderTerm {
  readonly since: number;
  readonly isQuiesced: boolean;
}

/** The way by which a request has reached the leader. */
type Route = 'direct' | 'relayed';

/** Decides whether the leader grants the `LeadershipRequest` of a preferred node. (`RULES.md` §14) */
export class LeaderPreference {
  #suspendedUntil = Number.NEGATIVE_INFINITY;
  /** True while this node is drained, unless the operator has transferred this group to it since. */
  isSelfDrained = false;
  /**
   * By route and node, the time of the last grant, and the number of grants since the node last kept its leadership. The routes count
   * separately, so that earlier restarts do not prolong the outage of a cut.
   */
  readonly #grants = new Map<`${Route} ${string}`, { readonly at: number; readonly count: number }>();

  constructor(
    private readonly context: ActorContext,
    private readonly membershipView: Pick<MembershipView, 'witnesses' | 'leaders' | 'preferredLeaders' | 'acceptors' | 'quorum'>,
    /** Returns the list of the group's `election` part, by default for the current leaders, or undefined if it has none. */
    private readonly listed: (leaders?: readonly string[]) => readonly string[] | undefined,
    /** Returns true if a node is known to have lost the data with which `members`, by default the current ones, lists it. */
    readonly hasLostData: (node: string, members?: readonly Member[]) => boolean = () => false,
  ) {}

  /** Returns the preferred leaders, best first and drained nodes last, or an empty list if there is no preference. */
  readonly order = (): readonly string[] => {
    const order = this.#explicitOrder() ?? this.#withData(this.membershipView.preferredLeaders(this.context.self.group));
    return order.some(this.isDrained) ? order.toSorted((a, b) => Number(this.isDrained(a)) - Number(this.isDrained(b))) : order;
  };

  readonly isDrained = (node: string): boolean =>
    node === this.context.self.node ? this.isSelfDrained : lastHeartbeatOf(this.context, node)?.isDrained === true;

  /** The drained voters without which the others are no quorum. Undefined if there are none. */
  get neededDrainedVoters(): readonly string[] | undefined {
    const { acceptors, quorum } = this.membershipView;
    const needed = acceptors.filter(this.isDrained).filter((drained) => {
      const others = new Set(this.#withData(acceptors).filter((node) => node !== drained && isNodeAlive(this.context, node)));
      return !quorum.isPhase1(others) || !quorum.isPhase2(others);
    });
    return needed.length > 0 ? needed : undefined;
  }

  /** Returns the only members that may campaign in a configuration, or an empty list if `election` does not restrict them. */
  listedLeadersOf(configuration: Configuration): readonly string[] {
    const leaders = membersWithRole(configuration, 'leader').map(({ node }) => node);
    return this.listed(leaders)?.filter((node) => leaders.includes(node) && !this.hasLostData(node, configuration.members)) ?? [];
  }

  /** The listed leaders, if they are all down although a quorum is up. Otherwise undefined. */
  get awaitedLeaders(): readonly string[] | undefined {
    const { leaders, acceptors, quorum } = this.membershipView;
    const isAlive = (node: string): boolean => isNodeAlive(this.context, node);
    const listed = this.#explicitOrder()?.filter((node) => leaders.includes(node)) ?? [];
    if (listed.length === 0 || listed.some(isAlive)) return undefined;
    return quorum.isPhase1(new Set(this.#withData(acceptors).filter(isAlive))) ? listed : undefined;
  }

  /** False if the order only spreads leaders over the nodes, which is not worth a pause of a busy group. */
  get isEnforced(): boolean {
    return this.#explicitOrder() !== undefined || this.membershipView.witnesses.length > 0;
  }

  warnIfUnlisted(): void {
    const listed = this.listed();
    if (listed === undefined || this.#isUsable(listed) || listed.includes(this.context.self.node)) return;
    const warning = listed.some((node) => this.hasLostData(node))
      ? 'the nodes that election(…) lists have lost their data, so another member leads. Restore that data, or replace them if it is permanently lost'
      : 'election(…) lists no member with the role leader, so any such member leads. Update its list';
    this.context.logger.warn(warning, {
      group: this.context.self.group,
      listed: listed.join(', '),
    });
  }

  #explicitOrder(): readonly string[] | undefined {
    const listed = this.listed();
    return listed !== undefined && this.#isUsable(listed) ? this.#withData(listed) : undefined;
  }

  #withData(nodes: readonly string[]): readonly string[] {
    return nodes.filter((node) => !this.hasLostData(node));
  }

  /** Returns false for a list that would bar every member from leading, as after the removal of its last node or the loss of its data. */
  #isUsable(listed: readonly string[]): boolean {
    return listed.length === 0 || listed.some((node) => this.membershipView.leaders.includes(node) && !this.hasLostData(node));
  }

  outranks(node: string, other: string): boolean {
    return this.isEnforced && node !== other && this.order().find((each) => each === node || each === other) === node;
  }

  get isSuspended(): boolean {
    return this.context.now() < this.#suspendedUntil;
  }

  /** A transfer to the most preferred node ends a suspension. */
  onSuspendPreference({ successor }: SuspendPreference): void {
    if (successor === this.context.self.node) this.isSelfDrained = false;
    this.#suspendedUntil = this.context.now() + (successor === this.order()[0] ? 0 : SUSPENSION_MS);
    this.#grants.clear();
  }

  /** Returns true if the leader should yield to a node that reaches it directly. */
  grants(request: LeadershipRequest, leading: LeaderTerm): boolean {
    const { node, readyMs } = request;
    if (this.isSuspended || !this.outranks(node, this.context.self.node)) return false;
    if (this.#earlyLosses('direct', node, leading) === 0) return leading.isQuiesced || readyMs >= PROBATION_MS;
    return this.#hasPassed('direct', request, leading);
  }

  /** Returns true if the leader should yield to a node that reaches it through a witness. Availability overrides a suspension. */
  grantsAcrossCut(request: LeadershipRequest, leading: LeaderTerm): boolean {
    const { node, isCutOff } = request;
    const { context } = this;
    const silenceMs = context.now() - (lastHeartbeatOf(context, node)?.at ?? leading.since);
    if (!isCutOff && silenceMs < CUT_PROBATION_MS) return false;
    // Only the side with the best node gains leaders, or the two sides could swap their groups.
    const best = this.order().find((each) => each === node || isNodeAlive(context, each));
    return best === node && this.#hasPassed('relayed', request, leading);
  }

  recordGrant(route: Route, node: string, leading: LeaderTerm): void {
    const count = Math.min(MAX_EARLY_LOSSES, this.#earlyLosses(route, node, leading) + 1);
    this.#grants.set(`${route} ${node}`, { at: this.context.now(), count });
  }

  /** Counts only this leader's time in office, because a node may stay ready although its elections fail. */
  #hasPassed(route: Route, { node, readyMs }: LeadershipRequest, leading: LeaderTerm): boolean {
    const factor = PROBATION_FACTOR ** this.#earlyLosses(route, node, leading);
    return Math.min(readyMs, this.context.now() - leading.since) >= factor * (route === 'direct' ? PROBATION_MS : CUT_PROBATION_MS);
  }

  #earlyLosses(route: Route, node: string, { since }: LeaderTerm): number {
    const last = this.#grants.get(`${route} ${node}`);
    return last !== undefined && since - last.at < EARLY_LOSS_MS ? last.count : 0;
  }
}
