import { setTimeout as delay } from 'node:timers/promises';
import { SynodError } from '@synod/core';
import type { NatsConnection } from './nats-client-api.js';
import { type LinkStateChange, NodeConnection } from './node-connection.js';
import {
  checkPayload,
  duplicateNodeError,
  listeningStatus,
  type Uplink,
  type UplinkContext,
  warnOfDuplicate,
  warnOfPayload,
} from './uplink.js';

/** Interval in ms for checking whether the application's disconnected NATS connection has reached a server. */
const POLL_INTERVAL_MS = 50;

/**
 * Connects the transport to NATS over a connection that the application supplied. The transport never closes that connection, and leaves
 * reconnecting to its own settings.
 */
export class ExternalUplink implements Uplink {
  readonly link: NodeConnection;
  readonly #context: UplinkContext;

  constructor(context: UplinkContext, connection: NatsConnection) {
    this.#context = context;
    this.link = new NodeConnection(connection, context);
  }

  /**
   * Waits until the connection has a server. Rejects if it is closed, its payload limit is too small for the frames, or another node with
   * this id is running.
   */
  async start(): Promise<void> {
    const { link } = this;
    const { signal, self, reportStatus } = this.#context;
    try {
      await this.#flushWithRetry();
      checkPayload(this.#context, link);
      if (await link.isIdTaken()) throw duplicateNodeError(self, link);
      link.answerPresenceRequests();
      link.listen();
      await this.#flushWithRetry();
    } catch (error) {
      if (signal.aborted) return;
      throw link.connection.isClosed() && !(error instanceof SynodError) ? closedError(error) : error;
    }
    reportStatus(listeningStatus(link));
    link.watchStatus((state) => this.#onStateChange(state));
    void link.connection.closed().then(() => {
      if (!signal.aborted) reportStatus({ status: 'unreachable', at: link.connection.getServer(), reason: 'the connection was closed' });
    });
  }

  async subscribeToBroadcasts(): Promise<void> {
    if (!this.link.connection.isClosed()) this.link.subscribeToBroadcasts();
  }

  stop(): Promise<void> {
    return this.link.drainSubscriptions();
  }

  /** Waits until the server has confirmed all earlier operations, retrying across any number of disconnects. */
  async #flushWithRetry(): Promise<void> {
    const { connection } = this.link;
    for (let isReported = false; ; isReported = true) {
      if (connection.isClosed()) throw closedError();
      try {
        return await this.link.flush();
      } catch (error) {
        if (this.#context.signal.aborted || error instanceof SynodError) throw error;
        if (!isReported)
          this.#context.reportStatus({ status: 'unreachable', at: connection.getServer(), reason: (error as Error).message });
        await delay(POLL_INTERVAL_MS);
      }
    }
  }

  #onStateChange(state: LinkStateChange): void {
    const { link } = this;
    if (state === 'updated') return;
    if (state === 'offline') {
      this.#context.reportStatus({ status: 'unreachable', at: link.connection.getServer(), reason: 'the connection is lost' });
      return;
    }
    this.#context.reportStatus(listeningStatus(link));
    warnOfPayload(this.#context, link);
    warnOfDuplicate(this.#context, link);
  }
}

const closedError = (cause?: unknown): SynodError =>
  new SynodError('CONNECT_FAILED', 'the given NATS connection is closed. Pass an open one', { cause });
