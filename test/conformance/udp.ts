import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type TransportDriverTestOptions, transportDriverUnderTest } from '@synod/core/testing';
import { DROP_REASONS, defineTransport } from '@synod/core/transport';

const HOST = '127.0.0.1';
const PIECE_BYTES = 32_000;
const MAX_QUEUED_DATAGRAMS = 4_096;
const GREETING_MS = 50;

/**
 * A datagram is a line of JSON and a piece of a frame. A client greets every member with datagrams without a piece, from which the
 * members learn its port. The driver sends one datagram in each turn of the event loop, so that a receiver in this process loses none.
 */
const udpTransport = (kind: string, ports: ReadonlyMap<string, number>) =>
  defineTransport((host) => {
    const socket = createSocket('udp4');
    const routes = new Map(ports);
    const partialFrames = new Map<string, Buffer[]>();
    const queue: { port: number; datagram: Uint8Array[] }[] = [];
    let sending: NodeJS.Immediate | undefined;
    let greeting: NodeJS.Timeout | undefined;

    const header = (index: number, count: number) => Buffer.from(`${JSON.stringify([host.cluster, host.self, index, count])}\n`);
    const sendNext = () => {
      const next = queue.shift();
      if (next) socket.send(next.datagram, next.port, HOST);
      sending = next && setImmediate(sendNext);
    };
    socket.on('message', (datagram, { port }) => {
      if (!`${datagram.subarray(0, 200)}`.startsWith(`["${host.cluster}",`))
        return host.report({ status: 'refused', reason: 'foreign data' });
      const end = datagram.indexOf('\n');
      const [, from, index, count] = JSON.parse(`${datagram.subarray(0, end)}`) as [string, string, number, number];
      if (count === 0) return void routes.set(from, port);
      if (index === 0) partialFrames.set(from, []);
      const pieces = partialFrames.get(from);
      if (pieces?.length === index && pieces.push(datagram.subarray(end + 1)) === count) host.receive(Buffer.concat(pieces.splice(0)));
    });

    return {
      kind,
      async open() {
        await once(socket.bind(ports.get(host.self) ?? 0, HOST), 'listening');
        host.report({ status: 'listening', at: `port ${socket.address().port}` });
        const greet = (node: string) => socket.send(header(0, 0), ports.get(node), HOST);
        if (host.isClient) greeting = setInterval(() => host.nodes.forEach(greet), GREETING_MS);
      },
      send(node, frame) {
        const port = routes.get(node);
        if (port === undefined) return DROP_REASONS.unknownNode;
        if (queue.length > MAX_QUEUED_DATAGRAMS) return 'queue full';
        const count = Math.max(1, Math.ceil(frame.length / PIECE_BYTES));
        for (let i = 0; i < count; i++)
          queue.push({ port, datagram: [header(i, count), frame.subarray(i * PIECE_BYTES, (i + 1) * PIECE_BYTES)] });
        sending ??= setImmediate(sendNext);
        return undefined;
      },
      close() {
        clearImmediate(sending);
        clearInterval(greeting);
        return once(socket.close(), 'close');
      },
    };
  });

/** A driver over UDP that calls itself `kind`. */
export const udpTransports = (kind: string, options: Pick<TransportDriverTestOptions, 'datagrams'> = {}) =>
  transportDriverUnderTest({
    name: kind,
    ...options,
    async create({ nodes }) {
      const sockets = nodes.map(() => createSocket('udp4').bind(0, HOST));
      await Promise.all(sockets.map((socket) => once(socket, 'listening')));
      const ports = new Map(sockets.map((socket, i) => [nodes[i] as string, socket.address().port]));
      await Promise.all(sockets.map((socket) => once(socket.close(), 'close')));
      return {
        transport: () => udpTransport(kind, ports),
        async sendGarbage(node) {
          const socket = createSocket('udp4');
          socket.send('garbage', ports.get(node), HOST, () => socket.close());
          await once(socket, 'close');
        },
      };
    },
  });
