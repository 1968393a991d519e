import { defer, firstValueFrom, type Observable, race, Subject, throwError, timeout } from 'rxjs';
import type { Logger } from '../actor/logger.js';
import { ConfigurationError, messageOf, StoppedError, SynodError } from '../errors.js';
import { logEvent } from '../status/events.js';
import type { PortAccess } from '../text/port-access.js';
import { badAddress, noResponseError } from './address-errors.js';
import { checkTransportEntrance } from './check-transport-entrance.js';
import { DROP_REASONS, type DropReason } from './drop-reasons.js';
import { senderOf } from './frame-codec.js';
import { Lifecycle } from './lifecycle.js';
import { OPEN_ACCESS, type OpenAccess } from './open-access.js';
import type { Transport, TransportCapabilities, TransportStatus } from './transport.js';
import type { SendResult, TransportDriver, TransportHost } from './transport-driver-interface.js';
import { TransportStreams } from './transport-streams.js';

/** The smallest frame size at which groups keep their default limits. */
const DEFAULT_MAX_FRAME_BYTES = 2 * 1024 * 1024 + 320 * 1024;
/** Max wait for `identify` and `subscribe`. */
const CALL_TIMEOUT_MS = 5_000;
/** The node name under which dropped broadcasts are counted. */
const ALL_NODES = '*';

type Addressing = NonNullable<TransportDriver['addressing']>;

/**
 * Implements `Transport` over a `TransportDriver`, and enforces the rules that are the same for every carrier. The driver's events reach the
 * node in microtasks, so that neither runs inside a call of the other.
 */
