import type { Connection } from './connection.js';
import type { Frame } from './wire.js';

/**
 * Inbound connections of clients or nodes, by name. Replies go over the newest connection of that name, preferring one that is not
 * suspected of being dead or a duplicate.
 */
export class InboundConnections {
  /** Open connections by name, oldest first. A list is never empty. */
  readonly #open = new Map<string, readonly Connection[]>();

  constructor(private readonly isHealthy: (connection: Connection) => boolean = () => true) {}

  get(node: string): Connection | undefined {
    // A destroyed socket stays here until its `close` event, and would lose every frame.
    const open = this.#open.get(node)?.filter(({ socket }) => !socket.destroyed);
    return open?.findLast(this.isHealthy) ?? open?.at(-1);
  }

  /**
   * Sends a frame over every connection with this name. Several clients may be registered under a shared name (`ClientInstance`).
   * Returns undefined if there is no connection.
   */
  sendAll(node: string, frame: Frame): boolean | undefined {
    const sent = this.#open.get(node)?.map((connection) => connection.send(frame));
    return sent?.includes(true);
  }

  /** Returns the node's oldest open connection. */
  first(node: string): Connection | undefined {
    return this.#open.get(node)?.[0];
  }

  add(node: string, connection: Connection): void {
    this.#open.set(node, [...(this.#open.get(node) ?? []), connection]);
  }

  remove(node: string, connection: Connection): void {
    const others = (this.#open.get(node) ?? []).filter((other) => other !== connection);
    if (others.length === 0) this.#open.delete(node);
    else this.#open.set(node, others);
  }

  /** Closes the node's connections. The node may connect again. */
  forget(node: string): void {
    const connections = this.#open.get(node) ?? [];
    this.#open.delete(node);
    for (const connection of connections) connection.destroyAndTakeQueued();
  }
}
