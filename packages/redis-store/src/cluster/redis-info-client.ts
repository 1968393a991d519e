import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import type { ListenAddress } from '@synod/run/internal/settings';
import { Redis } from 'ioredis';

/** The fields of a node's INFO reply. */
export interface NodeInfo {
  readonly node: string;
  readonly pid: number;
  readonly leader: string;
  readonly applied: number;
  readonly keys: number;
}

export interface ClientAccess {
  readonly db?: number;
  readonly username?: string;
  readonly password?: string;
  readonly tls?: { readonly ca?: Buffer; readonly servername?: string };
}

/**
 * Timeouts in ms for connecting to a node: overall, and per IP address of its host before the next is tried. They allow for one address
 * that is distant and another that is unreachable.
 */
const [CONNECT_TIMEOUT_MS, ADDRESS_ATTEMPT_TIMEOUT_MS] = [4_000, 1_500];
// Set the connect timeout per IP address for the whole process: the Redis client has no option for it, and the Node.js default of 250 ms is
// too short.
setDefaultAutoSelectFamilyAttemptTimeout(ADDRESS_ATTEMPT_TIMEOUT_MS);
/** Max time in ms to wait for a reply after connecting. The port may belong to another program, or the node may be suspended. */
const REPLY_TIMEOUT_MS = 10_000;

/** Creates a Redis client that never reconnects or retries, so that the caller decides how to handle a failure. */
export const oneShotClient = ({ host, port }: ListenAddress, clientAccess: ClientAccess = {}): Redis => {
  const redis = new Redis({
    ...clientAccess,
    host,
    port,
    lazyConnect: true,
    retryStrategy: null,
    maxRetriesPerRequest: 0,
    connectTimeout: CONNECT_TIMEOUT_MS,
  });
  // Every failure also rejects the affected command, so the event can be ignored.
  redis.on('error', () => {});
  redis.once('connect', () => {
    const replyTimer = setTimeout(() => {
      redis.stream.destroy(
        new Error('a program listens there, but does not answer: it is not a node, or the node is suspended or overloaded'),
      );
    }, REPLY_TIMEOUT_MS);
    for (const event of ['ready', 'close']) redis.once(event, () => clearTimeout(replyTimer));
  });
  return redis;
};

/** Connects to a node, calls `use`, and disconnects. */
export const withClient = async <Result>(at: ListenAddress, use: (redis: Redis) => Promise<Result>): Promise<Result> => {
  const redis = oneShotClient(at);
  try {
    await redis.connect();
    return await use(redis);
  } finally {
    redis.disconnect();
  }
};

/** Fetches a node's INFO. Resolves with undefined if the node does not respond. */
export const fetchInfo = (at: ListenAddress): Promise<NodeInfo | undefined> =>
  withClient(at, (redis) => redis.info()).then(parseInfo, () => undefined);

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
