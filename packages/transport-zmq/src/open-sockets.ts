import type { Logger } from '@synod/core';
import { firstValueFrom, from, of, timeout } from 'rxjs';
import type { Event, Socket } from 'zeromq';

/** Max time in ms to wait for ZeroMQ's threads to close all sockets. It normally takes a few ms. */
export const CLOSE_TIMEOUT_MS = 2_000;

/** Tracks a transport's sockets until they are fully gone. ZeroMQ releases a closed socket and its port asynchronously. */
export class OpenSockets {
  /** One promise per socket. It resolves to true once ZeroMQ has released the socket, or to false if its monitor events were lost. */
  readonly #closing = new Set<Promise<boolean>>();

  constructor(private readonly logger: Logger) {}

  /** Tracks a socket, and passes its events to `on`. */
  watch(socket: Socket, on: (event: Event) => void): void {
    const closing = monitorSocket(socket, on).then(
      () => {
        this.#closing.delete(closing);
        return true;
      },
      (error: unknown) => {
        this.logger.error('transport-zmq: the events of a socket are lost', { error });
        return false;
      },
    );
    this.#closing.add(closing);
  }

  /** Waits until all sockets are gone, and returns false on timeout. Call it after closing all of them. */
  waitUntilClosed(): Promise<boolean> {
    const gone = Promise.all(this.#closing).then((ends) => ends.every(Boolean));
    return firstValueFrom(from(gone).pipe(timeout({ first: CLOSE_TIMEOUT_MS, with: () => of(false) })));
  }
}

/** Passes a socket's events to `on`. Resolves when the socket, its listener and its connections are gone, so that its port is free again. */
const monitorSocket = async (socket: Socket, on: (event: Event) => void): Promise<void> => {
  const observer = socket.events;
  // Forward the socket's events until the last one, `end`, after which ZeroMQ closes the event observer.
  while (!observer.closed) on(await observer.receive());
};
