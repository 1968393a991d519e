import { setTimeout as delay } from 'node:timers/promises';
import { SynodError } from '@synod/core';
import { logStatus } from '@synod/core/transport';
import { Subscription } from 'rxjs';
import { knowsOtherServers, type NatsConnection, reconnectsByItself, socketOf, tryCurrentServerLast } from './nats-client-api.js';
import { type LinkStateChange, NodeConnection } from './node-connection.js';
import { MAX_SILENT_TICKS, REPORT_AFTER_TICKS, silentTicks$ } from './server-silence.js';
import { duplicateNodeError, listeningStatus, type Uplink, type UplinkContext, warnOfDuplicate } from './uplink.js';

/** Interval in ms for checking whether the application's disconnected NATS connection has reached a server. */
const POLL_INTERVAL_MS = 50;
/** Time in ms that an application has to stop the node after it closes the connection. It exceeds `runNode`'s default `closeTimeout`. */
const SHUTDOWN_GRACE_MS = 15_000;

/**
 * Connects the transport to NATS over a connection that the application supplied. The transport never closes that connection, and leaves
 * reconnecting to its own settings.
 */
export class ExternalUplink implements Uplink {
  readonly link: NodeConnection;
  readonly #timers = new Subscription();
  #isSilent = false;
  /** The reported reason why the node cannot receive. */
  #problem: string | undefined;

  constructor(
    private readonly context: UplinkContext,
    connection: NatsConnection,
  ) {
    this.link = new NodeConnection(connection, context);
  }

  /**
   * Waits until the connection has a server. Rejects if it is closed, its server admits anyone, or another node with this id is running.
   */
  async start(): Promise<void> {
    const { link } = this;
    const { signal, self, reportStatus } = this.context;
    try {
      await this.#flushWithRetry();
      await this.context.policy.checkConnection(link.connection, signal);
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
    const ticks = silentTicks$(link.connection, this.context.limits.heartbeat).subscribe((count) => this.#onTick(count));
    this.#timers.add(ticks);
    void link.connection.closed().then((cause) => {
      ticks.unsubscribe();
      this.#reportState();
      const graceMs = cause instanceof Error ? 0 : SHUTDOWN_GRACE_MS;
      const timer = setTimeout(() => this.context.fail(closedWhileRunningError(cause)), graceMs);
      // A program may end by closing its connection, without stopping the transport.
      if (graceMs > 0) timer.unref();
      this.#timers.add(() => clearTimeout(timer));
    });
  }

  async subscribeToBroadcasts(): Promise<void> {
    if (!this.link.connection.isClosed()) this.link.subscribeToBroadcasts();
  }

  stop(): Promise<void> {
    this.#timers.unsubscribe();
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
        if (this.context.signal.aborted || error instanceof SynodError) throw error;
        if (!isReported) this.context.reportStatus({ status: 'unreachable', at: connection.getServer(), reason: (error as Error).message });
        await delay(POLL_INTERVAL_MS);
      }
    }
  }

  #onTick(silentTicks: number): void {
    const { connection, isOnline } = this.link;
    this.#isSilent = silentTicks >= REPORT_AFTER_TICKS;
    this.#reportState();
    if (!isOnline || silentTicks < 2 || !reconnectsByItself(connection)) return;
    // A ping is unanswered, and the client's own pings may end the connection before the limit below.
    tryCurrentServerLast(connection);
    // By default, the client needs minutes to notice a silent server. Breaking the socket starts its ordinary reconnection.
    if (silentTicks >= (knowsOtherServers(connection) ? REPORT_AFTER_TICKS : MAX_SILENT_TICKS)) socketOf(connection)?.destroy();
  }

  #onStateChange(state: LinkStateChange): void {
    if (state === 'online') this.#isSilent = false;
    this.#reportState();
    if (state !== 'online') return;
    const { policy, signal, fail } = this.context;
    // The connection may have moved to another server.
    policy.checkConnection(this.link.connection, signal).catch(fail);
    warnOfDuplicate(this.context, this.link);
  }

  #reportState(): void {
    const { signal, logger, reportStatus } = this.context;
    const reason = this.#currentProblem();
    if (reason === this.#problem || signal.aborted) return;
    this.#problem = reason;
    if (reason === undefined) return reportStatus(listeningStatus(this.link));
    reportStatus({ status: 'unreachable', at: this.link.connection.getServer(), reason });
    logStatus(logger, 'unreachable', `transport-nats: this node cannot receive: ${reason}`);
  }

  #currentProblem(): string | undefined {
    const { connection, isOnline, denial } = this.link;
    if (connection.isClosed()) return 'the connection was closed';
    if (!isOnline) return 'the connection is lost';
    return this.#isSilent ? 'the server does not respond' : denial?.message;
  }
}

const closedWhileRunningError = (cause: unknown): SynodError =>
  new SynodError(
    'CONNECT_FAILED',
    `the given NATS connection was closed${cause instanceof Error ? ` (${cause.message})` : ''}, and cannot be reopened. Connect with maxReconnectAttempts: -1 and ignoreAuthErrorAbort: true, and stop the node before you close the connection`,
    { cause },
  );

const closedError = (cause?: unknown): SynodError =>
  new SynodError('CONNECT_FAILED', 'the given NATS connection is closed. Pass an open one', { cause });
