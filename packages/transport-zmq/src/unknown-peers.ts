import type { Connection } from './connection.js';
import type { Connect } from './peers.js';

/** Max number of unknown nodes to track, each with at most one connection. The least recently seen is evicted first. */
const MAX_UNKNOWN_PEERS = 64;
/** Number of ping intervals (`heartbeat` calls) without a send after which the connection to an unknown node is closed. */
const IDLE_TIMEOUT_BEATS = 12;

interface UnknownPeer {
  readonly endpoint: string;
  connection?: Connection | undefined;
  idle: number;
}

/**
 * Lets this node reply to nodes that it has no address for, using the endpoint that they announced when they connected to `bind`. Such
 * nodes are new, or were removed with `forget`. A connection to one stays open only while replies are being sent to it.
 */
export class UnknownPeers {
  readonly #peers = new Map<string, UnknownPeer>();

  constructor(private readonly connect: Connect) {}

  register(node: string, endpoint: string): void {
    const existing = this.#peers.get(node);
    if (existing !== undefined && existing.endpoint !== endpoint) existing.connection?.close();
    this.#peers.delete(node);
    this.#peers.set(node, existing?.endpoint === endpoint ? existing : { endpoint, idle: 0 });
    if (this.#peers.size > MAX_UNKNOWN_PEERS) this.forget(this.#peers.keys().next().value!);
  }

  has(node: string): boolean {
    return this.#peers.has(node);
  }

  /** Returns the connection to the node, if one is open. */
  get(node: string): Connection | undefined {
    return this.#peers.get(node)?.connection;
  }

  /** Sends a frame. Returns undefined if the node is unknown or cannot be connected to now, and false if the frame was dropped. */
  send(node: string, frame: Uint8Array): boolean | undefined {
    const peer = this.#peers.get(node);
    if (peer === undefined) return undefined;
    peer.idle = 0;
    try {
      peer.connection ??= this.connect(node, peer.endpoint);
    } catch {
      // Connecting failed because too many sockets are open. The next frame for this node triggers another attempt.
    }
    return peer.connection?.outbox.send(frame);
  }

  /** Removes the node and closes its connection. Returns the queued frames. */
  forget(node: string): readonly Uint8Array[] {
    const waiting = this.#peers.get(node)?.connection?.close() ?? [];
    this.#peers.delete(node);
    return waiting;
  }

  /** Checks liveness and closes idle connections. Call it every `PING_INTERVAL_HEARTBEATS` heartbeat intervals. */
  heartbeat(): void {
    for (const peer of this.#peers.values()) {
      if (peer.idle++ < IDLE_TIMEOUT_BEATS) peer.connection?.heartbeat();
      else {
        peer.connection?.close();
        peer.connection = undefined;
      }
    }
  }

  close(): void {
    for (const node of [...this.#peers.keys()]) this.forget(node);
  }
}
