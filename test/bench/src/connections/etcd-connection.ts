import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import type { OpenConnection } from './open-connection.js';

/** A field of a message of Protocol Buffers that holds bytes. */
const field = (number: number, bytes: Buffer): Buffer => {
  const length: number[] = [];
  let rest = bytes.length;
  for (; rest > 127; rest >>>= 7) length.push((rest & 127) | 128);
  return Buffer.concat([Buffer.from([(number << 3) | 2, ...length, rest]), bytes]);
};

/** A message as gRPC sends it: not compressed, its length before it. */
const framed = (...fields: readonly Buffer[]): Buffer => {
  const message = Buffer.concat(fields);
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
};

export const putRequest = (key: string, value: Buffer): Buffer => framed(field(1, Buffer.from(key)), field(2, value));

/**
 * A gRPC connection to a member of etcd, as its own clients use. It is minimal, like the Redis connection: the client
 * libraries for Node take more time than the servers, and have not been released for years.
 */
export class EtcdConnection implements OpenConnection {
  readonly #value: Buffer;
  /** The encoded transaction for each list of keys, so that repeating one costs the client little. */
  readonly #transactions = new WeakMap<readonly string[], Buffer>();

  private constructor(
    private readonly session: ClientHttp2Session,
    value: string,
  ) {
    this.#value = Buffer.from(value);
    // A call in flight reports the error itself.
    session.on('error', () => {});
  }

  static to(port: number, value: string): Promise<EtcdConnection> {
    const session = connect(`http://127.0.0.1:${port}`);
    return new Promise((resolve, reject) => {
      session.once('error', reject).once('connect', () => resolve(new EtcdConnection(session, value)));
    });
  }

  put(key: string): Promise<void> {
    return this.#call('Put', putRequest(key, this.#value));
  }

  /** Writes the keys in one transaction. */
  putAll(keys: readonly string[]): Promise<void> {
    if (!this.#transactions.has(keys)) {
      const puts = keys.map((key) => Buffer.concat([field(1, Buffer.from(key)), field(2, this.#value)]));
      this.#transactions.set(keys, framed(...puts.map((put) => field(2, field(2, put)))));
    }
    return this.#call('Txn', this.#transactions.get(keys)!);
  }

  /** Linearizable, as is usual in etcd. */
  get(key: string): Promise<void> {
    return this.#call('Range', framed(field(1, Buffer.from(key))));
  }

  close(): void {
    this.session.destroy();
  }

  #call(method: string, message: Buffer): Promise<void> {
    return new Promise((resolve, reject) => {
      const stream = this.session.request({
        ':method': 'POST',
        ':path': `/etcdserverpb.KV/${method}`,
        'content-type': 'application/grpc',
        te: 'trailers',
      });
      let status: unknown;
      let why: unknown;
      const onHeaders = (headers: IncomingHttpHeaders): void => {
        status = headers['grpc-status'] ?? status;
        why = headers['grpc-message'] ?? why;
      };
      stream.on('response', onHeaders).on('trailers', onHeaders).on('error', reject);
      stream.on('end', () => (status === '0' ? resolve() : reject(new Error(`etcd answered ${method} with ${status}: ${why}`))));
      stream.resume().end(message);
    });
  }
}
