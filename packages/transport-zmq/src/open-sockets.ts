import type { Logger } from '@synod/core';
import type { Event, Socket } from 'zeromq';
import { monitorSocket } from './socket-events.js';

/** Max time in ms to wait for ZeroMQ's threads to close all sockets. It normally takes a few ms. */
export const CLOSE_TIMEOUT_MS = 2_000;

/** Tracks a transport's sockets until they are fully gone. ZeroMQ releases a closed socket and its port asynchronously. */
export class OpenSockets {
  /** One promise per socket. It resolves to true once ZeroMQ has released the socket, or to false if its monitor events were lost. */
  readonly #closing = new Set<Promise<boolean>>();
  readonly #logger: Logger;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Tracks a socket, and passes its events to `on`. */
  watch(socket: Socket, on: (event: Event) => void): void {
    const closing = monitorSocket(socket, on).then(
      () => {
        this.#closing.delete(closing);
        return true;
      },
      (error: unknown) => {
        this.#logger.error('transport-zmq: the events of a socket are lost', { error });
        return false;
      },
    );
    this.#closing.add(closing);
  }

  /** Waits until all sockets are gone, and returns false on timeout. Call it after closing all of them. */
  async waitUntilClosed(): Promise<boolean> {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const timedOut = new Promise<false>((resolve) => {
      timer = setTimeout(() => resolve(false), CLOSE_TIMEOUT_MS);
    });
    const gone = Promise.all(this.#closing).then((ends) => ends.every((gone) => gone));
    const done = await Promise.race([gone, timedOut]);
    clearTimeout(timer);
    return done;
  }
}
