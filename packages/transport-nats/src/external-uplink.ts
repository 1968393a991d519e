import { setTimeout as delay } from 'node:timers/promises';
import { SynodError } from '@synod/core';
import type { NatsConnection } from './connection.js';
import { Link, type LinkStateChange } from './link.js';
import {
  checkPayload,
  duplicateNodeError,
  listeningStatus,
  type Uplink,
  type UplinkContext,
  warnOfDuplicate,
  warnOfPayload,
} from './uplink.js';

/** Interval in ms for polling a connection that has no server. */
const POLL_INTERVAL_MS = 50;

/** An uplink over a connection that the caller supplied. The transport never closes it, and it reconnects as the caller configured it. */
export class ExternalUplink implements Uplink {
  readonly link: Link;
  readonly #context: UplinkContext;

  constructor(context: UplinkContext, connection: NatsConnection) {
    this.#context = context;
    this.link = new Link(connection, context);
  }

  /**
   * Waits until the connection has a server. Rejects if it is closed, its payload limit is too small for the frames, or another node with
   * this id is running.
   */
  async start(): Promise<void> {
    const { link } = this;
    const { signal, self, tell } = this.#context;
    try {
      await this.#settled();
      checkPayload(this.#context, link);
      if (await link.taken()) throw duplicateNodeError(self, link);
      link.answer();
      link.listen();
      await this.#settled();
    } catch (error) {
      if (signal.aborted) return;
      throw link.connection.isClosed() && !(error instanceof SynodError) ? closed(error) : error;
    }
    tell(listeningStatus(link));
    link.follow((state) => this.#turned(state));
    void link.connection.closed().then(() => {
      if (!signal.aborted) tell({ status: 'unreachable', at: link.connection.getServer(), reason: 'the connection was closed' });
    });
  }

  async hearBroadcasts(): Promise<void> {
    if (!this.link.connection.isClosed()) this.link.hearBroadcasts();
  }

  stop(): Promise<void> {
    return this.link.leave();
  }

  /** Waits until the server has confirmed all earlier operations, retrying across any number of disconnects. */
  async #settled(): Promise<void> {
    const { connection } = this.link;
    for (let told = false; ; told = true) {
      if (connection.isClosed()) throw closed();
      try {
        return await this.link.settled();
      } catch (error) {
        if (this.#context.signal.aborted || error instanceof SynodError) throw error;
        if (!told) this.#context.tell({ status: 'unreachable', at: connection.getServer(), reason: (error as Error).message });
        await delay(POLL_INTERVAL_MS);
      }
    }
  }

  #turned(state: LinkStateChange): void {
    const { link } = this;
    if (state === 'updated') return;
    if (state === 'offline') {
      this.#context.tell({ status: 'unreachable', at: link.connection.getServer(), reason: 'the connection is lost' });
      return;
    }
    this.#context.tell(listeningStatus(link));
    warnOfPayload(this.#context, link);
    warnOfDuplicate(this.#context, link);
  }
}

const closed = (cause?: unknown): SynodError =>
  new SynodError('CONNECT_FAILED', 'the given NATS connection is closed. Pass an open one', { cause });
