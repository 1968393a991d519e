import type { Socket } from 'node:net';

/** Max concurrent connections, so that a flood cannot exhaust the node's file descriptors. */
export const MAX_CONNECTIONS = 100;

/** The current use of a connection: idle, waiting for a response, or performing an admin action. */
export type ConnectionActivity = 'none' | 'answer' | 'action';

/**
 * Connection limiter of the admin port. It always accepts a new connection, so that health checks get through under any load. At the limit
 * it evicts an idle connection, or else the oldest one that is waiting for a response.
 */
export class ConnectionLimiter {
  /** The activity of each open connection (idle, awaiting a response, or running an admin action), oldest connection first. */
  readonly #connections = new Map<Socket, ConnectionActivity>();

  add(socket: Socket): void {
    if (this.#connections.size >= MAX_CONNECTIONS) this.#evictOne();
    this.#connections.set(socket, 'none');
    socket.once('close', () => this.#connections.delete(socket));
  }

  /** Tracks a connection through the TLS socket that now wraps it. */
  replace(socket: Socket, secure: Socket): void {
    this.#connections.delete(socket);
    this.add(secure);
  }

  closeAll(): void {
    for (const socket of this.#connections.keys()) socket.destroy();
  }

  /** Records the use of a connection, when a request arrives or its response is complete. */
  setActivity(socket: Socket, activity: ConnectionActivity): void {
    if (this.#connections.has(socket)) this.#connections.set(socket, activity);
  }

  #evictOne(): void {
    const connections = [...this.#connections];
    const [oldest] =
      connections.find(([, activity]) => activity === 'none') ??
      connections.find(([, activity]) => activity === 'answer') ??
      connections[0]!;
    this.#connections.delete(oldest);
    oldest.destroy();
  }
}
