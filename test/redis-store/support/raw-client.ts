import { connect, type Socket } from 'node:net';

/** A client that sends and compares raw bytes. */
export class RawClient {
  #received = '';
  #changed = (): void => {};
  readonly closed: Promise<void>;

  constructor(readonly socket: Socket) {
    socket.setEncoding('latin1');
    socket.on('data', (text: string) => {
      this.#received += text;
      this.#changed();
    });
    this.closed = new Promise((resolve) => socket.on('close', () => resolve()));
    void this.closed.then(() => this.#changed());
  }

  static async to(port: number): Promise<RawClient> {
    const socket = connect(port, '127.0.0.1');
    await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject));
    return new RawClient(socket);
  }

  send(text: string): void {
    this.socket.write(text, 'latin1');
  }

  /** Consumes exactly `expected`. Rejects as soon as other bytes arrive, or the connection closes. */
  async expect(expected: string): Promise<void> {
    for (;;) {
      if (this.#received.startsWith(expected)) {
        this.#received = this.#received.slice(expected.length);
        return;
      }
      if (!expected.startsWith(this.#received) || this.socket.closed)
        throw new Error(`expected ${JSON.stringify(expected)}, got ${JSON.stringify(this.#received)}`);
      await new Promise<void>((resolve) => {
        this.#changed = resolve;
      });
    }
  }

  /** Consumes all input up to and including `expected`. */
  async pass(expected: string): Promise<void> {
    for (let at = -1; at < 0;) {
      at = this.#received.indexOf(expected);
      if (at >= 0) this.#received = this.#received.slice(at + expected.length);
      else
        await new Promise<void>((resolve) => {
          this.#changed = resolve;
        });
    }
  }

  /** Resolves with the unconsumed input when the connection closes. */
  async rest(): Promise<string> {
    await this.closed;
    return this.#received;
  }
}

/** Encodes a command in RESP. */
export const bulk = (...words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
