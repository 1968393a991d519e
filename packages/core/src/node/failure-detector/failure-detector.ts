import type { ActorContext, NodeHeartbeat } from '../../actor/actor.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import type { Role } from '../../actor/react.js';
import type { NodeSilent } from '../../wiring/protocol.js';
import { type BusyState, FAILURE_DETECTOR, type HeartbeatMessage, type HeartbeatTimer } from './messages.js';

/** Interval in ms between heartbeats to a peer that also sends them. */
const HEARTBEAT_INTERVAL_MS = 100;
/** Interval in ms between heartbeats while all nodes are idle. */
const IDLE_HEARTBEAT_INTERVAL_MS = 1000;
/** Time in ms without work after which a node counts as idle, and needs heartbeats only rarely. */
const IDLE_AFTER_MS = 1000;
/** Time in ms without a heartbeat after which a peer that sends them at the fast rate is suspected to have failed (silent). */
const SUSPECT_AFTER_MS = 350;
/** Max interval in ms between heartbeats to a peer that sends none, because it is down or runs an older version. */
const MAX_HEARTBEAT_INTERVAL_MS = 5000;
/** Time in ms after which a silent peer that no role asks about is evicted, as it is presumably no longer a member. */
const EVICT_AFTER_MS = 600_000;

interface PeerState {
  /** The last heartbeat received from the peer. */
  pulse: NodeHeartbeat | undefined;
  /** Extra time (ms) for which the last heartbeat stays valid, because the peer announced a longer interval. */
  stands: number;
  busy: BusyState;
  silent: boolean;
  /** Time when a role last asked about the peer, or the peer last sent a heartbeat. */
  wantedAt: number;
  /** Time at which the next heartbeat to the peer is due. */
  due: number;
  pause: number;
}

/** Returns the latest time at which the peer counts as alive. An announced idle interval extends it only until some node becomes busy. */
export const aliveUntil = (at: number, stands: number, busySince: number): number => Math.max(at, Math.min(at + stands, busySince));

/**
 * Node-level failure detector: sends heartbeats to the other nodes, and detects when theirs stop. Any number of idle groups can thus know
 * that their leader's node is alive, without messages of their own.
 *
 * Each heartbeat wakes a CPU, so they are infrequent while all nodes are idle. The first node that becomes busy notifies the others, and
 * from then on expects heartbeats at the normal rate, so a node that died unnoticed is soon detected.
 */
export class FailureDetector implements Role<HeartbeatMessage | HeartbeatTimer> {
  readonly #others = new Map<string, PeerState>();
  readonly #life: number;
  #beatsAt = Number.POSITIVE_INFINITY;
  /** Time in ms by which the last timer was late. This includes its wait in the node's queue, like that of any message. */
  #late = 0;
  /** The current interval in ms between heartbeat timers. */
  #pause = HEARTBEAT_INTERVAL_MS;
  /** True if this node has had work since the last heartbeat. */
  #watched = true;
  /** Time when this node last had work. */
  #watchedAt = 0;
  #busyState: BusyState = 'nobody';
  /** Time when this node became busy, or learned that another node is. */
  #busySince = 0;

