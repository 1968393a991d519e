import { SynodError, silentLogger } from '@synod/core';
import { logStatus } from '@synod/core/transport';
import { adviceFor, Dialer, type Failure, permanentErrorOf } from './dialer.js';
import { abandon, type NatsConnection } from './nats-client-api.js';
import { NodeConnection } from './node-connection.js';
import type { ServerAccess } from './options.js';
import { ServerMonitor } from './server-monitor.js';
import { duplicateNodeError, listeningStatus, type Uplink, type UplinkContext, warnOfDuplicate } from './uplink.js';

/** Time in ms after which a connection counts as stable. Losing a stable connection triggers an immediate reconnect. */
const STABLE_CONNECTION_MS = 1_000;

type Phase = 'first' | 'again';

/**
 * Prepares a new connection to receive this node's frames. On the first connection, throws if another node has this id; after a reconnect,
 * only logs that.
 */
const openForNode = async (context: UplinkContext, link: NodeConnection, phase: Phase): Promise<void> => {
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
  readonly #dialer: Dialer;
  #reconnectLoop: Promise<void> | undefined;
  /** The problems reported since the last connection, used to suppress repeats. */
  readonly #problems = new Set<string>();

  /** `name` labels the connection on the NATS server. `open` prepares each new connection, by default to receive this node's frames. */
  constructor(
    private readonly context: UplinkContext,
    private readonly serverAccess: ServerAccess,
    private readonly name: string,
    private readonly open: (link: NodeConnection, phase: Phase) => Promise<void> = (link, phase) => openForNode(context, link, phase),
  ) {
    this.#dialer = new Dialer(serverAccess, context.policy, name, context.isClient);
  }

  /**
   * Retries until a server is reachable. Rejects if the server denies access, or another node has this id.
   */
  async start(): Promise<void> {
    await this.#dialer.checkServers(this.context.signal);
    const monitor = await this.#connect('first');
    if (monitor !== undefined) this.#reconnectLoop = this.#stayConnected(monitor);
  }

  async subscribeToBroadcasts(): Promise<void> {
    const firstStatus = Promise.withResolvers<void>();
    // Silence the broadcast connection's logs and status reports, since the main connection already reports server changes.
    const context: UplinkContext = { ...this.context, logger: { ...silentLogger }, reportStatus: () => firstStatus.resolve() };
    const broadcastUplink = new ManagedUplink(context, this.serverAccess, `${this.name} broadcasts`, async (link) => {
      link.subscribeToBroadcasts();
      await link.flush();
    });
    this.#broadcastUplink = broadcastUplink;
    broadcastUplink.#reconnectLoop = broadcastUplink.#connect('again').then((monitor) => broadcastUplink.#stayConnected(monitor));
    await Promise.race([firstStatus.promise, broadcastUplink.#reconnectLoop]);
  }

  /** Closes the connections. The transport's signal must already be aborted. */
  async stop(): Promise<void> {
    await Promise.all([this.link?.close(), this.#broadcastUplink?.stop()]);
    await this.#reconnectLoop;
  }

  async #stayConnected(first: ServerMonitor | undefined): Promise<void> {
    for (let monitor = first; monitor !== undefined; monitor = await this.#connect('again', monitor.replacement)) {
      const since = performance.now();
      await monitor.link.connection.closed();
      this.link = undefined;
      if (performance.now() - since >= STABLE_CONNECTION_MS) this.#dialer.resetBackoff();
      this.#reportUnreachable(monitor.server, monitor.reason);
    }
  }

  /**
   * Connects to a NATS server, unless there is a `replacement`, and sets up the subscriptions, retrying as needed. Returns undefined if the
   * transport stops.
   */
  async #connect(phase: Phase, replacement?: NatsConnection): Promise<ServerMonitor | undefined> {
    const { signal, reportStatus } = this.context;
    for (let next = replacement; ;) {
      const connection = next ?? (await this.#dialer.dial(signal, (failures) => this.#onRoundFailed(phase, failures)));
      if (connection === undefined) return undefined;
      const link = new NodeConnection(connection, this.context);
      const monitor = new ServerMonitor(link, this.#dialer, this.context);
      this.#dialer.setAdvertisedServers(connection.info?.connect_urls);
      link.watchStatus((change) => {
        if (change === 'updated') this.#dialer.setAdvertisedServers(connection.info?.connect_urls);
        if (change === 'lame duck') void monitor.leaveIfPossible('the server is shutting down (lame duck mode)');
        // Reconnect rather than wait for the permission, because another server may still grant it.
        const { denial } = link;
        if (denial !== undefined && this.link === link) monitor.leave(denial.message);
      });
      try {
        await this.open(link, phase);
        // If the transport stopped during setup, `stop` has missed this new connection, so throw to have it closed below.
        signal.throwIfAborted();
        this.link = link;
        this.#problems.clear();
        reportStatus(listeningStatus(link));
        return monitor;
      } catch (error) {
        await link.close();
        next = monitor.replacement;
        if (signal.aborted || (phase === 'first' && error instanceof SynodError)) {
          if (next !== undefined) abandon(next);
          if (signal.aborted) return undefined;
          throw error;
        }
        this.#reportUnreachable(monitor.server, (error as Error).message);
      }
    }
  }

  #onRoundFailed(phase: Phase, failures: readonly Failure[]): void {
    const permanent = phase === 'first' ? failures.map(permanentErrorOf).find(Boolean) : undefined;
    if (permanent !== undefined) throw permanent;
    const reasons = failures.map(({ server, error }) => `${server}: ${describeError(error)}`).sort();
    const [at, reason] = [this.#dialer.servers, [...new Set(reasons)].join('; ')];
    this.#reportUnreachable(at, reason, `waiting for a NATS server: ${reason}. ${adviceFor(failures, at)}`);
  }

  #reportUnreachable(at: string, reason: string, problem = `reconnecting, after using ${at}: ${reason}`): void {
    if (this.context.signal.aborted || this.#problems.has(problem)) return;
    this.#problems.add(problem);
    this.context.reportStatus({ status: 'unreachable', at, reason });
    const { logger } = this.context;
    const sentence = `transport-nats: ${problem}`;
    logStatus(logger, 'unreachable', sentence);
    // If no logger is configured and the node is still starting, emit a process warning. The application cannot subscribe to node events
    // yet, so nothing else would explain the wait for a NATS server.
    if (logger === silentLogger && this.#reconnectLoop === undefined) process.emitWarning(sentence);
  }
}

const describeError = ({ message }: Error): string => (message.includes('ECONNREFUSED') ? 'connection refused (ECONNREFUSED)' : message);
