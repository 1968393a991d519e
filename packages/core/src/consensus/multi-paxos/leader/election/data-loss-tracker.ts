import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import { FOUNDER_GENERATION, hasGeneration, type Member } from '../../../../replication/log/membership.js';
import { hasRole } from '../../../membership/configuration-helpers.js';
import { voterKey } from '../../../membership/joint-quorum.js';
import type { RoundAllocator } from '../../../round-allocator.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage, NonMemberAvailable, PreVoteResponse } from '../../messages.js';
import type { MembershipView } from '../../shared/membership-view.js';
import { ANNOUNCEMENT_TTL_MS } from '../../shared/report-intervals.js';

/** Interval in ms at which a node announces the loss of its data, and the other nodes check whether it has that data again. */
const CHECK_INTERVAL_MS = 1000;

interface Loss {
  /** The lost data directory, as the membership lists it. */
  readonly data: string;
  /** Identifies the probes, so that a response from before the loss does not count. */
  readonly nonce: number;
  readonly announcedAt: number;
}

/**
 * Tracks the members that cannot lead, because they have lost their data. Their replacement needs a leader, so they count as unlisted in
 * the group's `election` part. A loss is kept while its node is down, but only in memory. (`RULES.md` §14)
 */
export class DataLossTracker {
  readonly #losses = new Map<string, Loss>();
  #isTimerRunning = false;

  /** `listed` returns the list of the group's `election` part, or undefined if it has none. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly membershipView: MembershipView,
    private readonly rounds: Pick<RoundAllocator, 'isRefused' | 'lacksFounders'>,
    private readonly listed: () => readonly string[] | undefined,
  ) {}

  /** Returns true if the node is known to lack the data with which `members` lists it. */
  readonly hasLostData = (node: string, members = this.membershipView.membership.newest.members): boolean => {
    const loss = this.#losses.get(node);
    return loss !== undefined && members.some((member) => member.node === node && member.data === loss.data);
  };

  onNonMemberAvailable({ generation }: NonMemberAvailable, { node, role }: Address): void {
    const member = this.#memberOf(node);
    if (member === undefined || member.data === generation) return;
    // The acceptor of a non-voting member announces itself although it has its data. Without a list, a voter's loss needs no tracking.
    if (role === 'acceptor' && (!hasRole(member, 'acceptor') || this.listed() === undefined)) return;
    const nonce = this.#losses.get(node)?.nonce ?? this.context.random.uint32();
    this.#losses.set(node, { data: member.data, nonce, announcedAt: this.context.now() });
    this.#scheduleCheck();
  }

  /** An acceptor responds only once the others have confirmed its data, so neither an empty nor an outdated directory ends a loss. */
  onPreVoteResponse({ nonce, by }: PreVoteResponse, { node }: Address): void {
    const loss = this.#losses.get(node);
    if (loss?.nonce === nonce && voterKey(node, by) === voterKey(node, loss.data)) this.#losses.delete(node);
  }

  /** A non-voting member has its data again if it responds, but no longer announces a loss. */
  onNodeInfoResponse({ node }: Address): void {
    const loss = this.#losses.get(node);
    if (loss === undefined || this.#isVoter(node)) return;
    if (this.context.now() - loss.announcedAt > ANNOUNCEMENT_TTL_MS) this.#losses.delete(node);
  }

  onDataDirectoryRecorded(): void {
    this.#startAnnouncing();
  }

  onMembershipUpdate(): void {
    this.#startAnnouncing();
  }

  #startAnnouncing(): void {
    if (!this.#isTimerRunning && this.#mustAnnounce) this.onDataLossTimer();
  }

  onDataLossTimer(): void {
    const { context, effects, membershipView } = this;
    const mustAnnounce = this.#mustAnnounce;
    if (mustAnnounce)
      for (const node of membershipView.mayLead)
        effects.send(context.address('leader', node), { kind: Kind.nonMemberAvailable, generation: context.generation });
    const era = membershipView.membership.newest.era || undefined;
    for (const [node, { nonce }] of this.#losses)
      if (!this.hasLostData(node)) this.#losses.delete(node);
      else if (this.#isVoter(node)) effects.send(context.address('acceptor', node), { kind: Kind.preVote, nonce, silence: 0, era });
      else effects.send(context.address('leader', node), { kind: Kind.nodeInfoRequest });
    this.#isTimerRunning = false;
    if (mustAnnounce || this.#losses.size > 0) this.#scheduleCheck();
  }

  /** True if this node has the role `leader`, but not the data that the cluster has on record. */
  get hasLostOwnData(): boolean {
    const { self, generation } = this.context;
    const member = this.#memberOf(self.node);
    if (member === undefined || !hasRole(member, 'leader')) return false;
    const cannotEnrol = this.rounds.isRefused || (!this.#isVoter(self.node) && this.rounds.lacksFounders(this.#votingFounders));
    return !hasGeneration(member, generation, { ifFounder: !cannotEnrol });
  }

  /** The only voters that can confirm or refuse a founder's data. (`RULES.md` §10) */
  get #votingFounders(): readonly string[] {
    return this.membershipView.acceptors.filter((node) => this.#memberOf(node)?.data === FOUNDER_GENERATION);
  }

  /** A voter's acceptor announces the loss too, but does not always repeat that for the members that restart. */
  get #mustAnnounce(): boolean {
    const { node } = this.context.self;
    return this.hasLostOwnData && (!this.#isVoter(node) || this.listed()?.includes(node) === true);
  }

  #scheduleCheck(): void {
    if (this.#isTimerRunning) return;
    this.#isTimerRunning = true;
    this.effects.startTimer('data loss', CHECK_INTERVAL_MS, { kind: Kind.dataLossTimer });
  }

  #memberOf(node: string): Member | undefined {
    return this.membershipView.membership.newest.members.find((member) => member.node === node);
  }

  #isVoter(node: string): boolean {
    return this.membershipView.acceptors.includes(node);
  }
}
