import type { Part } from 'synod';
import { natsTransport } from 'synod/transport-nats';
import { zmqTransport } from 'synod/transport-zmq';

const peers = { a: 'tcp://127.0.0.1:7121', b: 'tcp://127.0.0.1:7122', c: 'tcp://127.0.0.1:7123', d: 'tcp://127.0.0.1:7124' };
const servers = { a: 'tcp://127.0.0.1:7221', b: 'tcp://127.0.0.1:7222', c: 'tcp://127.0.0.1:7223', d: 'tcp://127.0.0.1:7224' };

const isMember = (self: string): self is keyof typeof peers => self in peers;

export const transportFor = (self: string): Part => {
  if (process.env.NATS_URL) return natsTransport({ servers: process.env.NATS_URL });
  return zmqTransport(isMember(self) ? { bind: peers[self], peers, clientBind: servers[self] } : { servers });
};
