import type { ActorContext, NodeHeartbeat } from '../../actor/actor.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import type { Role } from '../../actor/role.js';
import { NEWEST_FORMAT } from '../../replication/log/entry.js';
import type { NodeHeartbeatTimeout, NodeReturned } from '../../wiring/protocol.js';
import { type BusyState, FAILURE_DETECTOR, type HeartbeatMessage, type HeartbeatTimer } from '../messages/heartbeat.js';
import type { ReadReplicas } from '../peers/read-replicas.js';

/**
 * Interval in ms between heartbeats while some node has work. Applies to peers that send heartbeats too; the others get them less often.
 */
const HEARTBEAT_INTERVAL_MS = 100;
/** Interval in ms between heartbeats while all nodes are idle. */
const IDLE_HEARTBEAT_INTERVAL_MS = 1000;
/** Time in ms without work after which a node counts as idle, and needs heartbeats only rarely. */
const IDLE_AFTER_MS = 1000;
/** Time in ms without a heartbeat after which a peer that sends them at the fast rate is suspected to have failed (silent). */
const SUSPECT_AFTER_MS = 350;
/** Max interval in ms between heartbeats to a peer that sends none, because it is down. */
const MAX_HEARTBEAT_INTERVAL_MS = 5000;
/**
 * Time in ms after which the failure detector forgets a peer that sends no heartbeats and that no local role asks about, as it is
 * presumably no longer a member.
 */
const EVICT_AFTER_MS = 600_000;
/** Max interval in ms between the heartbeats of two idle read replicas, which must not forget each other. */
const MAX_IDLE_REPLICA_INTERVAL_MS = EVICT_AFTER_MS / 2;

interface PeerState {
  heartbeat: NodeHeartbeat | undefined;
  /** Extra time (ms) for which the last heartbeat stays valid, because the peer announced a longer interval. */
  extensionMs: number;
  busy: BusyState;
  slowSyncMs: number;
  silent: boolean;
  /** Time when a local role last asked for the peer's liveness, or the peer last sent a heartbeat. A peer unused for long is forgotten. */
  lastUsedAt: number;
  due: number;
  pause: number;
}

/**
 * Returns the latest time at which a peer counts as alive, given its last heartbeat at `at`. An idle peer sends heartbeats less often,
 * which adds up to `extensionMs`, but not beyond `busySince`, when some node became busy.
 */
export const aliveUntil = (at: number, extensionMs: number, busySince: number): number =>
  Math.max(at, Math.min(at + extensionMs, busySince));

/**
 * Node-level failure detector (fault detector): sends heartbeats to the other nodes, and detects when theirs stop. Any number of idle
 * groups can thus know that their leader's node is alive, without messages of their own.
 *
 * Each heartbeat wakes a CPU, so they are infrequent while all nodes are idle. The first node that becomes busy notifies the others, and
 * from then on expects heartbeats at the normal rate, so a node that died unnoticed is soon detected. Between two idle read replicas,
 * heartbeats are rarer still (`ReadReplicas`).
 */
export class FailureDetector implements Role<HeartbeatMessage | HeartbeatTimer> {
  /** The state that this node reports as `NodeHeartbeat.isDrained`. */
  isDrained = false;
  readonly #peers = new Map<string, PeerState>();
  readonly #incarnation: number;
  #nextHeartbeatAt = Number.POSITIVE_INFINITY;
  /** Time in ms by which the heartbeat timer last fired late, including the wait of its message in the node's queue. */
  #timerLagMs = 0;
  /** The current interval in ms between heartbeat timers. */
  #intervalMs = HEARTBEAT_INTERVAL_MS;
  /** True if a local role has requested fast failure detection (`watch`), because it has work, since the heartbeat timer last fired. */
  #hadWork = true;
  /** Time when this node last had work that needs fast failure detection. Determines when the node counts as idle. */
  #lastWorkAt = 0;
  #busyState: BusyState = 'nobody';
  /** Time when the cluster last went from idle to busy, as this node sees it: it got work, or learned that another node has some. */
  #busySince = 0;

