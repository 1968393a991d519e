import type { Socket } from 'node:net';

/** Max concurrent connections, so that a flood cannot exhaust the node's file descriptors. */
export const MOST_GUESTS = 100;

/** The current use of a connection: idle, waiting for a response, or performing an admin action. */
export type Errand = 'none' | 'answer' | 'action';

/**
 * Connection limiter of the admin port. It always accepts a new connection, so that health checks get through under any load. At the limit
 * it evicts an idle connection, or else the oldest one that is waiting for a response.
 */
export class Guests {
  /** The current use of each connection, oldest connection first. */
  readonly #errands = new Map<Socket, Errand>();

  enter(socket: Socket): void {
    if (this.#errands.size >= MOST_GUESTS) this.#dismiss();
    this.#errands.set(socket, 'none');
    socket.once('close', () => this.#errands.delete(socket));
  }

  /** Records the use of a connection, when a request arrives or its response is complete. */
  isHereFor(socket: Socket, errand: Errand): void {
    if (this.#errands.has(socket)) this.#errands.set(socket, errand);
  }

  #dismiss(): void {
    const guests = [...this.#errands];
    const [oldest] = guests.find(([, errand]) => errand === 'none') ?? guests.find(([, errand]) => errand === 'answer') ?? guests[0]!;
    this.#errands.delete(oldest);
    oldest.destroy();
  }
}
