import type { Connection } from './connection.js';

/** Opens a connection. Returns undefined if this node has no key for the remote node. Throws if the limit on open sockets is reached. */
export type Connect = (node: string, endpoint: string) => Connection | undefined;

/** The known nodes, from the options or added later, and the connection to each once the transport is open. */
export class Peers {
  /** Endpoints by node id. The value is undefined if the node has no endpoint that this one may connect to. */
  readonly #endpoints: Map<string, string | undefined>;
  /**
   * Nodes that were added or moved after this transport was created. They may not know this node's endpoint, so it is announced to them
   * before any other frame.
   */
  readonly #addedLater = new Set<string>();
  readonly connections = new Map<string, Connection>();
  /** Nodes that have no connection yet because too many sockets are open. */
  readonly #delayed = new Set<string>();
  #connect: Connect | undefined;

  /** `onDisconnected` is called with the reason when a connection ends, or cannot be opened at the moment. */
  constructor(
    endpoints: Readonly<Record<string, string>>,
    private readonly onDisconnected: (node: string, why: string) => void,
  ) {
    this.#endpoints = new Map(Object.entries(endpoints));
  }

  has(node: string): boolean {
    return this.#endpoints.has(node);
  }

  get(node: string): Connection | undefined {
    return this.connections.get(node);
  }

  /** Connects to all known nodes, and from then on to each node that is added. */
  open(connect: Connect): void {
    this.#connect = connect;
    for (const [node, endpoint] of this.#endpoints) this.#open(node, endpoint);
  }

  /**
   * Sets a node's endpoint, and reconnects if it has changed. Frames queued for the old endpoint are sent to the new one, followed by the
   * frames in `waiting`.
   */
  reach(node: string, endpoint: string | undefined, waiting: readonly Uint8Array[] = []): void {
    const old = this.connections.get(node);
    if (!this.#endpoints.has(node) || this.#endpoints.get(node) !== endpoint) {
      this.#endpoints.set(node, endpoint);
      this.#addedLater.add(node);
      this.connections.delete(node);
      const unsent = old?.close() ?? [];
      if (old?.connected)
        this.onDisconnected(node, endpoint === undefined ? 'it no longer has a client endpoint' : `it is at ${endpoint} now`);
      this.#open(node, endpoint, unsent);
    }
    for (const frame of waiting) this.connections.get(node)?.outbox.send(frame);
  }

  forget(node: string): void {
    this.#endpoints.delete(node);
    this.#addedLater.delete(node);
    this.#delayed.delete(node);
    this.connections.get(node)?.close();
    this.connections.delete(node);
  }

  /**
   * Retries the connections that could not be opened for lack of sockets, and checks that the others are alive. Call it every
   * `PING_INTERVAL_HEARTBEATS` heartbeat intervals.
   */
  heartbeat(): void {
    for (const node of [...this.#delayed]) this.#open(node, this.#endpoints.get(node));
    for (const connection of this.connections.values()) connection.heartbeat();
  }

  close(): void {
    this.#connect = undefined;
    for (const connection of this.connections.values()) connection.close();
    this.connections.clear();
  }

  #open(node: string, endpoint: string | undefined, waiting: readonly Uint8Array[] = []): void {
    const isNew = !this.#delayed.delete(node);
    let connection: Connection | undefined;
    try {
      connection = endpoint === undefined ? undefined : this.#connect?.(node, endpoint);
    } catch (error) {
      this.#delayed.add(node);
      if (isNew) this.onDisconnected(node, `no socket is left for a connection to it: ${(error as Error).message}`);
    }
    if (connection === undefined) return;
    this.connections.set(node, connection);
    if (this.#addedLater.has(node)) connection.queueGreetings();
    for (const frame of waiting) connection.outbox.send(frame);
  }
}