  /** `peers` are the initial peers. `listeners` are the local roles to notify when a peer falls silent, and `returnListeners` when it returns. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<HeartbeatMessage | HeartbeatTimer | NodeHeartbeatTimeout | NodeReturned>,
    peers: readonly string[],
    private readonly listeners: readonly Address[],
    private readonly returnListeners: readonly Address[],
    /** The nodes that founded a group alone. After losing its data, such a node listens only briefly for calls (`FoundingGuard`). */
    private readonly loneFounders: ReadonlySet<string>,
    private readonly readReplicas: ReadReplicas,
    /** Called with the first heartbeat of each run of a peer. */
    private readonly onPeerStart: (node: string, format: number | undefined) => void,
    /** Called whenever the peers' liveness may have changed, such as after a heartbeat arrived or the heartbeat timer fired. */
    private readonly onChange: () => void = () => {},
  ) {
    this.#incarnation = context.random.uint32();
    for (const node of peers) this.#peer(node);
  }

  start(): void {
    this.nodeHeartbeatTimer();
  }

  /** Returns the last heartbeat received from a peer, if any; implements `ActorContext.lastHeartbeat`. */
  lastHeartbeat(node: string): NodeHeartbeat | undefined {
    const peer = this.#peer(node);
    if (peer?.heartbeat === undefined || peer.extensionMs === 0) return peer?.heartbeat;
    return { ...peer.heartbeat, at: this.#aliveUntil(peer, peer.heartbeat) };
  }

  /**
   * Returns a peer's last heartbeat, so that the caller can evaluate liveness later: the id of the peer's current run, the arrival time,
   * and the extra ms for which it stays valid because the peer is idle.
   */
  lastHeartbeatOf(node: string): readonly [incarnation: number, at: number, extensionMs: number, isDrained: boolean] | undefined {
    const peer = this.#peer(node);
    return peer?.heartbeat && [peer.heartbeat.incarnation, peer.heartbeat.at, peer.extensionMs, peer.heartbeat.isDrained === true];
  }

  slowSyncMsOf(node: string): number {
    return this.#peers.get(node)?.slowSyncMs ?? 0;
  }

  /**
   * Time since which some node of the cluster has had work, so that heartbeats are expected at the fast rate. Undefined if all are idle.
   */
  get busySince(): number | undefined {
    return this.#busyState === 'nobody' ? undefined : this.#busySince;
  }

  /**
   * Records that this node has work and needs fast failure detection (`ActorContext.watchNodes`). Returns `at once` if heartbeats are at
   * the slow idle rate, so the caller must trigger one immediately.
   */
  watch(): 'at once' | undefined {
    const isNew = !this.#hadWork && this.#intervalMs > HEARTBEAT_INTERVAL_MS;
    this.#hadWork = true;
    return isNew ? 'at once' : undefined;
  }

  /** The peer may have died, so it loses the extra time that an idle peer gets for its next heartbeat. */
  onConnectionLost(node: string): void {
    const peer = this.#peers.get(node);
    if (peer !== undefined) peer.extensionMs = 0;
    this.onChange();
  }

  /** The current delay of the heartbeat timer in ms; see `ActorContext.lag`. */
  get lag(): number {
    return Math.max(this.#timerLagMs, this.context.now() - this.#nextHeartbeatAt);
  }

  nodeHeartbeat({ incarnation, pause, busy, slowSyncMs = 0, format, isDrained }: HeartbeatMessage, { node }: Address): void {
    const peer = this.#peer(node);
    if (peer === undefined) return;
    const before = peer.heartbeat;
    const at = this.context.now();
    const aliveUntil = before && this.#aliveUntil(peer, before);
    peer.heartbeat = isDrained ? { incarnation, at, isDrained } : { incarnation, at };
    peer.extensionMs = Math.max(0, pause - HEARTBEAT_INTERVAL_MS);
    peer.busy = busy;
    peer.slowSyncMs = slowSyncMs;
    if (before?.incarnation !== incarnation) this.onPeerStart(node, format);
    const wasSilent = peer.silent;
    peer.silent = false;
    // The peer has just started or become reachable again, so reply at once to show that this node is alive.
    if (before === undefined || wasSilent || before.incarnation !== incarnation) this.#send(node, peer, at);
    if (aliveUntil !== undefined && before?.incarnation !== incarnation && !wasSilent) this.#notifySilent(node, aliveUntil);
    const hasRestarted = before !== undefined && before.incarnation !== incarnation;
    // A role may have found the peer silent before the timer has.
    if (aliveUntil === undefined || wasSilent || hasRestarted || at - aliveUntil >= SUSPECT_AFTER_MS)
      for (const listener of this.returnListeners) this.effects.send(listener, { kind: 'synod:nodeReturned', node, hasRestarted });
    // Both nodes are awake now, so send this node's heartbeats early if they are due soon. All nodes thus come to send at the same moment,
    // and their CPUs sleep in between.
    if (at >= this.#nextHeartbeatAt - this.#intervalMs / 2 || (busy !== 'nobody' && this.#intervalMs > HEARTBEAT_INTERVAL_MS))
      this.nodeHeartbeatTimer();
    else this.onChange();
  }

  nodeHeartbeatTimer(): void {
    const now = this.context.now();
    this.#timerLagMs = Math.max(0, now - this.#nextHeartbeatAt);
    // If the timer is very late, this node itself was stalled and may not have read the heartbeats that arrived meanwhile. Suspect no peer
    // in that case.
    const isLate = this.#timerLagMs > HEARTBEAT_INTERVAL_MS;
    if (this.#hadWork || isLate) this.#lastWorkAt = now;
    this.#hadWork = false;
    this.#updateBusyState(now);
    for (const [node, peer] of this.#peers) {
      const { heartbeat } = peer;
      if (heartbeat !== undefined && !peer.silent && !isLate && now - this.#aliveUntil(peer, heartbeat) >= SUSPECT_AFTER_MS) {
        peer.silent = true;
        // Two read replicas that suspect each other must not wait for their long interval.
        peer.due = Math.min(peer.due, now + this.#intervalMs);
        this.#notifySilent(node, this.#aliveUntil(peer, heartbeat));
      }
      if (peer.due <= now) this.#send(node, peer, now);
      if (now - peer.lastUsedAt > EVICT_AFTER_MS) this.#peers.delete(node);
    }
    this.#nextHeartbeatAt = now + this.#intervalMs;
    this.effects.startTimer('heartbeat', this.#intervalMs, { kind: 'nodeHeartbeatTimer' });
    this.onChange();
  }

  /** Determines whether this node or any peer has work, and selects the fast heartbeat interval if so, or else the slow idle one. */
  #updateBusyState(now: number): void {
    const peers = [...this.#peers.values()].filter(({ heartbeat, silent }) => heartbeat !== undefined && !silent);
    const before = this.#busyState;
    if (now - this.#lastWorkAt < IDLE_AFTER_MS) this.#busyState = 'this node';
    else this.#busyState = peers.some(({ busy }) => busy === 'this node') ? 'another node' : 'nobody';
    if (before === 'nobody' && this.#busyState !== 'nobody') this.#busySince = now;
    const intervalMs =
      this.#busyState === 'nobody' && peers.every(({ busy }) => busy === 'nobody') ? IDLE_HEARTBEAT_INTERVAL_MS : HEARTBEAT_INTERVAL_MS;
    if (intervalMs < this.#intervalMs) for (const peer of peers) peer.due = now;
    this.#intervalMs = intervalMs;
  }

  #aliveUntil({ extensionMs }: PeerState, { at }: NodeHeartbeat): number {
    return aliveUntil(at, extensionMs, this.busySince ?? this.context.now());
  }

  #peer(node: string): PeerState | undefined {
    if (node === this.context.self.node) return undefined;
    const peer = this.#peers.getOrInsertComputed(node, () => ({
      heartbeat: undefined,
      extensionMs: 0,
      busy: 'nobody',
      slowSyncMs: 0,
      silent: false,
      lastUsedAt: 0,
      due: Number.NEGATIVE_INFINITY,
      pause: HEARTBEAT_INTERVAL_MS,
    }));
    peer.lastUsedAt = this.context.now();
    return peer;
  }

  #send(node: string, peer: PeerState, now: number): void {
    const isResponsive = peer.heartbeat !== undefined && !peer.silent;
    const maxPause = this.loneFounders.has(node) ? IDLE_HEARTBEAT_INTERVAL_MS : MAX_HEARTBEAT_INTERVAL_MS;
    peer.pause = isResponsive ? this.#intervalMs : Math.min(2 * peer.pause, maxPause);
    // Make the next heartbeat due half an interval early, so that it is not missed if the heartbeat timer fires early.
    peer.due = now + peer.pause - this.#intervalMs / 2;
    const pause = isResponsive ? this.#intervalFor(node) : this.#intervalMs;
    // A longer pause spans several timers, so the last one may fire a whole interval after the heartbeat is due.
    if (pause > this.#intervalMs) peer.due = now + pause - this.#intervalMs;
    this.effects.send(this.context.address(FAILURE_DETECTOR, node), {
      kind: 'nodeHeartbeat',
      incarnation: this.#incarnation,
      pause,
      busy: this.#busyState,
      slowSyncMs: this.context.slowSyncMs?.(this.context.self.node) || undefined,
      format: NEWEST_FORMAT,
      ...(this.isDrained && { isDrained: true }),
    });
  }

  #intervalFor(node: string): number {
    if (this.#intervalMs === HEARTBEAT_INTERVAL_MS) return this.#intervalMs;
    return Math.min(this.#intervalMs * this.readReplicas.intervalFactorFor(node), MAX_IDLE_REPLICA_INTERVAL_MS);
  }

  #notifySilent(node: string, at: number): void {
    for (const listener of this.listeners) this.effects.send(listener, { kind: 'synod:nodeHeartbeatTimeout', node, at });
  }
}
