import { SynodError, silentLogger } from '@synod/core';
import { CONNECT_TIMEOUT_MS, Dialer, type Failure, permanentErrorOf } from './dialer.js';
import { NodeConnection } from './node-connection.js';
import type { ServerAccess } from './options.js';
import { type FirstSender, probe } from './server-probe.js';
import {
  checkPayload,
  duplicateNodeError,
  listeningStatus,
  type Uplink,
  type UplinkContext,
  warnOfDuplicate,
  warnOfPayload,
} from './uplink.js';

/**
 * Missed heartbeats after which the server is probed over a second connection. After `MAX_SILENT_HEARTBEATS`, the connection is closed
 * regardless.
 */
const PROBE_AFTER_HEARTBEATS = 5;
const MAX_SILENT_HEARTBEATS = 30;
/** Time in ms after which a connection counts as stable. Losing a stable connection triggers an immediate reconnect. */
const STABLE_CONNECTION_MS = 1_000;

type Time = 'first' | 'again';

/**
 * Prepares a new connection to receive this node's frames. On the first connection, throws if another node has this id; after a reconnect,
 * only logs that.
 */
const openForNode = async (context: UplinkContext, link: NodeConnection, phase: Time): Promise<void> => {
  if (phase === 'first') checkPayload(context, link);
  else warnOfPayload(context, link);
  // Answer duplicate-id checks before sending this node's own, so that two nodes that start at once see each other. This is safe because
  // the connection does not echo its own messages.
  link.answerPresenceRequests();
  if (phase === 'first' && (await link.isIdTaken())) throw duplicateNodeError(context.self, link);
  link.listen();
  await link.flush();
  if (phase === 'again') warnOfDuplicate(context, link);
};

/** Connects the transport to NATS over a connection of its own, and reconnects whenever that is lost. */
export class ManagedUplink implements Uplink {
  link: NodeConnection | undefined;
  /** A second connection for receiving broadcasts, including this node's own, which the main connection does not echo. */
  #broadcastUplink: ManagedUplink | undefined;
  readonly #context: UplinkContext;
  readonly #dialer: Dialer;
  readonly #firstSender: FirstSender;
  #reconnectLoop: Promise<void> | undefined;
  /** The last reported connection problem, used to suppress repeats. */
  #lastProblem: string | undefined;

  /** `name` labels the connection on the NATS server. `open` prepares each new connection, by default to receive this node's frames. */
  constructor(
    context: UplinkContext,
    private readonly serverAccess: ServerAccess,
    private readonly name: string,
    private readonly open: (link: NodeConnection, phase: Time) => Promise<void> = (link, phase) => openForNode(context, link, phase),
  ) {
    this.#context = context;
    this.#dialer = new Dialer(serverAccess, name);
    this.#firstSender = serverAccess.tls?.handshakeFirst === true ? 'client' : 'server';
  }

  /**
   * Retries until a server is reachable. Rejects if the server denies access, its payload limit is too small, or another node has this id.
   */
  async start(): Promise<void> {
    const link = await this.#connect('first');
    if (link !== undefined) this.#reconnectLoop = this.#stayConnected(link);
  }

