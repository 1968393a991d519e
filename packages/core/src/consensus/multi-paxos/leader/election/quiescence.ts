import type { ActorContext } from '../../../../actor/actor.js';
import type { MultiPaxosOptions } from '../../options.js';
import type { Placement } from '../../placement.js';

/** Number of idle heartbeats after which a group may quiesce. */
const QUIESCE_AFTER_HEARTBEATS = 8;
/** Max time in ms that a group stays quiesced. Its leader then wakes for one heartbeat, and does all the work that goes with one. */
const MAX_QUIESCE_MS = 300_000;
/** Max time in ms that followers rely only on node heartbeats. Longer than `MAX_QUIESCE_MS`, in case the leader's heartbeat was lost. */
export const MAX_FOLLOWER_QUIESCE_MS = 2.5 * MAX_QUIESCE_MS;
/** Time in ms for which a node heartbeat shows that its node is alive. Counted from `NodeHeartbeat.at`, which allows for announced pauses. */
const NODE_HEARTBEAT_TTL_MS = 350;

type LivenessContext = Pick<ActorContext, 'now' | 'pulseOf' | 'self'>;

/** Returns true if the node is alive according to its node heartbeats. */
export const isNodeAlive = (context: LivenessContext, node: string): boolean =>
  node === context.self.node || context.now() - (context.pulseOf?.(node)?.at ?? Number.NEGATIVE_INFINITY) < NODE_HEARTBEAT_TTL_MS;

/**
 * Quiescence: decides when the active leader of an idle group stops sending heartbeats. Its heartbeats first invite the others to quiesce.
 * Once all acceptors have replied, and so know the commit index, it sends no more. Safety does not depend on this, only on ballots.
 *
 * A group quiesces only if its nodes send node heartbeats, because older versions wait for the leader's heartbeats. Nodes that are down do
 * not prevent it: when they return they see no leader and ask the acceptors, which wake it.
 */
export class Quiescence {
  #busyAt: number;
  #invites = false;
  /** The round of the first heartbeat that carried the invitation. */
  #round: number | undefined;
  /** The acceptors that have replied to the invitation. */
  readonly #agreed = new Set<string>();
  #rests = false;
  /** The slot after the last proposal, as of the last check. */
  #next = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly placement: Pick<Placement, 'acceptors' | 'leaders' | 'learners'>,
    private readonly options: Pick<MultiPaxosOptions, 'heartbeat'>,
  ) {
    this.#busyAt = context.now();
  }

  /** True while the leader is quiesced and sends no heartbeats. */
  get isResting(): boolean {
    return this.#rests;
  }

  /** Delay in ms until the leader's next heartbeat timer. */
  get pause(): number {
    return this.#rests ? MAX_QUIESCE_MS : this.options.heartbeat;
  }

  /** The acceptors whose nodes are alive. */
  get here(): ReadonlySet<string> {
    return new Set(this.placement.acceptors.filter((node) => isNodeAlive(this.context, node)));
  }

  /** Records activity, which restarts the idle period. */
  busy(): void {
    this.#busyAt = this.context.now();
    this.#invites = false;
    this.resume();
  }

  /** Ends quiescence, so that heartbeats are sent again. */
  resume(): void {
    this.#rests = false;
    this.#round = undefined;
    this.#agreed.clear();
  }

  /**
   * Decides whether to quiesce. Called before each heartbeat, which is skipped if the leader is then quiesced. `next` is the slot after the
   * last proposal, and `answers` returns whether a node has replied recently.
   */
  look(isIdle: boolean, next: number, answers: (node: string) => boolean): void {
    if (!isIdle || next !== this.#next) this.busy();
    this.#next = next;
    const { context, options, placement } = this;
    this.#invites = context.now() - this.#busyAt >= QUIESCE_AFTER_HEARTBEATS * options.heartbeat && this.#mayRest(answers);
    if (!this.#invites) context.watchNodes?.();
    this.#rests =
      this.#invites && this.#round !== undefined && placement.acceptors.every((node) => this.#agreed.has(node) || !answers(node));
  }

  /**
   * Returns true if the node is invited to quiesce, otherwise undefined. For an acceptor, `round` is the heartbeat that carries the
   * invitation.
   */
  invites(node: string, round?: number): true | undefined {
    if (!this.#invites) return undefined;
    this.#round ??= round;
    return isNodeAlive(this.context, node) || undefined;
  }

  /** Records an acceptor's reply to a heartbeat. */
  heard(node: string, round: number): void {
    if (this.#round !== undefined && round >= this.#round) this.#agreed.add(node);
  }

  #mayRest(answers: (node: string) => boolean): boolean {
    const { acceptors, leaders, learners } = this.placement;
    // A leader without a local learner cannot quiesce, because it must monitor the learners of other nodes.
    if (this.context.pulseOf === undefined || !learners.includes(this.context.self.node)) return false;
    // Query every node, without stopping early, because only queried nodes are sent node heartbeats.
    return [...acceptors, ...leaders].filter((node) => !isNodeAlive(this.context, node) && answers(node)).length === 0;
  }
}
