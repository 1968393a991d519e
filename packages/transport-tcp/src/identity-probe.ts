import type { Socket } from 'node:net';
import { StoppedError, SynodError } from '@synod/core';
import { noResponseError } from '@synod/core/transport';
import { explainConnectFailure } from './connect-failure.js';
import { dial } from './dial.js';
import { type Endpoint, formatEndpoint } from './endpoint.js';
import { FrameReader } from './frame-reader.js';
import { checkName } from './tls.js';
import type { TcpTransportContext } from './transport-context.js';
import { readHello, WireError } from './wire.js';

/** Timeout in ms for an answer. `NEARBY_CONNECT_TIMEOUT_MS` is the shorter connect timeout for a node that must be nearby if it exists at all. */
const PROBE_TIMEOUT_MS = 5_000;
const NEARBY_CONNECT_TIMEOUT_MS = 1_000;

/** Identity probe: finds out which node is at an address. A node sends its hello on every connection, so the probe only has to read. */
export class IdentityProbe {
  readonly #open = new Set<Socket>();

  constructor(private readonly tcpTransportContext: TcpTransportContext) {}

  /** True if a node with this name is running at the endpoint. Uses a short timeout, to avoid waiting for machines that are gone. */
  async isUp(node: string, endpoint: Endpoint): Promise<boolean> {
    return this.ask(endpoint, NEARBY_CONNECT_TIMEOUT_MS).then(
      (found) => found === node,
      () => false,
    );
  }

  /**
   * Resolves to the name of the node at an endpoint. `shortly` is the connect timeout in ms. Rejects with `SynodError` `NOBODY_ANSWERS`.
   */
  async ask(endpoint: Endpoint, shortly = PROBE_TIMEOUT_MS): Promise<string> {
    const socket = dial(endpoint, this.tcpTransportContext.parts.certificates);
    this.#open.add(socket);
    try {
      return await this.#nameFrom(socket, endpoint, shortly);
    } catch (error) {
      throw error instanceof SynodError ? error : noResponseError(formatEndpoint(endpoint), (error as Error).message);
    } finally {
      this.#open.delete(socket);
      socket.destroy();
    }
  }

  close(): void {
    const stopped = new StoppedError('STOPPED', 'the transport was stopped during an identity probe');
    for (const socket of this.#open) socket.destroy(stopped);
  }

  #nameFrom(socket: Socket, endpoint: Endpoint, shortly: number): Promise<string> {
    const reader = new FrameReader();
    return new Promise((named, failed) => {
      const secure = this.tcpTransportContext.parts.certificates !== undefined;
      let taken = false;
      const giveUp = (error?: Error, silent = false): void =>
        failed(error instanceof SynodError ? error : new Error(explainConnectFailure(error, endpoint, { taken, silent, secure }).reason));
      let late = setTimeout(() => giveUp(), shortly);
      socket.on('connect', () => {
        taken = true;
        clearTimeout(late);
        late = setTimeout(() => giveUp(undefined, true), PROBE_TIMEOUT_MS);
      });
      socket.on('data', (chunk: Buffer) => {
        try {
          for (const hello of reader.read(chunk)) return named(this.#nameIn(hello, socket));
        } catch (error) {
          if (!(error instanceof WireError)) throw error;
          failed(new Error(`unexpected peer: ${error.message}`));
        }
      });
      socket.on('error', (error) => giveUp(error));
      socket.on('close', () => {
        clearTimeout(late);
        giveUp();
      });
    });
  }

  #nameIn(hello: Uint8Array, socket: Socket): string {
    const { node } = readHello(hello, this.tcpTransportContext.parts.cluster);
    checkName(socket, node);
    return node;
  }
}
