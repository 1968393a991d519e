import { TRANSPORT } from '@synod/core/transport';
import { ContainerModule } from 'inversify';

/** Adds a one-way delay to the transport of a node, as if the other nodes were far away. Frames keep their order unless the delay shrinks. */
export const distant = (delayMs: () => number): ContainerModule => {
  const delayed =
    <Args extends unknown[]>(send: (...args: Args) => boolean) =>
    (...args: Args): boolean => {
      if (delayMs() === 0) return send(...args);
      setTimeout(send, delayMs(), ...args);
      return true;
    };
  return new ContainerModule(({ onActivation }) =>
    onActivation(TRANSPORT, (_context, transport) => {
      transport.send = delayed(transport.send.bind(transport));
      if (transport.sendPieces) transport.sendPieces = delayed(transport.sendPieces.bind(transport));
      if (transport.broadcast) transport.broadcast = delayed(transport.broadcast.bind(transport));
      return transport;
    }),
  );
};
