import type { RequestListener } from 'node:http';
import type { Socket } from 'node:net';

/** Max requests of one connection that wait for an earlier response. */
export const MAX_PIPELINED_REQUESTS = 16;

/**
 * Passes the requests of each connection to `listener` one at a time, and closes a connection on which too many wait. Node.js would start
 * all pipelined requests at once, and would never close a response that still waits when its connection ends.
 */
export const inTurn = (listener: RequestListener): RequestListener => {
  const waiting = new WeakMap<Socket, number>();
  const count = (socket: Socket, change: number): number => waiting.set(socket, (waiting.get(socket) ?? 0) + change).get(socket) as number;
  return (request, response) => {
    const { socket } = request;
    if (response.socket !== null) listener(request, response);
    else if (count(socket, 1) > MAX_PIPELINED_REQUESTS) socket.destroy();
    else
      response.once('socket', () => {
        count(socket, -1);
        // The previous response emits its `close` in a later tick.
        setImmediate(() => socket.destroyed || listener(request, response));
      });
  };
};