  async subscribeToBroadcasts(): Promise<void> {
    let onFirstStatus = (): void => {};
    const firstStatus = new Promise<void>((resolve) => {
      onFirstStatus = resolve;
    });
    // Silence the broadcast connection's logs and status reports, since the main connection already reports server changes.
    const context: UplinkContext = { ...this.#context, logger: { ...silentLogger }, reportStatus: onFirstStatus };
    const broadcastUplink = new ManagedUplink(context, this.serverAccess, `${this.name} broadcasts`, async (link) => {
      link.subscribeToBroadcasts();
      await link.flush();
    });
    this.#broadcastUplink = broadcastUplink;
    broadcastUplink.#reconnectLoop = broadcastUplink.#connectInBackground();
    await Promise.race([firstStatus, broadcastUplink.#reconnectLoop]);
  }

  /** Closes the connections. The transport's signal must already be aborted. */
  async stop(): Promise<void> {
    await Promise.all([this.link?.close(), this.#broadcastUplink?.stop()]);
    await this.#reconnectLoop;
  }

  async #connectInBackground(): Promise<void> {
    const link = await this.#connect('again');
    if (link !== undefined) await this.#stayConnected(link);
  }

  async #stayConnected(first: NodeConnection): Promise<void> {
    for (let link: NodeConnection | undefined = first; link !== undefined; link = await this.#connect('again')) {
      const since = performance.now();
      await link.connection.closed();
      this.link = undefined;
      if (this.#context.signal.aborted) return;
      if (performance.now() - since >= STABLE_CONNECTION_MS) this.#dialer.resetBackoff();
      this.#reportUnreachable(link.connection.getServer(), 'the connection is lost');
    }
  }

  /** Connects to a NATS server and sets up the connection's subscriptions, retrying as needed. Returns undefined if the transport stops. */
  async #connect(phase: Time): Promise<NodeConnection | undefined> {
    const { signal, reportStatus } = this.#context;
    for (;;) {
      const connection = await this.#dialer.dial(signal, (failures) => this.#onRoundFailed(phase, failures));
      if (connection === undefined) return undefined;
      const link = new NodeConnection(connection, this.#context);
      link.watchStatus((change) => void (change === 'updated' && this.#dialer.setAdvertisedServers(connection.info?.connect_urls)));
      this.#monitorHeartbeats(link);
      try {
        await this.open(link, phase);
        // If the transport stopped during setup, `stop` has missed this new connection, so throw to have it closed below.
        signal.throwIfAborted();
        this.link = link;
        this.#lastProblem = undefined;
        reportStatus(listeningStatus(link));
        return link;
      } catch (error) {
        await link.close();
        if (signal.aborted) return undefined;
        if (phase === 'first' && error instanceof SynodError) throw error;
        this.#reportUnreachable(connection.getServer(), (error as Error).message);
      }
    }
  }

  /**
   * Closes the connection if the server stalls, since the NATS client itself would keep waiting. A silent server that still answers new
   * connections gets more time, because it is only slow: NATS blocks publishers while a subscriber is not reading, until it disconnects
   * that subscriber.
   */
  #monitorHeartbeats(link: NodeConnection): void {
    const { connection } = link;
    let isProbing = false;
    let slow = false;
    let silent = 0;
    const timer = setInterval(() => {
      silent = link.heartbeat();
      if (silent < PROBE_AFTER_HEARTBEATS) slow = false;
      else if (silent >= MAX_SILENT_HEARTBEATS) void connection.close();
      else if (!isProbing) {
        isProbing = true;
        this.#probe(connection.getServer()).then(
          () => {
            isProbing = false;
            if (!slow) this.#reportSlow(connection.getServer());
            slow = true;
          },
          () => {
            isProbing = false;
            if (silent >= PROBE_AFTER_HEARTBEATS) void connection.close();
          },
        );
      }
    }, this.#context.limits.heartbeat);
    void connection.closed().then(() => clearInterval(timer));
  }

  #probe(server: string): Promise<void> {
    const { limits, signal } = this.#context;
    return probe(server, this.#firstSender, Math.min(CONNECT_TIMEOUT_MS, PROBE_AFTER_HEARTBEATS * limits.heartbeat), signal);
  }

  #reportSlow(at: string): void {
    const reason = 'the server accepts new connections, but is not reading from this one: it is slow, or one of its subscribers is';
    this.#context.reportStatus({ status: 'slow', at, reason });
    this.#context.logger.warn(`transport-nats: ${at}: ${reason}`);
  }

  #onRoundFailed(phase: Time, failures: readonly Failure[]): void {
    if (phase === 'first') for (const failure of failures) throwIfAny(permanentErrorOf(failure));
    const reasons = failures.map(({ server, error }) => `${server}: ${describeError(error)}`).sort();
    this.#reportUnreachable(this.#dialer.servers, reasons.join('; '));
  }

  #reportUnreachable(at: string, reason: string): void {
    const problem = `${at}: ${reason}`;
    if (problem === this.#lastProblem) return;
    this.#lastProblem = problem;
    this.#context.reportStatus({ status: 'unreachable', at, reason });
    const { logger } = this.#context;
    const sentence = `transport-nats: waiting for a NATS server: ${reason}. Start one, or correct the option servers, which is ${at}`;
    logger.warn(sentence);
    // If no logger is configured and the node is still starting, emit a process warning. The application cannot subscribe to node events
    // yet, so nothing else would explain the wait for a NATS server.
    if (logger === silentLogger && this.#reconnectLoop === undefined) process.emitWarning(sentence);
  }
}

const describeError = ({ message }: Error): string => (message.includes('ECONNREFUSED') ? 'connection refused (ECONNREFUSED)' : message);

const throwIfAny = (error: Error | undefined): void => {
  if (error !== undefined) throw error;
};
