import { connect as connect3 } from '@nats-io/transport-node';
import { colocated, logger, memoryStorage, replicated, silentLogger, startNode, swapTransport } from '@synod/core';
import { type NatsConnection, natsTransport } from '@synod/transport-nats';
import { tcpTransport } from '@synod/transport-tcp';
import { connect as connect2 } from 'nats';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  knowsOtherServers,
  reconnectsByItself,
  serverIdOf,
  socketOf,
  tryCurrentServerLast,
  writeBuffered,
} from '../../packages/transport-nats/src/nats-client-api.js';
import { bytes, freePorts, runningNatsServer } from './support.js';

describe.each([
  ['nats 2', connect2],
  ['@nats-io/transport-node 3', connect3],
])('%s', (_, connect) => {
  test('has every private member that the transport uses', async () => {
    const [server, [unusedPort]] = [await runningNatsServer(), await freePorts(1)];
    const connection: NatsConnection = await connect({ servers: [server.url, `127.0.0.1:${unusedPort}`], noRandomize: true });
    onTestFinished(() => connection.close());
    expect([reconnectsByItself(connection), knowsOtherServers(connection)]).toEqual([true, true]);
    expect(serverIdOf(connection)).toMatch(/^N\w+$/);
    expect(connection.status()).toHaveProperty('stop', expect.any(Function));

    const socket = socketOf(connection)!;
    const before = socket.bytesWritten;
    connection.publish('subject', bytes('frame'));
    expect(socket.bytesWritten).toBe(before);
    writeBuffered(connection);
    expect(socket.bytesWritten).toBeGreaterThan(before);

    const pool = (connection as unknown as { protocol: { servers: { servers: { port: number }[] } } }).protocol.servers;
    const ports = (): number[] => pool.servers.map(({ port }) => port);
    tryCurrentServerLast(connection);
    expect(ports()).toEqual([unusedPort, server.port]);
  });
});

test.each(['alone', 'during a swap'])('a node on NATS %s writes its frames before it yields to a microtask', async (mode) => {
  const { url } = await runningNatsServer();
  const part = replicated({ initial: { sum: 0 }, commands: { add: (state, amount: number) => (state.sum += amount) } });
  const frames = { published: 0, delayed: 0 };
  const start = async (self: string) => {
    const connection: NatsConnection = await connect2({ servers: url });
    onTestFinished(() => connection.close());
    const [publish, socket] = [connection.publish.bind(connection), socketOf(connection)!];
    connection.publish = (subject, ...rest) => {
      if (isCounting && !subject.includes('.here')) {
        const before = socket.bytesWritten;
        frames.published++;
        // This microtask precedes the one in which the client writes.
        queueMicrotask(() => void (frames.delayed += Number(socket.bytesWritten === before)));
      }
      publish(subject, ...rest);
    };
    const nats = natsTransport({ connection });
    const transport = mode === 'alone' ? nats : swapTransport({ from: nats, to: tcpTransport({ listen: peers[self]!, peers }), step: 1 });
    const node = await startNode({ self, cluster: colocated(['a', 'b']) }, transport, memoryStorage(), logger(silentLogger), part);
    onTestFinished(() => node.stop());
    return node;
  };
  let isCounting = false;
  const [a, b] = await freePorts(2);
  const peers: Record<string, string> = { a: `tcp://127.0.0.1:${a}`, b: `tcp://127.0.0.1:${b}` };
  const [node] = await Promise.all([start('a'), start('b')]);
  await node.of(part).add(3);
  isCounting = true;
  for (let i = 0; i < 30; i++) await node.of(part).add(7);
  // The probes of a swap are sent by a timer, which no handler follows.
  expect(frames.delayed).toBeLessThan(frames.published / 2);
});
