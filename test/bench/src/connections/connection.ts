import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { OpenConnection } from './open-connection.js';

const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;

/**
 * A connection that speaks the Redis protocol, with one command in flight at a time. It is minimal, so that the benchmark measures the
 * servers and not a client library.
 */
export class Connection implements OpenConnection {
  #reply = '';
  #done: (() => void) | undefined;
  #failed: ((error: Error) => void) | undefined;

  private constructor(
    private readonly socket: Socket,
    private readonly value: string,
  ) {
    socket.setNoDelay().setEncoding('latin1');
    socket.on('data', (text: string) => this.#onData(text));
    socket.on('error', (error) => this.#failed?.(error));
    socket.on('close', () => this.#failed?.(new Error('the server closed the connection')));
  }

  static async to(port: number, value: string): Promise<Connection> {
    const socket = connect({ host: '127.0.0.1', port });
    await once(socket, 'connect').catch((error: Error) => {
      throw new Error(`nobody answers at 127.0.0.1:${port}: ${error.message}`);
    });
    return new Connection(socket, value);
  }

  put(key: string): Promise<void> {
    return this.#ask(`*3\r\n$3\r\nSET\r\n${bulk(key)}${bulk(this.value)}`);
  }

  putAll(keys: readonly string[]): Promise<void> {
    const value = bulk(this.value);
    return this.#ask(`*${1 + 2 * keys.length}\r\n$4\r\nMSET\r\n${keys.map((key) => bulk(key) + value).join('')}`);
  }

  get(key: string): Promise<void> {
    return this.#ask(`*2\r\n$3\r\nGET\r\n${bulk(key)}`);
  }

  close(): void {
    this.#failed = undefined;
    this.socket.destroy();
  }

  #ask(command: string): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#done = resolve;
      this.#failed = reject;
      this.socket.write(command, 'latin1');
    });
  }

  #onData(text: string): void {
    this.#reply += text;
    const end = this.#reply.indexOf('\r\n');
    if (end < 0) return;
    const first = this.#reply.slice(1, end);
    // The string follows, unless it is null.
    if (this.#reply[0] === '$' && first !== '-1' && this.#reply.length < end + Number(first) + 4) return;
    const isError = this.#reply[0] === '-';
    this.#reply = '';
    if (isError) this.#failed?.(new Error(`the server answered: ${first}`));
    else this.#done?.();
  }
}
