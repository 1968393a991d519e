import { randomUUID } from 'node:crypto';
import { type Redis, ReplyError } from 'ioredis';

/** A reply in RESP2. Strings hold one byte per character (latin1), as in the store. Integers are strings too, so they keep all digits. */
export type Value = null | string | readonly Value[];
export type Command = readonly [name: string, ...args: string[]];

const decode = (reply: unknown): Value => {
  if (reply instanceof Buffer) return reply.toString('latin1');
  return Array.isArray(reply) ? reply.map(decode) : (reply as Value);
};

/** True if the server replied with an error that matches `pattern`, as opposed to a failed connection. */
export const isReplyError = (error: unknown, pattern = /^/): error is Error =>
  error instanceof ReplyError && pattern.test((error as Error).message);

export const isTooLarge = (error: unknown): boolean => isReplyError(error, /^ERR (reply too large|the answer is larger)/);

/** Matches the errors for a command, option or database that the server lacks, or that this user may not use. */
const NOT_AVAILABLE = /^(ERR|NOPERM)/;

const PAGE_SIZE = 1_000;
const KEYS_PER_MGET = 128;

/** Converts a word for ioredis, which encodes strings as UTF-8, but handles them much faster than buffers. */
const encode = (word: string): string | Buffer => (Buffer.byteLength(word) === word.length ? word : Buffer.from(word, 'latin1'));

/** The options of ioredis that an `Endpoint` relies on. */
export const CLIENT_OPTIONS = { protocol: 2, stringNumbers: true, socketTimeout: 60_000 } as const;

/** One side of a copy: a Redis server, or a node of the store. */
export class Endpoint {
  /** The MGET that has not been sent yet, and that further keys can join. */
  #mget: { readonly keys: string[]; readonly values: Promise<readonly (string | null)[] | undefined> } | undefined;

  /** `redis` must have been created with `CLIENT_OPTIONS`. `name` identifies the server in messages, and contains no password. */
  constructor(
    private readonly redis: Redis,
    readonly name: string,
  ) {}

  call<T extends Value = Value>(...command: Command): Promise<T> {
    return this.send(command);
  }

  /** Like `call`, but takes the command as an array, because it may have too many arguments to spread into a function call. */
  async send<T extends Value = Value>([name, ...args]: Command): Promise<T> {
    try {
      this.#coalesceWrites();
      return decode(await this.redis.callBuffer(name, args.map(encode))) as T;
    } catch (error) {
      throw isReplyError(error) ? error : new Error(`${this.name}: ${(error as Error).message}`, { cause: error });
    }
  }

  /** Like `call`, but resolves with undefined if the command is not available on this server. */
  tryCall<T extends Value = Value>(...command: Command): Promise<T | undefined> {
    return this.call<T>(...command).catch((error) => {
      if (!isReplyError(error, NOT_AVAILABLE)) throw error;
      return undefined;
    });
  }

  /**
   * Reads a key as part of an MGET that concurrent calls share. Resolves with undefined if the key holds no string, or if the server refuses
   * the MGET, for example because its reply is too large.
   */
  async tryGet(key: string): Promise<string | undefined> {
    if (this.#mget === undefined || this.#mget.keys.length === KEYS_PER_MGET) {
      const keys: string[] = [];
      const values = new Promise(process.nextTick).then(() => {
        if (this.#mget?.keys === keys) this.#mget = undefined;
        return this.tryCall<(string | null)[]>('MGET', ...keys);
      });
      this.#mget = { keys, values };
    }
    const index = this.#mget.keys.push(key) - 1;
    return (await this.#mget.values)?.[index] ?? undefined;
  }

  /**
   * Fetches one page of a collection with the command that `command(count)` builds. Retries with a smaller count while the reply exceeds
   * the store's size limit.
   */
  async page<T extends Value>(command: (count: number) => Command): Promise<T> {
    for (let count = PAGE_SIZE; ; count = Math.ceil(count / 8))
      try {
        return await this.call<T>(...command(count));
      } catch (error) {
        if (count === 1 || !isTooLarge(error)) throw error;
      }
  }

  /** Yields the pages of SCAN, HSCAN, SSCAN or ZSCAN. An element may appear more than once. */
  async *scan(...command: Command): AsyncIterable<readonly string[]> {
    let cursor = '0';
    do {
      const [next, found] = await this.page<[string, string[]]>((count) => [...command, cursor, 'COUNT', String(count)]);
      yield found;
      cursor = next;
    } while (cursor !== '0');
  }

  async info(): Promise<ReadonlyMap<string, string>> {
    const text = await this.call<string>('INFO');
    return new Map(Array.from(text.matchAll(/^(\w+):(.*)$/gm), ([, name, value]) => [name!, value!]));
  }

  /**
   * True if both endpoints are the same server, or two nodes of one cluster. To find out, gives this connection a unique name and looks for
   * it in the other endpoint's CLIENT LIST, which in this store lists the clients of all nodes.
   */
  async isSameAs(other: Endpoint): Promise<boolean> {
    const name = `redis-store-${randomUUID()}`;
    await this.tryCall('CLIENT', 'SETNAME', name);
    return (await other.tryCall<string>('CLIENT', 'LIST'))?.includes(name) ?? false;
  }

  close(): void {
    this.redis.disconnect();
  }

  /** Sends all commands of this iteration of the event loop in one write, which also lets the store batch them. */
  #coalesceWrites(): void {
    const { stream } = this.redis;
    if (stream.writableCorked > 0) return;
    stream.cork();
    setImmediate(() => stream.uncork());
  }
}
