import { connect as connectTo } from 'node:net';
import { colocated } from '@synod/core';
import type { TransportSetting, TransportUnderTest } from '@synod/core/testing';
import { connect, headers } from 'nats';
import { NatsTransport } from '../../packages/transport-nats/dist/nats-transport.js';
import { stalledSubscriber } from '../transport-nats/stalled-subscriber.js';
import { runningNatsServer } from '../transport-nats/support.js';

const MAX_FRAME_BYTES = 1024 * 1024;
/** The limit on bytes in flight to the server. It is small enough for a burst of the suite to reach it. */
const QUEUE_BYTES = 4 * MAX_FRAME_BYTES;
/** A stalled server is dropped after five intervals. */
const HEARTBEAT_MS = 200;

/** Sends bytes that violate the NATS protocol, and resolves when the connection has closed. */
const noise = (port: number, bytes: Uint8Array): Promise<void> =>
  new Promise((done) => {
    const socket = connectTo(port, '127.0.0.1');
    socket.on('error', () => {}).on('close', () => done());
    socket.end(bytes, () => socket.destroy());
  });

const create = async ({ cluster, nodes }: TransportSetting) => {
  // The server accepts larger messages than the nodes do.
  const server = await runningNatsServer(`max_payload: ${2 * MAX_FRAME_BYTES}`);
  const topology = colocated(nodes);
  const options = { servers: server.url, maxFrameBytes: MAX_FRAME_BYTES, queueBytes: QUEUE_BYTES, heartbeat: HEARTBEAT_MS };
  const subjectOf = (node: string) => `synod.${cluster}.${node}`;
  return {
    transport: (self: string, name = cluster) => new NatsTransport({ self, cluster: name, topology }, options),
    newcomer: (self: string) => new NatsTransport({ self, cluster, topology: colocated([self]) }, options),
    stall: (node: string) => stalledSubscriber(server, subjectOf(node)),
    intrude: async (node: string) => {
      for (const text of ['GET / HTTP/1.1\r\n\r\n', 'PUB\r\n', `CONNECT {}\r\nPUB ${subjectOf(node)} 1000\r\nhalf of it`])
        await noise(server.port, Buffer.from(text));
      const stranger = await connect({ servers: server.url });
      const withHeaders = headers();
      withHeaders.set('Nats-Kind', 'none');
      for (const subject of [subjectOf(node), `${subjectOf(node)}.here`, `${subjectOf(node)}.here.x`]) {
        stranger.publish(subject, new Uint8Array(0));
        stranger.publish(subject, Buffer.from('noise'));
        stranger.publish(subject, Buffer.from('noise'), { reply: subject });
        stranger.publish(subject, Buffer.from('noise'), { reply: subjectOf(nodes.at(-1) as string), headers: withHeaders });
        stranger.publish(subject, new Uint8Array(MAX_FRAME_BYTES + 1));
      }
      await stranger.drain();
    },
    broker: {
      stall: async () => {
        server.pause();
        return async () => server.resume();
      },
      kill: async () => {
        await server.kill();
        return () => server.start();
      },
    },
    close: () => server.kill(),
  };
};

export const natsTransports: TransportUnderTest = {
  name: 'NATS',
  capabilities: { clients: true, tellsPeers: true },
  reaches: true,
  broadcasts: true,
  strangers: true,
  broker: true,
  create,
};