export class DriverTransport implements Transport {
  readonly self: string;
  readonly kind: string;
  readonly capabilities: TransportCapabilities;
  readonly inbound$: Observable<Uint8Array>;
  readonly status$: Observable<TransportStatus>;
  readonly failure$ = new Subject<Error>();
  readonly reach?: NonNullable<Transport['reach']>;
  readonly forget?: NonNullable<Transport['forget']>;
  readonly identify?: NonNullable<Transport['identify']>;
  readonly broadcast?: NonNullable<Transport['broadcast']>;
  readonly hearBroadcasts?: NonNullable<Transport['hearBroadcasts']>;
  readonly #driver: TransportDriver;
  readonly #streams: TransportStreams;
  readonly #lifecycle = new Lifecycle(
    (signal) => this.#open(signal),
    () => this.#close(),
  );
  /** Fails when the transport begins to close, which ends the waits for the driver. */
  readonly #closing$ = new Subject<never>();
  readonly #forgotten = new Set<string>();
  /** The reasons that were reported as `unreachable` since the last `listening`. */
  readonly #outageReasons = new Set<string>();
  #isOpen = false;
  #isClosing = false;
  #wantsBroadcasts = false;
  #failure: Error | undefined;

  constructor(
    { cluster, self, isClient = false, nodes = [] }: Pick<TransportHost, 'cluster' | 'self' | 'isClient' | 'nodes'>,
    private readonly logger: Logger,
    create: (host: Required<TransportHost>) => TransportDriver,
    private readonly access?: PortAccess,
  ) {
    this.self = self;
    this.#streams = new TransportStreams('defineTransport', logger);
    this.inbound$ = this.#streams.inbound$;
    this.status$ = this.#streams.status$;
    this.#driver = create({
      cluster,
      self,
      isClient,
      nodes,
      receive: (frame) => this.#receive(frame),
      report: (status) => {
        try {
          if (status?.status === 'listening') this.#checkEntrance(status.at);
          queueMicrotask(() => this.#report(status));
        } catch (error) {
          this.#fail(error);
        }
      },
      dropped: (node, reason) => void this.#drop(node, reason),
      fail: (cause) => this.#fail(cause),
    });
    checkDriver(this.#driver);
    const { kind, maxFrameBytes = DEFAULT_MAX_FRAME_BYTES, addressing, broadcast } = this.#driver;
    this.kind = kind;
    this.capabilities = { maxFrameBytes, clients: true };
    if (broadcast !== undefined) {
      this.broadcast = (frame) => this.#send(ALL_NODES, frame, () => broadcast.send(frame));
      this.hearBroadcasts = () => {
        if (this.#isOpen && !this.#wantsBroadcasts) void this.#subscribe();
        this.#wantsBroadcasts = true;
      };
    }
    if (addressing === undefined) return;
    this.identify = (at) => this.#identify(addressing, at);
    this.reach = (node, at) => {
      checkAddress(addressing, at);
      this.#forgotten.delete(node);
      if (!this.#isClosing) void this.#logFailure('addressing.set', () => addressing.set?.(node, at));
    };
    this.forget = (node) => {
      this.#forgotten.add(node);
      this.#streams.tally.forget(node);
      if (!this.#isClosing) void this.#logFailure('addressing.delete', () => addressing.delete?.(node));
    };
  }

  get isLocal(): boolean | undefined {
    return this.#driver.isLocal;
  }

  get reachedAt(): string | undefined {
    try {
      return this.#driver.addressing?.own;
    } catch {
      // The node also asks before `open`, when a getter may not have a socket yet.
      return undefined;
    }
  }

  start(): Promise<void> {
    return this.#lifecycle.start();
  }

  stop(): Promise<void> {
    this.#beginClosing();
    return this.#lifecycle.stop();
  }

  send(node: string, frame: Uint8Array): boolean {
    const isUnknown = node === this.self || this.#forgotten.has(node);
    return this.#send(node, frame, () => (isUnknown ? DROP_REASONS.unknownNode : this.#driver.send(node, frame)));
  }

  unwrap(): TransportDriver {
    return this.#driver;
  }

  [OPEN_ACCESS](): OpenAccess | undefined {
    return this.access?.secret !== undefined && this.#driver.isAuthenticated !== true ? { peers: [] } : undefined;
  }

  #checkEntrance(at?: string): void {
    if (this.access !== undefined) checkTransportEntrance(this.#driver, this.access, at);
  }

  async #open(signal: AbortSignal): Promise<void> {
    this.#checkEntrance();
    try {
      await this.#driver.open(signal);
      this.#checkEntrance(this.reachedAt);
    } catch (cause) {
      // A rejection is the usual way to obey the signal.
      if (!signal.aborted) this.#failure ??= this.#errorOf(cause);
    }
    this.#isOpen = !signal.aborted && this.#failure === undefined;
    if (this.#isOpen && this.#wantsBroadcasts) await this.#subscribe();
    if (this.#failure !== undefined) throw this.#failure;
  }

  #beginClosing(): void {
    this.#isOpen = false;
    this.#isClosing = true;
    this.#closing$.error(notRunningError());
  }

  async #close(): Promise<void> {
    this.#beginClosing();
    await this.#logFailure('close', () => this.#driver.close());
    this.#streams.close();
    this.failure$.complete();
  }

  #fail(cause: unknown): void {
    if (this.#isClosing || this.#failure !== undefined) return;
    this.#isOpen = false;
    queueMicrotask(() => {
      this.failure$.next(this.#failure as Error);
      void this.stop();
    });
    this.#failure = this.#errorOf(cause);
  }

  #send(node: string, frame: Uint8Array, send: () => SendResult): boolean {
    if (!this.#isOpen) return false;
    if (frame.length > this.capabilities.maxFrameBytes) return this.#drop(node, DROP_REASONS.frameTooLarge);
    try {
      const result = send();
      if (isDropReason(result)) return this.#drop(node, result);
      if (isPromise(result)) result.then(undefined, (error) => this.#drop(node, messageOf(error)));
      return true;
    } catch (error) {
      return this.#drop(node, messageOf(error));
    }
  }

  #drop(node: string, reason: unknown): false {
    if (!this.#isClosing) this.#streams.tally.dropped(node, isDropReason(reason) ? reason : messageOf(reason));
    return false;
  }

  #receive(data: Uint8Array): void {
    if (!this.#isOpen) return;
    const { tally } = this.#streams;
    if (!ArrayBuffer.isView(data)) return tally.refused('the driver passed something other than a Uint8Array to host.receive');
    if (data.byteLength > this.capabilities.maxFrameBytes) return tally.refused(DROP_REASONS.frameTooLarge.text);
    // The node may keep parts of a frame indefinitely, while a library may reuse its buffer, or have allocated a much larger one.
    const frame = new Uint8Array(data.buffer, data.byteOffset, data.byteLength).slice();
    const sender = senderOf(frame);
    if (sender === this.self && !this.#wantsBroadcasts) return tally.refused('this node received a frame that it had sent');
    if (sender !== undefined) this.#forgotten.delete(sender);
    queueMicrotask(() => this.#isOpen && this.#streams.deliver(frame));
  }

  #report(status: TransportStatus): void {
    if (this.#isClosing || typeof status?.status !== 'string' || ('node' in status && this.#forgotten.has(status.node))) return;
    if (status.status === 'refused') return this.#streams.tally.refused(status.reason, status.diagnosis);
    if (status.status === 'listening') this.#outageReasons.clear();
    if (status.status === 'unreachable') {
      if (this.#outageReasons.has(status.reason)) return;
      if (this.#outageReasons.size === 0)
        logEvent(this.logger, 'transport:unreachable', `the ${this.kind} transport cannot reach ${status.at}: ${status.reason}`);
      this.#outageReasons.add(status.reason);
    }
    this.#streams.reportStatus(status);
  }

  async #identify(addressing: Addressing, at: string): Promise<string> {
    checkAddress(addressing, at);
    if (!this.#isOpen) throw notRunningError();
    const node = await this.#waitFor(() => addressing.identify(at)).catch((error: unknown) => {
      const isSpecified = error instanceof SynodError && ['NOBODY_ANSWERS', 'BAD_ADDRESS', 'NOT_RUNNING'].includes(error.code);
      throw isSpecified ? error : noResponseError(at, messageOf(error));
    });
    if (typeof node !== 'string') throw noResponseError(at, `no node responds there over ${this.kind}`);
    return node;
  }

  #subscribe(): Promise<void> {
    const subscribe = () => this.#waitFor(() => this.#driver.broadcast?.subscribe());
    return this.#logFailure('broadcast.subscribe', () => subscribe().catch((error) => this.#isClosing || Promise.reject(error)));
  }

  /** Awaits a call of the driver. Rejects after a timeout, or when the transport closes. */
  #waitFor<T>(call: () => T | Promise<T>): Promise<T> {
    const timedOut$ = () => throwError(() => new Error(`no response within ${CALL_TIMEOUT_MS / 1000} s`));
    const result$ = defer(async (): Promise<T> => call()).pipe(timeout({ first: CALL_TIMEOUT_MS, with: timedOut$ }));
    return firstValueFrom(race(this.#closing$, result$));
  }

  async #logFailure(member: string, call: () => unknown): Promise<void> {
    try {
      await call();
    } catch (error) {
      this.logger.warn(`${member} of the ${this.kind} transport failed: ${messageOf(error)}`);
    }
  }

  #errorOf(cause: unknown): SynodError {
    if (cause instanceof SynodError) return cause;
    const syscall = (cause as { syscall?: unknown } | undefined)?.syscall;
    if (syscall === 'listen' || syscall === 'bind') return new SynodError('BIND_FAILED', `cannot listen: ${messageOf(cause)}`, { cause });
    return new SynodError('TRANSPORT_FAILED', `the transport of node ${this.self} failed: ${messageOf(cause)}`, { cause });
  }
}

const notRunningError = (): StoppedError => new StoppedError('NOT_RUNNING', 'this transport is not started, or stopped');

const isDropReason = (value: unknown): value is DropReason =>
  typeof value === 'string' || typeof (value as { text?: unknown } | undefined)?.text === 'string';

const isPromise = (value: unknown): value is PromiseLike<unknown> => typeof (value as { then?: unknown } | undefined)?.then === 'function';

const checkAddress = (addressing: Addressing, at: string): void => {
  try {
    if (addressing.isValid(at)) return;
  } catch {
    // A parser such as `new URL` throws for an invalid address.
  }
  throw badAddress(at, addressing.format);
};

/** Throws `ConfigurationError` (`BAD_PART`). */
const checkDriver = (driver: TransportDriver): void => {
  const refuse = (problem: string): never => {
    throw new ConfigurationError('BAD_PART', `defineTransport: ${problem}`);
  };
  const checkFunctions = <T>(owner: T, prefix: string, ...names: (keyof T & string)[]): void => {
    for (const name of names) if (typeof owner?.[name] !== 'function') refuse(`the driver needs a function ${prefix}${name}`);
  };
  if (isPromise(driver)) refuse('the function returned a promise. Return the driver itself, and connect in its open');
  checkFunctions(driver, '', 'open', 'send', 'close');
  const { kind, maxFrameBytes = DEFAULT_MAX_FRAME_BYTES, addressing, broadcast } = driver;
  if (typeof kind !== 'string' || kind === '') refuse("the driver needs a kind, such as 'MQTT'");
  if (!Number.isSafeInteger(maxFrameBytes) || maxFrameBytes < 1) refuse(`maxFrameBytes is ${maxFrameBytes}; allowed: a positive integer`);
  if (addressing !== undefined) checkFunctions(addressing, 'addressing.', 'isValid', 'identify');
  if (broadcast !== undefined) checkFunctions(broadcast, 'broadcast.', 'send', 'subscribe');
};
