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
  /** The current use of each connection, oldest connection first. */
  readonly #errands = new Map<Socket, ConnectionActivity>();

  enter(socket: Socket): void {
    if (this.#errands.size >= MAX_CONNECTIONS) this.#dismiss();
    this.#errands.set(socket, 'none');
    socket.once('close', () => this.#errands.delete(socket));
  }

  /** Records the use of a connection, when a request arrives or its response is complete. */
  isHereFor(socket: Socket, connectionActivity: ConnectionActivity): void {
    if (this.#errands.has(socket)) this.#errands.set(socket, connectionActivity);
  }

  #dismiss(): void {
    const guests = [...this.#errands];
    const [oldest] =
      guests.find(([, connectionActivity]) => connectionActivity === 'none') ??
      guests.find(([, connectionActivity]) => connectionActivity === 'answer') ??
      guests[0]!;
    this.#errands.delete(oldest);
    oldest.destroy();
  }
}
