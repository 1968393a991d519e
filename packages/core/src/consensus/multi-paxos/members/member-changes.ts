import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { formatOfMembers } from '../../../replication/log/entry.js';
import { membersEntry, settledEntry } from '../../../replication/log/member-entries.js';
import { type Configuration, FOUNDER_GENERATION, type Membership } from '../../../replication/log/membership.js';
import { ballotName } from '../../ballot.js';
import { hasRole, membersWithRole } from '../../membership/configuration.js';
import { voterKey } from '../../membership/joint-quorum.js';
import type { ActiveLeader } from '../leader/active-leader.js';
import type { LearnerTracker } from '../leader/learner-tracker.js';
import type { NodeInfoPoller } from '../leader/node-info-poller.js';
import type { Peers } from '../leader/peers.js';
import type { ChangeMembers, MultiPaxosMessage, Newcomer, PreVoteAnswer, Progress } from '../messages.js';
import type { MultiPaxosOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { ANNOUNCEMENT_TTL_MS, JoiningNodes, type ReplacementProbe, ReplacementProbes } from './joining-nodes.js';
import { invalidRolesReason, type MemberChangeResponse, MemberChangeValidator, refused, waiting } from './member-change-validator.js';
import { ReconfigurationReadiness } from './reconfiguration-readiness.js';
import type { Roster } from './roster.js';

/**
 * Leader-side reconfiguration (membership changes). Writes a change to the log if it is feasible, starts a ballot under the new
 * configuration once its acceptors are ready, and records in the log when the old acceptors may be shut down. (`RULES.md` §4.5)
 */
export class MemberChanges {
  readonly #joiningNodes: JoiningNodes;
  #next: ReconfigurationReadiness | undefined;
  /**
   * The last settled era according to the log that learners have executed. Acceptors report an era as settled earlier, as soon as they have
   * voted for that entry.
   */
  #settled = 0;
  /**
   * The last change written to the log, with its slot and leader. Avoids a duplicate when a proposer retries before the entry is chosen.
   */
  #written: { readonly by: ActiveLeader; readonly slot: number; readonly wish: ChangeMembers; readonly next: Configuration } | undefined;
  /**
   * The id of each proposer's last change that took effect. Another operator may undo that change before the proposer asks again. If a
   * change counted as done only while in effect, the two could undo each other forever.
   */
  readonly #made = new Map<string, number>();
  readonly #questions: ReplacementProbes;
  readonly #wished: MemberChangeValidator;
  /** The time and reason of the last response. Cleared when the membership changes. */
  #answered: { readonly at: number; readonly reason: string | undefined } | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Roster,
    private readonly learners: LearnerTracker,
    private readonly facts: NodeInfoPoller,
    private readonly options: Pick<MultiPaxosOptions, 'tail' | 'format'>,
    peers: Peers,
  ) {
    this.#joiningNodes = new JoiningNodes(context, peers);
    this.#questions = new ReplacementProbes(context, effects, roster);
    this.#wished = new MemberChangeValidator(context, roster, learners, facts, this.#joiningNodes, options);
  }

  /** Handles the announcement of an acceptor whose generation is not that of a member. */
  newcomer({ generation }: Newcomer, { node }: Address): void {
    if (this.#joiningNodes.told(node, generation)) this.learners.isAnother(node);
  }

  /**
   * Returns a node's progress report, with `snapshot` set to 0 if the node has a voting member's name but a different generation than the
   * log lists (it is a former member). Reports of non-voting learners are unchanged: all their snapshots may be needed to complete a
   * change, so a new machine may substitute for a lost one.
   */
  countable(node: string, progress: Progress): Progress {
    const { by } = progress;
    const member = this.roster.membership.newest.members.find((one) => one.node === node);
    if (by === undefined || member === undefined || !hasRole(member, 'acceptor')) return progress;
    return member.data === FOUNDER_GENERATION || member.data === by ? progress : { ...progress, snapshot: 0 };
  }

  /**
   * Sends the membership to a lagging node that is not a member. A node that was removed while it was down receives nothing else, and does
   * not ask to catch up until it knows of the change.
   */
  isBehind(node: string): void {
    const { membership } = this.roster;
    if (membership.newest.members.some((member) => member.node === node) || !this.roster.runs(node, 'acceptor')) return;
    this.effects.send(this.context.address('acceptor', node), { kind: 'members', membership });
  }

  /**
   * Returns `placement` with additional learners: the local one, which may no longer be a member, and joining nodes, which receive
   * decisions so that they keep up. Nodes that have been removed since receive nothing.
   */
  withAllLearners(placement: Placement): Placement {
    const remote = (): readonly string[] => this.#joiningNodes.with(placement.remoteLearners, this.roster.membership.newest.members);
    const { node } = this.context.self;
    const { learners } = placement;
    const { roster } = this;
    return {
      ...placement,
      get leaders() {
        return roster.mayLead;
      },
      learners: learners.includes(node) || !this.roster.runs(node, 'learner') ? learners : [...learners, node],
      get remoteLearners() {
        return remote();
      },
    };
  }

  /** Records the membership that a learner has reached by executing the log. */
  executed({ newest, settled }: Membership): void {
    this.#settled = Math.max(this.#settled, settled.era);
    this.#answered = undefined;
    const { wish, next } = this.#written ?? {};
    if (wish !== undefined && next !== undefined && isSame(newest, next)) this.#made.set(wish.origin, wish.id);
  }

  /** True if the log lists this node with its current generation, so that the loss of its data would be detected. */
  get isListed(): boolean {
    const { self, generation } = this.context;
    return this.roster.membership.newest.members.some(({ node, data }) => node === self.node && data === generation);
  }

  /** True if this node may lead: it is a member, or was one before an era that is not yet settled. */
  get mayLead(): boolean {
    const { newest, before, settled } = this.roster.membership;
    const { self, generation } = this.context;
    return [newest, settled.era < newest.era ? before : undefined].some(
      (each) =>
        each &&
        membersWithRole(each, 'leader').some(
          ({ node, data }) => node === self.node && (data === FOUNDER_GENERATION || data === generation),
        ),
    );
  }

  /** True if, according to the log, the cluster no longer needs this node. */
  get isRetired(): boolean {
    return !this.mayLead && this.#settled >= this.roster.membership.newest.era;
  }

  /**
   * Advances a pending reconfiguration. Called on each heartbeat of an active leader. Returns true if the leader must start a new ballot
   * immediately.
   */
  look(activeLeader: ActiveLeader): boolean {
    const { newest } = this.roster.membership;
    if (!activeLeader.barrier.isChosen || newest.version === 0) return false;
    if (this.#settled < activeLeader.era) {
      // Dependent groups without their own log still need the old acceptors.
      if (this.roster.followers?.haveTakenStates(this.roster.membership) === false) return false;
      this.#settle(activeLeader);
      return false;
    }
    if (newest.version === activeLeader.version) return false;
    if (newest.era === activeLeader.era) return true;
    if (this.#next?.membership.newest.version !== newest.version)
      this.#next = new ReconfigurationReadiness(
        this.context,
        this.effects,
        this.roster.membership,
        this.roster.voters(newest.era),
        this.roster.voters(newest.era - 1),
      );
    this.#next.ask();
    return false;
  }

  /** Settles the leader's era once enough learners have snapshots of all slots chosen in the previous era. */
  #settle(activeLeader: ActiveLeader): void {
    // propose: the end of an era once all that was chosen before it is known, and below its floor
    const settled = activeLeader.settling.look(activeLeader.era, activeLeader.barrier.slot, (node) => this.learners.heldBelow(node));
    if (settled !== undefined) activeLeader.write((time) => settledEntry(time, ballotName(activeLeader.ballot), settled));
  }

  /** Handles an acceptor's probe response. Returns true once the acceptors are ready for a ballot in the next era. */
  probed({ nonce, by }: PreVoteAnswer, node: string): boolean {
    if (this.#next?.asks(nonce) !== true || !this.#next.answered(voterKey(node, by))) return false;
    // Responses that arrive after the quorum must not trigger another ballot.
    this.#next = undefined;
    return true;
  }

  /** Records a probe response that may show that a member is present. */
  answered(answer: PreVoteAnswer, node: string): void {
    this.#questions.answered(answer, node);
  }

  /** True if `nonce` belongs to the readiness probe for the next era. */
  asks(nonce: number): boolean {
    return this.#next?.asks(nonce) ?? false;
  }

  /** Handles a change request. The proposer repeats the request until the change is reported as done. */
  wish(wish: ChangeMembers, activeLeader: ActiveLeader): void {
    const { newest } = this.roster.membership;
    // On receiving the membership, a non-member immediately announces itself and reports its progress.
    const { membership } = this.roster;
    for (const node of named(wish))
      for (const role of ['acceptor', 'learner'] as const)
        if (this.roster.runs(node, role)) this.effects.send(this.context.address(role, node), { kind: 'members', membership });
    const answer = this.#answer(wish, activeLeader, this.#questions.ask(wish));
    this.#answered = { at: this.context.now(), reason: answer.status === 'waiting' ? answer.reason : undefined };
    this.effects.send(this.context.address('proposer', wish.origin), {
      kind: 'membersAre',
      id: wish.id,
      version: newest.version,
      ...answer,
    });
  }

  #answer(wish: ChangeMembers, activeLeader: ActiveLeader, question: ReplacementProbe): MemberChangeResponse {
    if (!this.roster.canChange) return refused('the members of this group cannot change: its protocol has no way for it');
    const format = formatOfMembers(wish);
    if (this.options.format < format)
      return refused(
        `multiPaxos({ format: ${this.options.format} }) holds the log back from format ${format}, in which ${wish.quorums ? 'quorums' : 'members'} can change`,
      );
    const { membership } = this.roster;
    const { newest, settled } = membership;
    if (this.#settled < newest.era || newest.version > activeLeader.version) return waiting(this.#waitsFor(activeLeader));
    // If this leader were shut down immediately, the group would be unavailable until another node campaigned.
    if (!this.mayLead) return waiting('another node takes the lead');
    const wasMade = this.#made.get(wish.origin) === wish.id;
    const obstacleOfRoles = invalidRolesReason(newest, wish, this.roster);
    if (obstacleOfRoles !== undefined) return wasMade ? DONE : refused(obstacleOfRoles);
    const next = this.#wished.configuration(newest, wish, question);
    if (typeof next === 'string') return waiting(next);
    if (next === newest) {
      const silent = named(wish).filter(
        (node) => this.roster.acceptors.includes(node) && !activeLeader.hasHeard(node, activeLeader.since + 1),
      );
      return silent.length > 0 ? waiting(`${silent.join(', ')} must answer`) : DONE;
    }
    // The change took effect, but a later change has overridden it.
    if (wasMade) return DONE;
    const obstacle = this.#wished.obstacle(newest, next, wish);
    if (obstacle !== undefined) return obstacle;
    const missing = activeLeader.missingFor(format, [...wish.remove, ...wish.replace]);
    if (missing.length > 0)
      return waiting(
        `${missing.join(', ')} did not say that they know other ${wish.quorums ? 'quorums' : 'members'} than those in their options: they run an older version`,
      );
    if (this.#written?.by !== activeLeader || this.#written.slot < activeLeader.commit) {
      const before = next.era === newest.era ? membership.before : newest;
      const slot = activeLeader.write((time) => membersEntry(time, ballotName(activeLeader.ballot), { newest: next, before, settled }));
      if (slot !== undefined) this.#written = { by: activeLeader, slot, wish, next };
    }
    return waiting('the change is being written to the log');
  }

  /** Returns a human-readable reason why a running or requested change is pending; undefined if there is no such change. */
  waitsFor(activeLeader: ActiveLeader): string | undefined {
    const { newest } = this.roster.membership;
    if (this.#settled < newest.era || newest.version > activeLeader.version) return this.#waitsFor(activeLeader);
    const { at, reason } = this.#answered ?? { at: 0 };
    return this.context.now() - at < ANNOUNCEMENT_TTL_MS ? reason : undefined;
  }

  /** Returns a human-readable reason why the running change has not completed. */
  #waitsFor(activeLeader: ActiveLeader): string {
    const { newest } = this.roster.membership;
    if (newest.era > activeLeader.era)
      return `voting nodes must answer: waiting for ${this.#next?.silent((node) => this.facts.answers(node)).join(', ') || 'them'}`;
    const follower = this.roster.followers?.waitsFor(this.roster.membership);
    if (follower !== undefined) return follower;
    const learners = activeLeader.settling.missing;
    return learners.length > 0 ? `waiting until ${learners.join(', ')} hold the state on disk` : 'a change is under way';
  }
}

const DONE: MemberChangeResponse = { status: 'done', reason: '' };

/** True if the configurations are equal. The version is not enough: a different change with the same version may have been chosen. */
const isSame = (one: Configuration, other: Configuration): boolean =>
  one.version === other.version && JSON.stringify([one.members, one.quorums]) === JSON.stringify([other.members, other.quorums]);

/** Returns the nodes that a request adds, replaces or assigns roles to. */
const named = ({ add, replace, roles = [] }: ChangeMembers): readonly string[] => [
  ...new Set([...add, ...replace, ...roles.map(({ node }) => node)]),
];
