import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { ConnectionDiagnosis } from '@synod/core/text';
import { FrameReader } from './frame-reader.js';
import { isCopied, SendQueue } from './send-queue.js';
import { checkName, checkSender } from './tls.js';
import type { TcpTransportContext } from './transport-context.js';
import { checkRefusal, type Frame, HEARTBEAT_MARKER, type Hello, prefix, prefixed, readHello, WireError, writeRefusal } from './wire.js';

/** Bytes buffered in the socket at which writing pauses. It is enough to keep the network busy. */
const SOCKET_HIGH_WATER_BYTES = 256 * 1024;
/** Number of heartbeat intervals without any input after which a connection is considered dead. */
export const MAX_SILENT_HEARTBEATS = 5;

export interface ConnectionEvents {
  /** Called with the remote end's identity. Throws `WireError` to reject it. */
  hello(hello: Hello): void;
  frame(frame: Uint8Array, connection: Connection): void;
  /**
   * Called when the connection ends. `why` is an OS error or an error of the remote end. It is undefined if the remote end simply closed
   * the connection or timed out.
   */
  closed(why: Error | undefined): void;
}

/** One TCP connection, inbound or outbound. Both ends immediately send a hello, followed by frames. */
export class Connection {
  readonly #reader = new FrameReader();
  readonly #queue = new SendQueue();
  #node: string | undefined;
  /** Heartbeat intervals since the last input. Only input from the hello onwards counts. */
  #silence = 0;
  #why: Error | undefined;
  /** True if this end closed the connection because the remote end was silent. */
  fellSilent = false;

  /** `name` identifies the remote end in refusal messages. */
  constructor(
    readonly socket: Socket,
    private readonly name: string,
    private readonly tcpTransportContext: TcpTransportContext,
    private readonly events: ConnectionEvents,
  ) {
    tcpTransportContext.connections.add(this);
    socket.on('data', (chunk: Buffer) => this.#take(chunk));
    socket.on('drain', () => this.#flush());
    // Only record the error, since a `close` event follows.
    socket.on('error', (error) => {
      this.#why ??= error;
    });
    socket.on('close', () => this.#closed());
    const sayHello = (): void => void socket.write(prefixed(tcpTransportContext.parts.hello));
    // Do not send the hello until the remote end has presented its certificate.
    if (socket instanceof TLSSocket && !socket.authorized) socket.once('secureConnect', sayHello);
    else sayHello();
  }

  /**
   * Writes a frame, or queues it while the socket is full. Returns false if it was dropped. The write is not deferred, because the caller
   * may block the event loop next, for example to execute commands.
   */
  send(frame: Frame): boolean {
    const { limits, tally } = this.tcpTransportContext.parts;
    const waiting = this.#queue.bytes + this.socket.writableLength + frame.length;
    if (this.#queue.length >= limits.queueFrames || waiting > limits.queueBytes) {
      tally.dropped(this.#node ?? this.name, 'queue full');
      return false;
    }
    const hasRoom = !this.socket.destroyed && this.socket.writableLength < SOCKET_HIGH_WATER_BYTES;
    if (hasRoom && this.#queue.length === 0 && isCopied(frame)) this.socket.write(prefixed(frame));
    else {
      this.#queue.push(frame);
      this.#flush();
    }
    return true;
  }

  /** Sends a heartbeat, or closes the connection if it has been silent too long. Call it once per heartbeat interval. */
  beat(): void {
    if (this.#silence++ >= MAX_SILENT_HEARTBEATS) {
      this.fellSilent = true;
      this.socket.destroy();
    } else if (this.socket.writableLength === 0) this.socket.write(prefix(HEARTBEAT_MARKER));
  }

  /** The remote end's node id, once its hello has arrived. */
  get node(): string | undefined {
    return this.#node;
  }

  /** Heartbeat intervals since the last input. */
  get silence(): number {
    return this.#silence;
  }

  /** Sends the reason for a refusal, and closes the connection. */
  refuse(reason: string, diagnosis: ConnectionDiagnosis): void {
    this.tcpTransportContext.refused(`${this.name}: ${reason}`, diagnosis);
    this.socket.end(writeRefusal(reason));
  }

  /** Destroys the connection and returns the queued frames, which are not counted as dropped. */
  abandon(): readonly Frame[] {
    this.socket.destroy();
    return this.#queue.takeAll();
  }

  /** Destroys the socket and resolves once it is closed. This does not depend on the remote end. */
  async close(): Promise<void> {
    const gone = new Promise((done) => this.socket.once('close', done));
    this.socket.destroy();
    await gone;
  }

  /** Writes the queued frames together. Frames that do not fit in the socket's buffer wait until it drains. */
  #flush(): void {
    // Queued frames are counted as dropped when the socket closes.
    if (this.socket.destroyed) return;
    this.socket.cork();
    while (this.socket.writableLength < SOCKET_HIGH_WATER_BYTES) {
      const next = this.#queue.next();
      if (next === undefined) break;
      if (next instanceof Uint8Array) this.socket.write(next);
      else for (const piece of next) this.socket.write(piece);
    }
    this.#queue.tidy();
    this.socket.uncork();
  }

  #take(chunk: Buffer): void {
    // Input before a complete hello does not reset the timeout.
    if (this.#node !== undefined) this.#silence = 0;
    try {
      for (const frame of this.#reader.read(chunk)) {
        if (this.socket.destroyed) return;
        if (this.#node === undefined) this.#welcome(frame);
        else {
          checkRefusal(frame);
          if (this.socket instanceof TLSSocket) checkSender(frame, this.#node);
          this.events.frame(frame, this);
        }
      }
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      this.#why = error;
      this.tcpTransportContext.refused(`${this.name}: ${error.message}`, error.diagnosis);
      this.socket.destroy();
    }
  }

  #welcome(frame: Uint8Array): void {
    const { cluster, limits } = this.tcpTransportContext.parts;
    const hello = readHello(frame, cluster);
    checkName(this.socket, hello.node);
    this.#node = hello.node;
    this.#queue.takesParts = hello.takesParts === true;
    this.events.hello(hello);
    this.#silence = 0;
    const { maxFrameBytes: most } = limits;
    this.#reader.allow(most, () =>
      this.tcpTransportContext.refused(`${this.name}: a frame of more than ${most} bytes; configure all nodes with the same maxFrameBytes`),
    );
  }

  #closed(): void {
    this.tcpTransportContext.connections.delete(this);
    const lost = this.#queue.takeAll().length;
    if (lost > 0) this.tcpTransportContext.parts.tally.dropped(this.#node ?? this.name, 'connection lost', lost);
    this.events.closed(this.#why);
  }
}
