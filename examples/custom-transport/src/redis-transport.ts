import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Part } from 'synod';
import { alreadyRunningError, DROP_REASONS, defineTransport, isPlainName } from 'synod/core/transport';
import { redisConnection } from './redis-connection.ts';

const MAX_QUEUE_BYTES = 16 * 1024 * 1024;
const ignore = () => {};

export const redisTransport = (url: string, heartbeatMs = 1_000): Part =>
  defineTransport((host) => {
    const connection = redisConnection(url, heartbeatMs, host);
    const { redis } = connection;
    // All databases of a server share its channels.
    const channelOf = (node: string) => `synod:${host.cluster}:${redis.options.db ? `${redis.options.db}/` : ''}${node}`;
    const own = channelOf(host.self);
    const probes = new Map<string, () => void>();

    // Requires a reply, because a crashed machine stays subscribed for minutes.
    const isRunning = async (node: string) => {
      const replyTo = `${own}:${randomUUID()}`;
      const replied = new Promise<boolean>((resolve) => probes.set(replyTo, () => resolve(true)));
      try {
        await connection.subscribe(replyTo);
        const subscribers = await redis.publish(`${channelOf(node)}:probe`, replyTo);
        const others = node === host.self ? subscribers - 1 : subscribers;
        // In Redis Cluster, the count covers only one server.
        if (others <= 0 && !(await connection.isCluster())) return false;
        return await Promise.race([replied, sleep(1_000, false, { ref: false })]);
      } finally {
        probes.delete(replyTo);
        redis.unsubscribe(replyTo).catch(ignore);
      }
    };

    redis.on('messageBuffer', (channel: Buffer, message: Buffer) => {
      if (`${channel}` === own) host.receive(message);
      else if (`${channel}` !== `${own}:probe`) probes.get(`${channel}`)?.();
      else if (!probes.has(`${message}`)) redis.publish(`${message}`, '').catch(ignore);
    });

    return {
      kind: 'Redis',
      async open(signal) {
        await connection.open(signal);
        await connection.subscribe(`${own}:probe`);
        if (await isRunning(host.self)) throw alreadyRunningError(host.self, connection.at);
        await connection.listen(own, `${own}:probe`);
      },
      send(node, frame) {
        if (redis.status !== 'ready') return DROP_REASONS.notConnected;
        if (redis.stream.writableLength > MAX_QUEUE_BYTES) return 'queue full';
        return redis.publish(channelOf(node), Buffer.from(frame.buffer, frame.byteOffset, frame.length));
      },
      close: connection.close,
      addressing: {
        own: host.self,
        format: 'the name of a node',
        isValid: isPlainName,
        identify: async (node) => (node === host.self || (await isRunning(node)) ? node : undefined),
      },
    };
  });
