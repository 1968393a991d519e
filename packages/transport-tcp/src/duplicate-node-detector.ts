import type { Connection } from './connection.js';

/**
 * Heartbeat intervals of silence after which a node's older connection counts as left over from before a restart, so that its new
 * connection is accepted.
 */
const STALE_AFTER_HEARTBEATS = 3;
/** Heartbeat intervals of silence after which a connection is suspected to be dead. */
const SUSPECT_AFTER_HEARTBEATS = 2;
/** Heartbeat intervals for which two connections with the same node name may both stay live before they count as duplicate nodes. */
const DUPLICATE_AFTER_HEARTBEATS = 4;
/**
 * Max frames that are buffered from a new connection while it is checked for being a duplicate node. Further frames are dropped, which a
 * transport is allowed to do.
 */
const MAX_HELD_FRAMES = 64;
const MAX_HELD_BYTES = 1024 * 1024;

interface DuplicateCheck {
  /** The existing connection with the same node name. */
  readonly first: Connection;
  readonly held: Uint8Array[];
  bytes: number;
  heartbeats: number;
  /** True if the connection belongs to a duplicate node and is being closed. None of its frames are delivered. */
  isLost: boolean;
}

/**
 * Duplicate node detection. A node opens only one connection at a time to each peer. If a second arrives while the first is open, usually
 * the node has restarted or its route was cut, and the first will soon end. If both stay live, two nodes have the same name because a
 * machine or disk was cloned. The first then wins, and no frame from the second may be delivered.
 */
export class DuplicateNodeDetector {
  readonly #checks = new Map<Connection, DuplicateCheck>();

  /**
   * `deliver` receives the frames that were buffered during a connection's check, once it is accepted. `refuse` is called with a duplicate
   * node's connection and the original node's.
   */
  constructor(
    private readonly deliver: (frame: Uint8Array, connection: Connection) => void,
    private readonly refuse: (connection: Connection, first: Connection) => void,
  ) {}

  /**
   * Starts checking whether a new connection comes from a duplicate node, and buffers its frames meanwhile. `first` is an open connection
   * with the same node name.
   */
  startCheck(connection: Connection, first: Connection): void {
    this.#checks.set(connection, { first, held: [], bytes: 0, heartbeats: 0, isLost: false });
  }

  /** True if the connection may be dead, or may belong to a duplicate node. */
  isSuspect(connection: Connection): boolean {
    return this.#checks.has(connection) || connection.silentHeartbeats >= SUSPECT_AFTER_HEARTBEATS;
  }

  /** If the connection is being checked for a duplicate node, buffers the frame instead of delivering it, and returns true. */
  deferIfChecking(frame: Uint8Array, connection: Connection): boolean {
    const check = this.#checks.get(connection);
    if (check === undefined) return false;
    if (check.held.length < MAX_HELD_FRAMES && check.bytes + frame.length <= MAX_HELD_BYTES) {
      check.held.push(frame);
      check.bytes += frame.length;
    }
    return true;
  }

  onClosed(connection: Connection): void {
    this.#checks.delete(connection);
    for (const [other, { first, isLost }] of this.#checks) if (first === connection && !isLost) this.#accept(other);
  }

  /**
   * Advances the checks: accepts a new connection if the older one with its name has gone silent, and refuses it if both stay live. Call it
   * once per heartbeat interval.
   */
  heartbeat(): void {
    for (const [connection, check] of this.#checks) {
      if (check.isLost) continue;
      if (check.first.silentHeartbeats >= STALE_AFTER_HEARTBEATS) this.#accept(connection);
      else if (++check.heartbeats >= DUPLICATE_AFTER_HEARTBEATS) {
        check.isLost = true;
        check.held.length = 0;
        this.refuse(connection, check.first);
      }
    }
  }

  #accept(connection: Connection): void {
    const { held = [] } = this.#checks.get(connection) ?? {};
    this.#checks.delete(connection);
    for (const frame of held) this.deliver(frame, connection);
  }
}
