import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import type { TransportHost } from 'synod/core/transport';

const REPLICA = 'the server is a replica, so frames reach only its own clients. Use an address that leads to the primary';
const ignore = () => {};

/** Uses `HELLO`, because every user may call it, unlike `ROLE` and `INFO`. */
const describeServer = async (redis: Redis) => {
  const fields = (await redis.call('HELLO', 3)) as unknown[];
  const field = (name: string) => fields[fields.indexOf(name) + 1];
  const isCluster = field('mode') === 'cluster';
  // In Redis Cluster, a replica forwards messages to all servers.
  return { isCluster, isReplica: !isCluster && field('role') !== 'master' };
};

/** A connection that reconnects, renews its subscriptions, follows a failover, and reports its state to `host`. */
export const redisConnection = (url: string, heartbeatMs: number, host: TransportHost) => {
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
  /** Finds the server to which the address leads now. */
  const lookup = redis.duplicate({ enableReadyCheck: false, retryStrategy: () => null }).on('error', ignore);
  const at = `redis://${redis.options.host}:${redis.options.port}`;
  let channels: string[] = [];
  let [isListening, isClosed] = [false, false];
  let heartbeat: NodeJS.Timeout | undefined;

  const reportOutage = (reason: string) => {
    isListening = false;
    host.report({ status: 'unreachable', at, reason });
  };
  const subscribe = (...names: string[]) =>
    redis.subscribe(...names).catch((cause) => {
      if (!cause.message.startsWith('NOPERM')) throw cause;
      throw new Error(`${cause.message}. Grant the Redis user +@pubsub and &synod:${host.cluster}:*`, { cause });
    });
  // A demoted server keeps its connections. It is used until the address leads to a primary, since all nodes may still be on it.
  const followPrimary = async () => {
    await lookup.connect();
    const { isReplica } = await describeServer(lookup).finally(() => lookup.disconnect());
    if (!isReplica && !isClosed) redis.disconnect(true);
  };
  const check = async () => {
    const { isReplica } = await describeServer(redis);
    if (channels.length === 0) return;
    if (!isListening) await subscribe(...channels);
    if (isReplica) {
      reportOutage(REPLICA);
      if (!isClosed) followPrimary().catch(ignore);
    } else if (!isListening) {
      isListening = true;
      host.report({ status: 'listening', at });
    }
  };
  const checkIfConnected = () => redis.status === 'ready' && check().catch((error) => reportOutage(error.message));

  redis.on('ready', checkIfConnected);
  redis.on('close', () => {
    // Only the first reason of an outage is logged, and the next attempt has a more precise one.
    if (isListening) isListening = false;
    else reportOutage('the connection closed');
  });
  redis.on('error', (error) => (/^(WRONGPASS|NOAUTH)/.test(error.message) ? host.fail(error) : reportOutage(error.message)));

  return {
    redis,
    at,
    /** Subscribes until the connection closes. */
    subscribe,
    isCluster: async () => (await describeServer(redis)).isCluster,
    async open(signal: AbortSignal) {
      heartbeat = setInterval(checkIfConnected, heartbeatMs);
      redis.connect().catch(ignore);
      while (redis.status !== 'ready') await sleep(20, undefined, { signal });
    },
    /** Subscribes, also after reconnecting. Only the first refusal rejects; later ones are reported and retried. */
    listen(...names: string[]) {
      channels = names;
      return check();
    },
    close() {
      isClosed = true;
      clearInterval(heartbeat);
      redis.disconnect();
      lookup.disconnect();
    },
  };
};
