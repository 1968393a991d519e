import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { oneLine } from '../../../../text/one-line.js';
import type { TransferBlockedReason, TransferLeadership } from '../../../../wiring/protocol.js';
import type { MultiPaxosMessage } from '../../messages.js';
import type { ActiveLeader } from '../active-leader.js';
import type { PeerTracker } from '../peer-tracker.js';
import { PendingTransfer } from './pending-transfer.js';
import { isNodeAlive } from './quiescence.js';

/**
 * Backoff for repeated transfers to the preferred leader: `first` ms, multiplied by `times` after each attempt, because that node may be
 * unable to lead.
 */
const TRANSFER_BACKOFF = { first: 60_000, times: 4 };

const ELECTED_AGAIN = 'it was elected again';

/** Leadership transfer: hands the active leader's role to another node, once one is ready to take over. */
export class LeadershipTransfer {
  /** The earliest time for the next transfer to the preferred leader, and the backoff that follows it. */
  #inTurn = { at: Number.NEGATIVE_INFINITY, pause: TRANSFER_BACKOFF.first };
  #awaited: PendingTransfer | undefined;
  readonly #whyStays = new WeakMap<TransferLeadership, string>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly known: Pick<PeerTracker, 'roster' | 'learners' | 'truncation'>,
    /** Returns the preferred leaders, best first, or an empty list if there is no preference. */
    private readonly preferred: () => readonly string[],
    private readonly stepDown: (reason: string) => void,
  ) {}

  readonly whyStays: TransferBlockedReason = (asked) => this.#whyStays.get(asked);

  /**
   * Starts a transfer, at an operator's request or because this node is about to stop. This node keeps leading until the successor has
   * caught up, because the group would be unavailable in the meantime.
   */
  handOver(leading: ActiveLeader | undefined, asked: TransferLeadership): void {
    this.#end('another leadership transfer was requested');
    if (leading === undefined) return void this.#whyStays.set(asked, ELECTED_AGAIN);
    this.#awaited = new PendingTransfer(leading, asked, this.context.now());
    this.askAgain(leading);
  }

  /** Ends the pending transfer. `whyStays` is the reason to report if this node still leads. */
  #end(whyStays: string): void {
    if (this.#awaited !== undefined) this.#whyStays.set(this.#awaited.asked, whyStays);
    this.#awaited = undefined;
  }

  /** Polls the candidates for their progress. Called with each heartbeat. */
  askAgain(leading: ActiveLeader): void {
    if (this.#awaited === undefined) return;
    // Keep the group awake, or it might quiesce and stop polling.
    leading.wake();
    this.look(leading);
    if (this.#awaited === undefined) return;
    for (const node of this.#candidates(this.#awaited.asked.to))
      this.effects.send(this.context.address('learner', node), { kind: 'howFar' });
  }

  /** Completes or abandons the pending transfer if it is time. Called when a learner reports progress, and as time passes. */
  look(leading: ActiveLeader): void {
    const awaited = this.#awaited;
    if (awaited === undefined) return;
    if (awaited.leading !== leading) return this.#end(ELECTED_AGAIN);
    const { to, otherwise } = awaited.asked;
    const now = this.context.now();
    const candidates = this.#candidates(to);
    awaited.moveOn(now);
    const isOver = awaited.isOver(now) || candidates.length === 0;
    const near = candidates.filter((node) => this.#needsNothing(node) || awaited.isNear(this.known.learners.reportOf(node), now));
    const next = this.#furthestOf(near) ?? (isOver && otherwise === 'leave' ? this.#furthestOf(candidates) : undefined);
    if (next !== undefined) {
      this.#end(ELECTED_AGAIN);
      this.#leaveTo(next, leading, `it was asked to transfer leadership to ${next}`);
    } else if (isOver) this.#end(this.#whyNone(candidates, to, leading.commit));
  }

  /** Hands over leadership once the era that removed this node is settled. */
  retire(leading: ActiveLeader): void {
    const successor = this.#furthest;
    this.#leaveTo(successor, leading, 'this node is no longer a member');
    // Redirect the local proposer, because no other node notifies a non-member.
    this.effects.send(this.context.address('proposer'), { kind: 'leaderIs', node: successor ?? '' });
  }

  /** Transfers leadership to the preferred node while the group is idle, so that leaders are spread over the nodes. */
  giveWay(leading: ActiveLeader): void {
    const next = this.#nextInTurn(leading.commit);
    if (next !== undefined) this.#leaveTo(next, leading, `it is the turn of ${next}`);
  }

  #leaveTo(successor: string | undefined, leading: ActiveLeader, reason: string): void {
    const waiting = leading.takeRequests();
    this.stepDown(reason);
    if (successor === undefined) return;
    const next = this.context.address('leader', successor);
    this.effects.send(next, { kind: 'takeOver', ballot: leading.ballot });
    for (const request of waiting) this.effects.send(next, { ...request, hops: request.hops + 1 });
  }

  /** Returns the preferred leader, if it could take over immediately and was not offered leadership recently. */
  #nextInTurn(commit: number): string | undefined {
    const { context } = this;
    const { learners } = this.known;
    const next = this.preferred().find((node) => isNodeAlive(context, node));
    if (next === undefined || next === context.self.node || learners.executedBy(next) < commit) return undefined;
    const { at, pause } = this.#inTurn;
    if (context.now() < at) return undefined;
    this.#inTurn = { at: context.now() + pause, pause: TRANSFER_BACKOFF.times * pause };
    return next;
  }

  /** Returns the other live nodes that may lead, restricted to `wanted` if that is given. */
  #candidates(wanted: string | undefined): readonly string[] {
    return this.#successors.filter(
      (node) => node !== this.context.self.node && (node === wanted || wanted === undefined) && isNodeAlive(this.context, node),
    );
  }

  get #successors(): readonly string[] {
    const preferred = this.preferred();
    return preferred.length > 0 ? preferred : this.known.roster.mayLead;
  }

  /** Returns true if the node need not catch up, because it has no learner. */
  #needsNothing(node: string): boolean {
    return !this.known.roster.runs(node, 'learner');
  }

  #furthestOf([first, ...more]: readonly string[]): string | undefined {
    const { learners } = this.known;
    return more.reduce((best, node) => (learners.executedBy(node) > learners.executedBy(best as string) ? node : best), first);
  }

  #whyNone(candidates: readonly string[], wanted: string | undefined, commit: number): string {
    if (candidates.length === 0) {
      if (wanted === undefined) return 'no other eligible node responds';
      return `${oneLine(wanted)} ${this.#successors.includes(wanted) ? 'does not respond' : 'is not eligible to lead'}`;
    }
    const { learners, truncation } = this.known;
    const lacks = candidates.map((node) => {
      const next = learners.executedBy(node);
      const megabytes = Math.floor(truncation.bytesFrom(next) / 1e6);
      return `${node} lacks ${Math.max(0, commit - next)} slots of the log${megabytes > 0 ? `, at least ${megabytes} MB` : ''}`;
    });
    return `${lacks.join('; ')}. Wait until it is ready, and try again`;
  }

  /** The successor of a removed leader: the other member that has executed the most. */
  get #furthest(): string | undefined {
    const preferred = this.preferred();
    const others = this.known.roster.leaders.filter(
      (node) => node !== this.context.self.node && (preferred.length === 0 || preferred.includes(node)),
    );
    return others.sort((a, b) => this.known.learners.executedBy(b) - this.known.learners.executedBy(a))[0];
  }
}
