import type { Event, Socket } from 'zeromq';

/**
 * Passes a socket's events to `on`. Resolves when the socket, its listener and its connections are gone, so that its port is free again.
 */
export const monitorSocket = async (socket: Socket, on: (event: Event) => void): Promise<void> => {
  const observer = socket.events;
  // Forward the socket's events until the last one, `end`, after which ZeroMQ closes the event observer.
  while (!observer.closed) on(await observer.receive());
};
