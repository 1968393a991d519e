import type { Connection } from './connection.js';
import type { Connect } from './peers.js';

/** Max number of unknown nodes to track, each with at most one connection. The least recently seen is evicted first. */
const MAX_UNKNOWN_PEERS = 64;
/** Number of `beat` calls without a send after which a connection is closed. */
const IDLE_TIMEOUT_BEATS = 12;

interface UnknownPeer {
  readonly endpoint: string;
  connection?: Connection | undefined;
  idle: number;
}

/**
 * Unknown nodes that connected to `bind` and announced their endpoint: they are new, or were removed with `forget`. A connection to such a
 * node stays open only while replies are being sent to it.
 */
export class UnknownPeers {
  readonly #callers = new Map<string, UnknownPeer>();
  readonly #connect: Connect;

  constructor(connect: Connect) {
    this.#connect = connect;
  }

  heard(node: string, endpoint: string): void {
    const known = this.#callers.get(node);
    if (known !== undefined && known.endpoint !== endpoint) known.connection?.close();
    this.#callers.delete(node);
    this.#callers.set(node, known?.endpoint === endpoint ? known : { endpoint, idle: 0 });
    if (this.#callers.size > MAX_UNKNOWN_PEERS) this.forget(this.#callers.keys().next().value!);
  }

  /** Returns the connection to the node, if one is open. */
  get(node: string): Connection | undefined {
    return this.#callers.get(node)?.connection;
  }

  /** Sends a frame. Returns undefined if the node is unknown or cannot be connected to now, and false if the frame was dropped. */
  send(node: string, frame: Uint8Array): boolean | undefined {
    const caller = this.#callers.get(node);
    if (caller === undefined) return undefined;
    caller.idle = 0;
    try {
      caller.connection ??= this.#connect(node, caller.endpoint);
    } catch {
      // Too many sockets are open. The next frame triggers another attempt.
    }
    return caller.connection?.outbox.send(frame);
  }

  /** Removes the node and closes its connection. Returns the queued frames. */
  forget(node: string): readonly Uint8Array[] {
    const waiting = this.#callers.get(node)?.connection?.close() ?? [];
    this.#callers.delete(node);
    return waiting;
  }

  /** Checks liveness and closes idle connections. Call it every `PING_INTERVAL_HEARTBEATS` heartbeat intervals. */
  beat(): void {
    for (const caller of this.#callers.values()) {
      if (caller.idle++ < IDLE_TIMEOUT_BEATS) caller.connection?.beat();
      else {
        caller.connection?.close();
        caller.connection = undefined;
      }
    }
  }

  close(): void {
    for (const node of [...this.#callers.keys()]) this.forget(node);
  }
}
