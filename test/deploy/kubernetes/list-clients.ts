import { Redis } from 'ioredis';
import type { Namespace } from './namespace.js';
import type { ListClient } from './write-load.js';

const REQUEST_TIMEOUT_MS = 10_000;

/** A list in the store. `password` is called for each new connection. */
export const storeList = (namespace: Namespace, password: () => string | undefined): ListClient => {
  let redis: Redis | undefined;
  const close = (): void => {
    redis?.disconnect();
    redis = undefined;
  };
  const connect = async (): Promise<Redis> => {
    if (redis?.status === 'ready') return redis;
    const options = { lazyConnect: true, retryStrategy: () => null, enableReadyCheck: false, commandTimeout: REQUEST_TIMEOUT_MS };
    const opened = new Redis({ ...options, host: namespace.addressOf('synod-redis'), port: 6379, password: password() });
    redis = opened;
    // The first error names the cause, such as a wrong password.
    await new Promise((resolve, reject) => void opened.on('error', reject).connect().then(resolve, reject));
    return opened;
  };
  const send = <T>(command: (redis: Redis) => Promise<T>): Promise<T> =>
    connect()
      .then(command)
      .catch((error: unknown) => {
        close();
        throw error;
      });
  return {
    append: async (id) => void (await send((redis) => redis.rpush('ids', id))),
    read: () => send((redis) => redis.lrange('ids', 0, -1)),
    close,
  };
};

const requestAt = async (ip: string, path: string, options?: RequestInit): Promise<string> => {
  const response = await fetch(`http://${ip}:8080${path}`, { ...options, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${response.status} ${text}`);
  return text;
};

const request = async (namespace: Namespace, path: string, options?: RequestInit): Promise<string> =>
  requestAt(namespace.addressOf('synod-http'), path, options);

/** The list of `list-program.mjs`, through the client pod at `ip`. */
export const webList = (ip: string): ListClient => ({
  append: async (body) => void (await requestAt(ip, '/', { method: 'POST', body })),
  read: async () => JSON.parse(await requestAt(ip, '/')),
  close: () => {},
});

/** Executes a statement in `sql-server.mjs`. */
export const executeSql = async (namespace: Namespace, body: string): Promise<readonly { readonly id: string }[]> =>
  JSON.parse(await request(namespace, '/', { method: 'POST', body }));

/** A table in `sql-server.mjs`. */
export const sqlList = (namespace: Namespace): ListClient => {
  let hasTable = false;
  return {
    append: async (id) => {
      if (!hasTable) await executeSql(namespace, 'CREATE TABLE IF NOT EXISTS ids (id TEXT)');
      hasTable = true;
      await executeSql(namespace, `INSERT INTO ids VALUES ('${id}')`);
    },
    read: async () => (await executeSql(namespace, 'SELECT id FROM ids')).map(({ id }) => id),
    close: () => {},
  };
};

/** A room refuses questions while it answers one, so the writes rotate over several. */
const ROOMS = Array.from({ length: 16 }, (_, i) => `room-${i}`);
/** Makes the mock model answer with one word. */
const SHORT_QUESTION = ': count to 1';
let questionsAsked = 0;

/** The questions of the chat example. */
export const chatList = (namespace: Namespace): ListClient => {
  const send = (room: string, options?: RequestInit) => request(namespace, `/rooms/${room}/questions`, options);
  const idsIn = async (room: string) => (JSON.parse(await send(room)) as string[]).map((text) => text.replace(SHORT_QUESTION, ''));
  return {
    append: async (id) => void (await send(ROOMS[questionsAsked++ % ROOMS.length]!, { method: 'POST', body: id + SHORT_QUESTION })),
    read: async () => (await Promise.all(ROOMS.map(idsIn))).flat(),
    close: () => {},
  };
};
