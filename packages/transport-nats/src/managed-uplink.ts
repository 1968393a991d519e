import { SynodError, silentLogger } from '@synod/core';
import { CONNECT_TIMEOUT_MS, Dialer, type Failure, permanentErrorOf } from './dialer.js';
import { Link } from './link.js';
import type { ServerAccess } from './options.js';
import { type FirstSender, probe } from './probe.js';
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

/** Sets up a connection as the node's own, so that it receives the node's frames. The first time, throws if another node has this id. */
const openForNode = async (context: UplinkContext, link: Link, time: Time): Promise<void> => {
  if (time === 'first') checkPayload(context, link);
  else warnOfPayload(context, link);
  // The connection does not echo its own messages, so it can answer before asking. Two nodes that start at once then see each other.
  link.answer();
  if (time === 'first' && (await link.taken())) throw duplicateNodeError(context.self, link);
  link.listen();
  await link.settled();
  if (time === 'again') warnOfDuplicate(context, link);
};

/** An uplink that opens its own connection, and reconnects whenever it is lost. */
export class ManagedUplink implements Uplink {
  link: Link | undefined;
  /** A second connection for receiving broadcasts, including this node's own, which the main connection does not echo. */
  #ear: ManagedUplink | undefined;
  readonly #context: UplinkContext;
  readonly #dialer: Dialer;
  readonly #firstSender: FirstSender;
  #staying: Promise<void> | undefined;
  /** The last reported connection problem, used to suppress repeats. */
  #trouble: string | undefined;

  /** `name` is the connection name that the server displays. `open` sets up each new connection. */
  constructor(
    context: UplinkContext,
    private readonly serverAccess: ServerAccess,
    private readonly name: string,
    private readonly open: (link: Link, time: Time) => Promise<void> = (link, time) => openForNode(context, link, time),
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
    if (link !== undefined) this.#staying = this.#stay(link);
  }

  async hearBroadcasts(): Promise<void> {
    let toldOnce = (): void => {};
    const told = new Promise<void>((resolve) => {
      toldOnce = resolve;
    });
    // Keep this connection quiet, since the main one already reports server changes to the operator.
    const context = { ...this.#context, logger: { ...silentLogger }, tell: toldOnce };
    const ear = new ManagedUplink(context, this.serverAccess, `${this.name} broadcasts`, async (link) => {
      link.hearBroadcasts();
      await link.settled();
    });
    this.#ear = ear;
    ear.#staying = ear.#goOn();
    await Promise.race([told, ear.#staying]);
  }

  /** Closes the connections. The transport's signal must already be aborted. */
  async stop(): Promise<void> {
    await Promise.all([this.link?.close(), this.#ear?.stop()]);
    await this.#staying;
  }

  async #goOn(): Promise<void> {
    const link = await this.#connect('again');
    if (link !== undefined) await this.#stay(link);
  }

  async #stay(first: Link): Promise<void> {
    for (let link: Link | undefined = first; link !== undefined; link = await this.#connect('again')) {
      const since = performance.now();
      await link.connection.closed();
      this.link = undefined;
      if (this.#context.signal.aborted) return;
      if (performance.now() - since >= STABLE_CONNECTION_MS) this.#dialer.settled();
      this.#unreachable(link.connection.getServer(), 'the connection is lost');
    }
  }

  /** Connects and sets up a link, retrying as needed. Returns undefined if the transport stops. */
  async #connect(time: Time): Promise<Link | undefined> {
    const { signal, tell } = this.#context;
    for (;;) {
      const connection = await this.#dialer.dial(signal, (failures) => this.#failed(time, failures));
      if (connection === undefined) return undefined;
      const link = new Link(connection, this.#context);
      link.follow((turn) => void (turn === 'updated' && this.#dialer.told(connection.info?.connect_urls)));
      this.#watch(link);
      try {
        await this.open(link, time);
        // If the transport stopped in the meantime, `stop` did not see this link, so close it here.
        signal.throwIfAborted();
        this.link = link;
        this.#trouble = undefined;
        tell(listeningStatus(link));
        return link;
      } catch (error) {
        await link.close();
        if (signal.aborted) return undefined;
        if (time === 'first' && error instanceof SynodError) throw error;
        this.#unreachable(connection.getServer(), (error as Error).message);
      }
    }
  }

  /**
   * Closes the connection if the server stalls, since the client itself would keep waiting. A server that still greets new connections is
   * only slow: it blocks publishers while a subscriber is not reading, until it disconnects that subscriber.
   */
  #watch(link: Link): void {
    const { connection } = link;
    let asking = false;
    let slow = false;
    let silent = 0;
    const timer = setInterval(() => {
      silent = link.heartbeat();
      if (silent < PROBE_AFTER_HEARTBEATS) slow = false;
      else if (silent >= MAX_SILENT_HEARTBEATS) void connection.close();
      else if (!asking) {
        asking = true;
        this.#ask(connection.getServer()).then(
          () => {
            asking = false;
            if (!slow) this.#tellSlow(connection.getServer());
            slow = true;
          },
          () => {
            asking = false;
            if (silent >= PROBE_AFTER_HEARTBEATS) void connection.close();
          },
        );
      }
    }, this.#context.limits.heartbeat);
    void connection.closed().then(() => clearInterval(timer));
  }

  #ask(server: string): Promise<void> {
    const { limits, signal } = this.#context;
    return probe(server, this.#firstSender, Math.min(CONNECT_TIMEOUT_MS, PROBE_AFTER_HEARTBEATS * limits.heartbeat), signal);
  }

  #tellSlow(at: string): void {
    const reason = 'the server accepts new connections, but is not reading from this one: it is slow, or one of its subscribers is';
    this.#context.tell({ status: 'slow', at, reason });
    this.#context.logger.warn(`transport-nats: ${at}: ${reason}`);
  }

  #failed(time: Time, failures: readonly Failure[]): void {
    if (time === 'first') for (const failure of failures) throwIfAny(permanentErrorOf(failure));
    const reasons = failures.map(({ server, error }) => `${server}: ${wordsOf(error)}`).sort();
    this.#unreachable(this.#dialer.servers, reasons.join('; '));
  }

  #unreachable(at: string, reason: string): void {
    const trouble = `${at}: ${reason}`;
    if (trouble === this.#trouble) return;
    this.#trouble = trouble;
    this.#context.tell({ status: 'unreachable', at, reason });
    const { logger } = this.#context;
    const sentence = `transport-nats: waiting for a NATS server: ${reason}. Start one, or correct the option servers, which is ${at}`;
    logger.warn(sentence);
    // During startup without a logger, the caller has no node yet whose events could explain the delay.
    if (logger === silentLogger && this.#staying === undefined) process.emitWarning(sentence);
  }
}

const wordsOf = ({ message }: Error): string => (message.includes('ECONNREFUSED') ? 'connection refused (ECONNREFUSED)' : message);

const throwIfAny = (error: Error | undefined): void => {
  if (error !== undefined) throw error;
};
