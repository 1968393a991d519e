import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';
import { isNodeAlive } from '../../shared/peer-liveness.js';
import type { PeerTracker } from '../peer-tracker.js';
import { CUT_PROBATION_MS, type LeaderPreference } from './leader-preference.js';

const REQUEST_INTERVAL_MS = 500;

/** The groups of a node, in one thread, whose leader it knows. */
class GroupsWithLeader extends Set<string> {}

/**
 * Requests leadership while this node is preferred to the leader, and is ready to replace it. A node that lags, stops or reaches no quorum
 * requests nothing. The leader's `LeaderPreference` decides. (`RULES.md` §14)
 */
export class LeadershipRequester {
  readonly #groupsWithLeader: GroupsWithLeader | undefined;
  #isTimerRunning = false;
  #isStopping = false;
  #leaderNode: string | undefined;
  /** When this node last found a leader after having none, or lost it. */
  #contactChangedAt = Number.NEGATIVE_INFINITY;
  #readySince: number | undefined;
  /** The commit index at the last two checks. The learner's state is one check old, so it is compared with the older one. */
  #commits: readonly [older: number, newer: number] = [0, 0];

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly leader: { readonly commit: number; readonly mayCampaign: boolean },
    private readonly peers: Pick<PeerTracker, 'membershipView' | 'learners'>,
    private readonly preference: LeaderPreference,
  ) {
    this.#groupsWithLeader = context.shared?.(GroupsWithLeader);
  }

  setLeader(node: string | undefined): void {
    const { group } = this.context.self;
    if (node === undefined) this.#groupsWithLeader?.delete(group);
    else this.#groupsWithLeader?.add(group);
    if ((node === undefined) !== (this.#leaderNode === undefined)) this.#contactChangedAt = this.context.now();
    this.#leaderNode = node;
    this.scheduleCheck();
  }

  onNodeStopping(): void {
    this.#isStopping = true;
  }

  scheduleCheck(): void {
    if (this.#isTimerRunning || !this.preference.isEnforced) return;
    this.#isTimerRunning = true;
    this.effects.startTimer('leadership request', REQUEST_INTERVAL_MS, { kind: Kind.leadershipRequestTimer });
  }

  onLeadershipRequestTimer(): void {
    const { context, peers } = this;
    this.#isTimerRunning = false;
    const possibleLeaders = this.#leaderNode === undefined ? peers.membershipView.mayLead : [this.#leaderNode];
    const outranked = possibleLeaders.filter((node) => this.preference.outranks(context.self.node, node));
    this.#readySince = outranked.length > 0 && this.#isReady ? (this.#readySince ?? context.now()) : undefined;
    if (outranked.length === 0) return;
    if (this.#readySince !== undefined) for (const node of outranked) this.#request(node, Math.floor(context.now() - this.#readySince));
    this.#commits = [this.#commits[1], this.leader.commit];
    peers.learners.requestLocalState();
    this.scheduleCheck();
  }

  get #isReady(): boolean {
    const { membershipView, learners } = this.peers;
    const { acceptors, quorum, pendingChange, obstacle } = membershipView;
    const { next, isRepairing } = learners.localState;
    if (this.#isStopping || isRepairing || !this.leader.mayCampaign || (pendingChange ?? obstacle) !== undefined) return false;
    // Without a leader, the learner may be unable to catch up. Phase 1 then recovers the entries from the acceptors.
    if (this.#leaderNode !== undefined && membershipView.runsRole(this.context.self.node, 'learner') && next < this.#commits[0])
      return false;
    const reachable = new Set(acceptors.filter((node) => isNodeAlive(this.context, node)));
    return quorum.isPhase1(reachable) && quorum.isPhase2(reachable);
  }

  #request(to: string, readyMs: number): void {
    const { context, effects } = this;
    const unchangedMs = Math.floor(context.now() - this.#contactChangedAt);
    const isCutOff = this.#leaderNode === undefined && unchangedMs >= CUT_PROBATION_MS;
    if (this.#leaderNode !== undefined) {
      const request = { node: context.self.node, readyMs: Math.min(readyMs, unchangedMs), isCutOff };
      effects.send(context.address('leader', to), { kind: Kind.leadershipRequest, ...request });
    }
    // If this node knows no leader at all, the leaders are united beyond the cut, and serve there.
    if (this.#groupsWithLeader?.size === 0 && !context.hasOtherThreads) return;
    // A node that follows the leader uses the witnesses too, because the link may be cut in only one direction.
    for (const witness of this.peers.membershipView.witnesses)
      if (witness !== context.self.node && witness !== to)
        effects.send(context.address('acceptor', witness), { kind: Kind.relayLeadershipRequest, to, readyMs, isCutOff });
  }
}
