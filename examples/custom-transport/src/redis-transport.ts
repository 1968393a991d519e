import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { alreadyRunningError, DROP_REASONS, defineTransport, isPlainName } from 'synod/core/transport';

const MAX_QUEUE_BYTES = 16 * 1024 * 1024;
const ignore = () => {};

export const redisTransport = (url: string, heartbeatMs = 1_000) =>
  defineTransport((host) => {
    const redis = new Redis(url, {
      protocol: 3,
      lazyConnect: true,
      enableOfflineQueue: false,
      autoResubscribe: false,
      maxRetriesPerRequest: 0,
      disconnectTimeout: 0,
      socketTimeout: 5 * heartbeatMs,
      retryStrategy: (attempt) => Math.min(20 * 2 ** attempt, 1_000) * (0.5 + Math.random() / 2),
    });
    const at = `redis://${redis.options.host}:${redis.options.port}`;
    const channelOf = (node: string) => `synod:${host.cluster}:${node}`;
    const own = channelOf(host.self);
    const probes = new Map<string, () => void>();
    let heartbeat: NodeJS.Timeout | undefined;

    // Requires a reply, because a crashed machine stays subscribed for minutes.
    const isRunning = async (node: string) => {
      const replyTo = `${own}:${randomUUID()}`;
      const replied = new Promise<boolean>((resolve) => probes.set(replyTo, () => resolve(true)));
      try {
        await redis.subscribe(replyTo);
        const subscribers = await redis.publish(`${channelOf(node)}:probe`, replyTo);
        const others = node === host.self ? subscribers - 1 : subscribers;
        return others > 0 && (await Promise.race([replied, sleep(1_000, false, { ref: false })]));
      } finally {
        probes.delete(replyTo);
        redis.unsubscribe(replyTo).catch(ignore);
      }
    };
    const subscribe = () => redis.subscribe(own, `${own}:probe`).then(() => host.report({ status: 'listening', at }));

    redis.on('close', () => host.report({ status: 'unreachable', at, reason: 'the connection closed' }));
    redis.on('error', (error) => {
      if (/^(WRONGPASS|NOAUTH)/.test(error.message)) host.fail(error);
      else host.report({ status: 'unreachable', at, reason: error.message });
    });
    redis.on('messageBuffer', (channel: Buffer, message: Buffer) => {
      if (`${channel}` === own) host.receive(message);
      else if (`${channel}` !== `${own}:probe`) probes.get(`${channel}`)?.();
      else if (!probes.has(`${message}`)) redis.publish(`${message}`, '').catch(ignore);
    });

    return {
      kind: 'Redis',
      async open(signal) {
        heartbeat = setInterval(() => redis.ping().catch(ignore), heartbeatMs);
        redis.connect().catch(ignore);
        while (redis.status !== 'ready') await sleep(20, undefined, { signal });
        await redis.subscribe(`${own}:probe`);
        if (await isRunning(host.self)) throw alreadyRunningError(host.self, at);
        await subscribe();
        redis.on('ready', () => subscribe().catch(ignore));
      },
      send(node, frame) {
        if (redis.status !== 'ready') return DROP_REASONS.notConnected;
        if (redis.stream.writableLength > MAX_QUEUE_BYTES) return 'queue full';
        return redis.publish(channelOf(node), Buffer.from(frame.buffer, frame.byteOffset, frame.length));
      },
      close() {
        clearInterval(heartbeat);
        redis.disconnect();
      },
      addressing: {
        own: host.self,
        format: 'the name of a node',
        isValid: isPlainName,
        identify: async (node) => (node === host.self || (await isRunning(node)) ? node : undefined),
      },
    };
  });