  /** `others` are the initial peers. `listeners` are the local roles to notify when a peer falls silent. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<HeartbeatMessage | HeartbeatTimer | NodeSilent>,
    others: readonly string[],
    private readonly listeners: readonly Address[],
    /** Called after a heartbeat was received or the peers' liveness was reevaluated. */
    private readonly changed: () => void = () => {},
  ) {
    this.#life = context.random.uint32();
    for (const node of others) this.#other(node);
  }

  start(): void {
    this.beatTimer();
  }

  /** Returns a peer's last sign of life; implements `ActorContext.pulseOf`. */
  pulseOf(node: string): NodeHeartbeat | undefined {
    const other = this.#other(node);
    if (other?.pulse === undefined || other.stands === 0) return other?.pulse;
    return { life: other.pulse.life, at: this.#livedAt(other, other.pulse) };
  }

  /** Returns a peer's last heartbeat with its extra validity in ms, so that the caller can evaluate liveness later. */
  lastOf(node: string): readonly [life: number, at: number, stands: number] | undefined {
    const other = this.#other(node);
    return other?.pulse && [other.pulse.life, other.pulse.at, other.stands];
  }

  /** Time since which some node has been busy; undefined if all are idle. */
  get busySince(): number | undefined {
    return this.#busyState === 'nobody' ? undefined : this.#busySince;
  }

  /** Marks this node as busy; implements `ActorContext.watchNodes`. Returns `at once` if heartbeats must be sent immediately. */
  watch(): 'at once' | undefined {
    const isNew = !this.#watched && this.#pause > HEARTBEAT_INTERVAL_MS;
    this.#watched = true;
    return isNew ? 'at once' : undefined;
  }

  /**
   * Handles a lost connection. The peer may have died since its last heartbeat, so its announced interval no longer extends its liveness.
   */
  lost(node: string): void {
    const other = this.#others.get(node);
    if (other !== undefined) other.stands = 0;
    this.changed();
  }

  /** The current delay of the heartbeat timer in ms; see `ActorContext.lag`. */
  get lag(): number {
    return Math.max(this.#late, this.context.now() - this.#beatsAt);
  }

  beat({ life, pause, busy }: HeartbeatMessage, { node }: Address): void {
    const other = this.#other(node);
    if (other === undefined) return;
    const before = other.pulse;
    const at = this.context.now();
    const aliveUntil = before && this.#livedAt(other, before);
    other.pulse = { life, at };
    other.stands = Math.max(0, pause - HEARTBEAT_INTERVAL_MS);
    other.busy = busy;
    const wasSilent = other.silent;
    other.silent = false;
    // The peer has just started or become reachable again, so reply at once to show that this node is alive.
    if (before === undefined || wasSilent || before.life !== life) this.#send(node, other, at);
    if (aliveUntil !== undefined && before?.life !== life && !wasSilent) this.#tell(node, aliveUntil);
    // Both CPUs are awake now, so send early if a heartbeat is due soon. All nodes then send at the same moment, and sleep in between.
    if (at >= this.#beatsAt - this.#pause / 2 || (busy !== 'nobody' && this.#pause > HEARTBEAT_INTERVAL_MS)) this.beatTimer();
    else this.changed();
  }

  beatTimer(): void {
    const now = this.context.now();
    this.#late = Math.max(0, now - this.#beatsAt);
    // If this node itself stalled, heartbeats that arrived meanwhile have not been read yet, so suspect no peer.
    const isLate = this.#late > HEARTBEAT_INTERVAL_MS;
    if (this.#watched || isLate) this.#watchedAt = now;
    this.#watched = false;
    this.#judge(now);
    for (const [node, other] of this.#others) {
      const { pulse } = other;
      if (pulse !== undefined && !other.silent && !isLate && now - this.#livedAt(other, pulse) >= SUSPECT_AFTER_MS) {
        other.silent = true;
        this.#tell(node, this.#livedAt(other, pulse));
      }
      if (other.due <= now) this.#send(node, other, now);
      if (now - other.wantedAt > EVICT_AFTER_MS) this.#others.delete(node);
    }
    this.#beatsAt = now + this.#pause;
    this.effects.startTimer('beat', this.#pause, { kind: 'beatTimer' });
    this.changed();
  }

  /** Determines which nodes are busy, and sets the heartbeat interval accordingly. */
  #judge(now: number): void {
    const others = [...this.#others.values()].filter(({ pulse, silent }) => pulse !== undefined && !silent);
    const before = this.#busyState;
    if (now - this.#watchedAt < IDLE_AFTER_MS) this.#busyState = 'this node';
    else this.#busyState = others.some(({ busy }) => busy === 'this node') ? 'another node' : 'nobody';
    if (before === 'nobody' && this.#busyState !== 'nobody') this.#busySince = now;
    const pause =
      this.#busyState === 'nobody' && others.every(({ busy }) => busy === 'nobody') ? IDLE_HEARTBEAT_INTERVAL_MS : HEARTBEAT_INTERVAL_MS;
    if (pause < this.#pause) for (const other of others) other.due = now;
    this.#pause = pause;
  }

  #livedAt({ stands }: PeerState, { at }: NodeHeartbeat): number {
    return aliveUntil(at, stands, this.busySince ?? this.context.now());
  }

  #other(node: string): PeerState | undefined {
    if (node === this.context.self.node) return undefined;
    let other = this.#others.get(node);
    if (other === undefined) {
      other = {
        pulse: undefined,
        stands: 0,
        busy: 'nobody',
        silent: false,
        wantedAt: 0,
        due: Number.NEGATIVE_INFINITY,
        pause: HEARTBEAT_INTERVAL_MS,
      };
      this.#others.set(node, other);
    }
    other.wantedAt = this.context.now();
    return other;
  }

  #send(node: string, other: PeerState, now: number): void {
    const answers = other.pulse !== undefined && !other.silent;
    other.pause = answers ? this.#pause : Math.min(2 * other.pause, MAX_HEARTBEAT_INTERVAL_MS);
    // Allow some slack, because this node's timers may fire early too.
    other.due = now + other.pause - this.#pause / 2;
    this.effects.send(this.context.address(FAILURE_DETECTOR, node), {
      kind: 'beat',
      life: this.#life,
      pause: this.#pause,
      busy: this.#busyState,
    });
  }

  #tell(node: string, at: number): void {
    for (const listener of this.listeners) this.effects.send(listener, { kind: 'nodeSilent', node, at });
  }
}
