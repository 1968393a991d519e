import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import { Redis } from 'ioredis';
import type { ListenAt } from '../server/redis-server.js';

/** What a node tells of itself by INFO. */
export interface NodeInfo {
  readonly node: string;
  readonly pid: number;
  readonly leader: string;
  readonly applied: number;
  readonly keys: number;
}

/** How a client comes in, and where it wants to go. */
export interface Access {
  readonly db?: number;
  readonly username?: string;
  readonly password?: string;
  readonly tls?: { readonly ca?: Buffer; readonly servername?: string };
}

/** ms to connect to a host, and to each of its addresses but the last: one may be far away, and another lead nowhere. */
const [PATIENCE, ATTEMPT] = [4_000, 1_500];
// The client takes no such option. Node's own 250 ms are too few.
setDefaultAutoSelectFamilyAttemptTimeout(ATTEMPT);
/** ms until a program that takes the connection has answered: the port may be that of another program, or the node suspended. */
const ANSWER = 10_000;

/** A connection that fails instead of trying again: its user decides. */
export const oneShotClient = ({ host, port }: ListenAt, access: Access = {}): Redis => {
  const redis = new Redis({
    ...access,
    host,
    port,
    lazyConnect: true,
    retryStrategy: null,
    maxRetriesPerRequest: 0,
    connectTimeout: PATIENCE,
  });
  // Every failure reaches a caller through its command.
  redis.on('error', () => {});
  redis.once('connect', () => {
    const silent = setTimeout(() => {
      redis.stream.destroy(
        new Error('a program listens there, and does not answer: it is no node, or the node is suspended or has too much to do'),
      );
    }, ANSWER);
    for (const over of ['ready', 'close']) redis.once(over, () => clearTimeout(silent));
  });
  return redis;
};

/** Undefined if the node does not answer. */
export const askInfo = async (at: ListenAt): Promise<NodeInfo | undefined> => {
  const redis = oneShotClient(at);
  try {
    await redis.connect();
    return parseInfo(await redis.info());
  } catch {
    return undefined;
  } finally {
    redis.disconnect();
  }
};

export const parseInfo = (info: string): NodeInfo => {
  const field = (name: string): string => new RegExp(`^${name}:(.*)$`, 'm').exec(info)?.[1]?.trim() ?? '';
  return {
    node: field('synod_node'),
    pid: Number(field('process_id')),
    leader: field('synod_leader'),
    applied: Number(field('synod_applied')),
    keys: Number(/^keys=(\d+)/.exec(field('db0'))?.[1] ?? 0),
  };
};
