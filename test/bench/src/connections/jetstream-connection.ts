import { connect, type KV, type NatsConnection } from 'nats';
import { BUCKET } from './jetstream.js';
import type { OpenConnection } from './open-connection.js';

/** The reply timeout in ms, long enough for a busy machine. */
const REPLY_TIMEOUT_MS = 60_000;

/** A connection to a NATS server through the official client. */
export class JetStreamConnection implements OpenConnection {
  readonly #value: Uint8Array;

  private constructor(
    private readonly connection: NatsConnection,
    private readonly bucket: KV,
    value: string,
  ) {
    this.#value = Buffer.from(value);
  }

  static async to(port: number, value: string): Promise<JetStreamConnection> {
    const connection = await connect({ servers: `127.0.0.1:${port}`, timeout: REPLY_TIMEOUT_MS });
    const bucket = await connection
      .jetstream({ timeout: REPLY_TIMEOUT_MS })
      .views.kv(BUCKET, { bindOnly: true, timeout: REPLY_TIMEOUT_MS });
    return new JetStreamConnection(connection, bucket, value);
  }

  put(key: string): Promise<unknown> {
    return this.bucket.put(key, this.#value);
  }

  get(key: string): Promise<unknown> {
    return this.bucket.get(key);
  }

  close(): void {
    void this.connection.close();
  }
}
