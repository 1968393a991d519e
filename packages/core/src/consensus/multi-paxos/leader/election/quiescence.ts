import type { ActorContext } from '../../../../actor/actor.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import { hasNodeHeartbeats, isNodeAlive } from '../../shared/peer-liveness.js';
import type { Placement } from '../../shared/role-placement.js';

/** Number of heartbeat intervals without activity after which a leader may stop sending heartbeats (quiesce). */
const QUIESCE_AFTER_HEARTBEATS = 8;
/**
 * Max time in ms that an idle leader sends no heartbeats. It then wakes for one heartbeat, and does all the periodic work that goes with
 * one.
 */
const MAX_QUIESCE_MS = 300_000;
/**
 * Max time in ms that followers of an idle leader rely only on its node's heartbeats. Longer than `MAX_QUIESCE_MS`, in case the leader's
 * occasional own heartbeat was lost.
 */
export const MAX_FOLLOWER_QUIESCE_MS = 2.5 * MAX_QUIESCE_MS;

/**
 * Quiescence: decides when the active leader of an idle group stops sending heartbeats. Safety does not depend on this, only on ballots.
 *
 * The rule: **a leader is quiesced only while every member has confirmed its commit index, or its node is silent.** An acceptor confirms by
 * replying to a heartbeat that invites it to quiesce, and any other replica by its progress report. (`RULES.md` §14)
 *
 * A group quiesces only if its nodes send node heartbeats, because older versions wait for the leader's heartbeats.
 */
export class Quiescence {
  #busyAt: number;
  #isInviting = false;
  /**
   * The number of the first heartbeat that announced that this leader will stop its heartbeats. A reply to it or a later one counts as
   * agreement.
   */
  #round: number | undefined;
  /** The acceptors that have acknowledged that this leader will stop its heartbeats. */
  readonly #agreed = new Set<string>();
  #isQuiesced = false;
  /** The slot after the leader's last proposal, as of the previous heartbeat. A change shows that the group is not idle. */
  #next = 0;
  /** When `#next` last changed, or the read replicas were last polled. */
  #polledAt: number;
  /** By node, the slot below which its current process has reported to have executed everything. */
  readonly #executed = new Map<string, number>();

  constructor(
    private readonly context: ActorContext,
    private readonly placement: Pick<Placement, 'acceptors' | 'leaders' | 'learners' | 'remoteLearners'>,
    private readonly options: Pick<MultiPaxosOptions, 'heartbeat'>,
  ) {
    this.#busyAt = this.#polledAt = context.now();
  }

  /** True while the leader is quiesced and sends no heartbeats. */
  get isQuiesced(): boolean {
    return this.#isQuiesced;
  }

  /** Time in ms since the last activity. 0 unless the leader is quiesced. */
  get idleMs(): number {
    return this.#isQuiesced ? this.context.now() - this.#busyAt : 0;
  }

  /** Delay in ms until the leader's next heartbeat timer. */
  get heartbeatDelayMs(): number {
    return this.#isQuiesced ? MAX_QUIESCE_MS : this.options.heartbeat;
  }

  /** The acceptors whose nodes are alive. */
  get liveAcceptors(): ReadonlySet<string> {
    return new Set(this.placement.acceptors.filter((node) => isNodeAlive(this.context, node)));
  }

  /** Records that the group is active: resumes heartbeats, and restarts the idle time after which the leader may stop them. */
  recordActivity(): void {
    this.#busyAt = this.context.now();
    this.#isInviting = false;
    this.resume();
  }

  /** Ends quiescence, so that heartbeats are sent again. */
  resume(): void {
    this.#isQuiesced = false;
    this.#round = undefined;
    this.#agreed.clear();
  }

  /**
   * Decides whether the leader stops its heartbeats because the group is idle. Called before each heartbeat, which is skipped in that case.
   * `next` is the slot after the last proposal, and `isResponsive` returns whether a node has replied recently.
   */
  quiesceIfIdle(isIdle: boolean, next: number, isResponsive: (node: string) => boolean): void {
    if (!isIdle || next !== this.#next) this.recordActivity();
    const { context, options, placement } = this;
    if (next !== this.#next) this.#polledAt = context.now();
    this.#next = next;
    this.#isInviting = context.now() - this.#busyAt >= QUIESCE_AFTER_HEARTBEATS * options.heartbeat && this.#mayQuiesce(isResponsive);
    if (!this.#isInviting) {
      // The next heartbeat withdraws the invitation, so the acceptors must agree again.
      this.resume();
      context.watchNodes?.();
    }
    const isSettled = (node: string): boolean =>
      placement.acceptors.includes(node) && isResponsive(node) ? this.#agreed.has(node) : !this.#isAwaited(node);
    this.#isQuiesced =
      this.#isInviting && this.#round !== undefined && placement.acceptors.every(isSettled) && placement.remoteLearners.every(isSettled);
  }

  /**
   * Returns the live read replicas that must now be sent the commit index and asked for their progress, because they get each decision only
   * once. This applies whenever the log has stopped growing, even if the leader cannot quiesce.
   */
  takeReplicasToPoll(): readonly string[] {
    const now = this.context.now();
    if (now - this.#polledAt < QUIESCE_AFTER_HEARTBEATS * this.options.heartbeat) return [];
    this.#polledAt = now;
    return this.placement.remoteLearners.filter((node) => this.#isAwaited(node));
  }

  /** Returns true if the node is a member that is not known to have the commit index. */
  isUnconfirmed(node: string): boolean {
    const { acceptors, learners } = this.placement;
    return (
      (acceptors.includes(node) || learners.includes(node)) && !this.#agreed.has(node) && (this.#executed.get(node) ?? -1) < this.#next
    );
  }

  onProgressReport(node: string, applied: number): void {
    this.#executed.set(node, applied);
  }

  /** Discards the confirmations of a node, which may not have been durable. */
  onRestart(node: string): void {
    this.#agreed.delete(node);
    this.#executed.delete(node);
  }

  /**
   * Returns true if a heartbeat to this node should announce that the leader is about to stop its heartbeats, otherwise undefined. For an
   * acceptor, `round` is the number of that heartbeat.
   */
  announcesIdleTo(node: string, round?: number): true | undefined {
    if (!this.#isInviting) return undefined;
    this.#round ??= round;
    return isNodeAlive(this.context, node) || undefined;
  }

  onHeartbeatAck(node: string, round: number): void {
    if (this.#round !== undefined && round >= this.#round) this.#agreed.add(node);
  }

  #isAwaited(node: string): boolean {
    return this.isUnconfirmed(node) && isNodeAlive(this.context, node);
  }

  #mayQuiesce(isResponsive: (node: string) => boolean): boolean {
    const { acceptors, leaders, learners } = this.placement;
    // A leader without a local learner cannot quiesce, because it must monitor the learners of other nodes.
    if (!hasNodeHeartbeats(this.context) || !learners.includes(this.context.self.node)) return false;
    // Check the liveness of every node, without stopping early, because node-level heartbeats are sent only to nodes that were checked.
    return [...acceptors, ...leaders].filter((node) => !isNodeAlive(this.context, node) && isResponsive(node)).length === 0;
  }
}
