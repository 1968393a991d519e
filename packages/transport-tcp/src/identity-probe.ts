import type { Socket } from 'node:net';
import { StoppedError, SynodError } from '@synod/core';
import { noResponseError } from '@synod/core/transport';
import { explainConnectFailure } from './connect-failure.js';
import { type Credential, dial } from './dial.js';
import { type Endpoint, formatEndpoint } from './endpoint.js';
import { FrameReader } from './frame-reader.js';
import type { TcpTransportContext } from './tcp-transport-context.js';
import { checkName } from './tls.js';
import { checkRefusal, HEARTBEAT_MARKER, prefix, readHello, WireError } from './wire.js';

/** Timeout in ms for a probed node's answer. */
const PROBE_TIMEOUT_MS = 5_000;
/** Connect timeout in ms for checking whether a node is up. It is short, so that a machine that is gone causes little delay. */
const NEARBY_CONNECT_TIMEOUT_MS = 1_000;

/**
 * Finds out which node is at an address. A node sends its name in the handshake message of every connection, so the probe only has to
 * connect and read.
 */
export class IdentityProbe {
  readonly #sockets = new Set<Socket>();

  constructor(private readonly context: TcpTransportContext) {}

  /** True if a node with this name is running at the endpoint. Uses a short timeout, to avoid waiting for machines that are gone. */
  async isUp(node: string, endpoint: Endpoint): Promise<boolean> {
    return this.identify(endpoint, NEARBY_CONNECT_TIMEOUT_MS).then(
      (found) => found === node,
      () => false,
    );
  }

  /**
   * Resolves to the name of the node at an endpoint. `connectTimeoutMs` is the connect timeout in ms. Rejects with `SynodError` `NOBODY_ANSWERS`.
   */
  async identify(endpoint: Endpoint, connectTimeoutMs = PROBE_TIMEOUT_MS, credential = this.context.credential): Promise<string> {
    const socket = dial(endpoint, credential);
    if (credential === 'plaintext') socket.write(prefix(HEARTBEAT_MARKER));
    this.#sockets.add(socket);
    try {
      return await this.#nameFrom(socket, endpoint, connectTimeoutMs, credential);
    } catch (error) {
      const fallback = this.context.keys?.fallback(credential, (error as Error).cause as Error | undefined);
      if (fallback !== undefined) return this.identify(endpoint, connectTimeoutMs, fallback);
      throw error instanceof SynodError ? error : noResponseError(formatEndpoint(endpoint), (error as Error).message);
    } finally {
      this.#sockets.delete(socket);
      socket.destroy();
    }
  }

  close(): void {
    const stopped = new StoppedError('STOPPED', 'the transport was stopped during an identity probe');
    for (const socket of this.#sockets) socket.destroy(stopped);
  }

  #nameFrom(socket: Socket, endpoint: Endpoint, connectTimeoutMs: number, credential: Credential): Promise<string> {
    const reader = new FrameReader();
    return new Promise((resolve, reject) => {
      let taken = false;
      const fail = (error?: Error, silent = false): void => {
        if (error instanceof SynodError) return reject(error);
        reject(new Error(explainConnectFailure(error, endpoint, { taken, silent, credential }).reason, { cause: error }));
      };
      let timer = setTimeout(() => fail(), connectTimeoutMs);
      socket.on('connect', () => {
        taken = true;
        clearTimeout(timer);
        timer = setTimeout(() => fail(undefined, true), PROBE_TIMEOUT_MS);
      });
      socket.on('data', (chunk: Buffer) => {
        try {
          for (const hello of reader.read(chunk)) return resolve(this.#nameIn(hello, socket));
        } catch (error) {
          if (!(error instanceof WireError)) throw error;
          reject(new Error(error.diagnosis?.code === 'SECRET_MISMATCH' ? error.message : `unexpected peer: ${error.message}`));
        }
      });
      socket.on('error', (error) => fail(error));
      socket.on('close', () => {
        clearTimeout(timer);
        fail();
      });
    });
  }

  #nameIn(hello: Uint8Array, socket: Socket): string {
    checkRefusal(hello);
    const { node } = readHello(hello, this.context.cluster);
    if (this.context.certificates !== undefined) checkName(socket, node, this.context.verifier);
    return node;
  }
}
