import type { Connection } from './connection.js';

/** Heartbeat intervals of silence after which a connection is attributed to a previous incarnation of its node. */
const STALE_AFTER_HEARTBEATS = 3;
/** Heartbeat intervals of silence after which a connection is suspected to be dead. */
const SUSPECT_AFTER_HEARTBEATS = 2;
/** Heartbeat intervals for which two connections with the same node name may both stay live before they count as duplicate nodes. */
const DUPLICATE_AFTER_HEARTBEATS = 4;
/** Max frames held back from a connection whose identity is undecided. Further frames are dropped, which a transport is allowed to do. */
const MAX_HELD_FRAMES = 64;
const MAX_HELD_BYTES = 1024 * 1024;

interface DuplicateCheck {
  /** The existing connection with the same node name. */
  readonly first: Connection;
  readonly held: Uint8Array[];
  bytes: number;
  beats: number;
  /** True if the connection belongs to a duplicate node and is being closed. None of its frames are delivered. */
  isLost: boolean;
}

/**
 * Duplicate node detection. A node opens only one connection at a time to each peer. If a second arrives while the first is open, usually
 * the node has restarted or its route was cut, and the first will soon end. If both stay live, two nodes have the same name because a
 * machine or disk was cloned. The first then wins, and no frame from the second may be delivered.
 */
export class DuplicateNodeDetector {
  readonly #trials = new Map<Connection, DuplicateCheck>();

  /**
   * `deliver` receives the held-back frames of a connection once it is accepted. `refuse` is called with a duplicate node's connection and
   * the original node's.
   */
  constructor(
    private readonly deliver: (frame: Uint8Array, connection: Connection) => void,
    private readonly refuse: (connection: Connection, first: Connection) => void,
  ) {}

  /** Starts holding back a new connection's frames. `first` is an open connection with the same node name. */
  came(connection: Connection, first: Connection): void {
    this.#trials.set(connection, { first, held: [], bytes: 0, beats: 0, isLost: false });
  }

  /** True if the connection may be dead, or may belong to a duplicate node. */
  doubts(connection: Connection): boolean {
    return this.#trials.has(connection) || connection.silence >= SUSPECT_AFTER_HEARTBEATS;
  }

  /** Holds the frame back if its connection is undecided, and returns true if so. */
  holds(frame: Uint8Array, connection: Connection): boolean {
    const trial = this.#trials.get(connection);
    if (trial === undefined) return false;
    if (trial.held.length < MAX_HELD_FRAMES && trial.bytes + frame.length <= MAX_HELD_BYTES) {
      trial.held.push(frame);
      trial.bytes += frame.length;
    }
    return true;
  }

  left(connection: Connection): void {
    this.#trials.delete(connection);
    for (const [other, { first, isLost }] of this.#trials) if (first === connection && !isLost) this.#accept(other);
  }

  /** Accepts or refuses undecided connections. Call it once per heartbeat interval. */
  beat(): void {
    for (const [connection, trial] of this.#trials) {
      if (trial.isLost) continue;
      if (trial.first.silence >= STALE_AFTER_HEARTBEATS) this.#accept(connection);
      else if (++trial.beats >= DUPLICATE_AFTER_HEARTBEATS) {
        trial.isLost = true;
        trial.held.length = 0;
        this.refuse(connection, trial.first);
      }
    }
  }

  #accept(connection: Connection): void {
    const { held = [] } = this.#trials.get(connection) ?? {};
    this.#trials.delete(connection);
    for (const frame of held) this.deliver(frame, connection);
  }
}
