import { asapScheduler, defer, EMPTY, type Observable, of, Subject, throwError } from 'rxjs';
import type { NodeScheduler } from '../actor/actor-scheduler.js';
import { EVERY_NODE } from '../actor/address.js';
import { ConfigurationError, StoppedError } from '../errors.js';
import { badAddress, noResponseError } from './address-errors.js';
import { DROP_REASONS, type DropReason, droppedStatus, dropText } from './drop-reasons.js';
import { OPEN_ACCESS } from './open-access.js';
import type { Transport, TransportCapabilities, TransportStatus } from './transport.js';

/** Max number of frames in a node's inbound queue. Further frames are dropped. */
const MAX_QUEUED_FRAMES = 65_536;
/** Max size in bytes of a node's inbound queue. Further frames are dropped. */
const MAX_QUEUED_BYTES = 64 * 1024 * 1024;

/**
 * An in-memory network that connects nodes within one process. All nodes of a deployment share one instance. A node's address is normally
 * its name.
 */
export class MemoryNetwork {
  readonly #nodes = new Map<string, MemoryTransport>();
  /** The addresses that were given up since the network was last empty. */
  readonly #vacated = new Set<string>();

  join(at: string, transport: MemoryTransport): void {
    if (this.#nodes.has(at))
      throw new ConfigurationError('DUPLICATE_NODE', `a node ${JSON.stringify(at)} is already on this memory network. Stop it first`);
    this.#nodes.set(at, transport);
  }

  leave(at: string): void {
    this.#nodes.delete(at);
    if (this.#nodes.size === 0) this.#vacated.clear();
    else this.#vacated.add(at);
  }

  /** @internal True if a node has left the address `at`, and others have been on the network ever since. */
  wasVacated(at: string): boolean {
    return this.#vacated.has(at);
  }

  find(at: string): MemoryTransport | undefined {
    return this.#nodes.get(at);
  }

  /** The transports currently on the network. */
  get transports(): Iterable<MemoryTransport> {
    return this.#nodes.values();
  }
}

/**
 * In-process transport, which usually delivers frames in a microtask. It loses frames only if the recipient is absent or its queue is full.
 */
export class MemoryTransport implements Transport {
  readonly #inbound$ = new Subject<Uint8Array>();
  readonly #status$ = new Subject<TransportStatus>();
  #queue: { readonly frame: Uint8Array; readonly sender: MemoryTransport }[] = [];
  /** The sender of the frame that is being delivered. */
  #currentSender: MemoryTransport | undefined;
  #queuedBytes = 0;
  #state: 'new' | 'running' | 'stopped' = 'new';
  #receivesBroadcasts = false;
  /** Addresses set by `reach`, by node. */
  readonly #configuredAddresses = new Map<string, string>();
  /** Addresses learned from incoming frames, for nodes whose address differs from their name. The value is undefined after `forget`. */
  readonly #learnedAddresses = new Map<string, string | undefined>();
  /** Counts of dropped frames that have not been reported yet, by node and reason. */
  #dropped = new Map<string, { readonly node: string; readonly reason: DropReason; count: number }>();

  readonly inbound$: Observable<Uint8Array> = this.#inbound$;
  readonly status$: Observable<TransportStatus> = this.#status$;
  readonly isLocal = true;
  /** @internal No other process can reach it. */
  readonly [OPEN_ACCESS] = (): undefined => undefined;
  readonly capabilities: TransportCapabilities = { maxFrameBytes: MAX_QUEUED_BYTES, clients: true };

  /** `reachedAt` is this transport's address, which must be unique on the network. */
  constructor(
    readonly self: string,
    private readonly network: MemoryNetwork,
    private readonly scheduler: NodeScheduler = asapScheduler,
    readonly reachedAt: string = self,
  ) {}

  get hasNoCallers(): boolean {
    return !this.network.wasVacated(this.reachedAt);
  }

  start(): Observable<never> {
    if (this.#state === 'stopped') throw new StoppedError('STOPPED', 'this transport was stopped; start a new one');
    if (this.#state === 'new') this.network.join(this.reachedAt, this);
    this.#state = 'running';
    return EMPTY;
  }

  send(node: string, frame: Uint8Array): boolean {
    if (this.#state !== 'running') return false;
    if (frame.length > this.capabilities.maxFrameBytes) return this.#drop(node, DROP_REASONS.frameTooLarge);
    const at = node === this.self ? undefined : (this.#configuredAddresses.get(node) ?? this.#fallbackAddress(node));
    const peer = at === undefined ? undefined : this.network.find(at);
    if (peer === undefined) return this.#drop(node, DROP_REASONS.unknownNode);
    return peer.receive(frame, this) || this.#drop(node, 'queue full');
  }

  answer(frame: Uint8Array): boolean {
    return this.#state === 'running' && this.#currentSender !== undefined && this.#currentSender.receive(frame, this);
  }

  /** Enqueues the frame synchronously at every subscribed node, so all nodes receive broadcasts in the same order. */
  broadcast(frame: Uint8Array): boolean {
    if (this.#state !== 'running') return false;
    if (frame.length > this.capabilities.maxFrameBytes) return this.#drop(EVERY_NODE, DROP_REASONS.frameTooLarge);
    for (const transport of this.network.transports)
      if (transport.#receivesBroadcasts && !transport.receive(frame.slice(), this)) this.#drop(transport.self, 'queue full');
    return true;
  }

  hearBroadcasts(): void {
    this.#receivesBroadcasts = true;
  }

  stop(): Observable<never> {
    if (this.#state === 'running') this.network.leave(this.reachedAt);
    this.#state = 'stopped';
    this.#queue = [];
    this.#inbound$.complete();
    this.#status$.complete();
    return EMPTY;
  }

  reach(node: string, at: string): void {
    this.#configuredAddresses.set(node, checkAddress(at));
  }

  forget(node: string): void {
    this.#configuredAddresses.delete(node);
    this.#learnedAddresses.set(node, undefined);
    for (const [key, dropped] of this.#dropped) if (dropped.node === node) this.#dropped.delete(key);
  }

  identify(at: string): Observable<string> {
    return defer(() => {
      const found = this.network.find(checkAddress(at));
      if (this.#state !== 'running') throw new StoppedError('NOT_RUNNING', 'this transport cannot look up an address: it is not running');
      return found === undefined
        ? throwError(() => noResponseError(at, 'no node of this process has that name; start it'))
        : of(found.self);
    });
  }

  unwrap(): MemoryNetwork {
    return this.network;
  }

  /** Enqueues a frame from another node on the network. Returns false if the queue is full. */
  receive(frame: Uint8Array, sender: MemoryTransport): boolean {
    const { self: from, reachedAt: at } = sender;
    if (this.#fallbackAddress(from) !== at) this.#learnedAddresses.set(from, at);
    if (this.#queue.length >= MAX_QUEUED_FRAMES || this.#queuedBytes + frame.length > MAX_QUEUED_BYTES) return false;
    this.#queuedBytes += frame.length;
    if (this.#queue.push({ frame, sender }) > 1) return true;
    if (this.scheduler.defer === undefined) this.scheduler.schedule(this.#deliver);
    else this.scheduler.defer(this.#deliver);
    return true;
  }

  /**
   * Returns the address to use for `node` if `reach` has set none: the address that its frames came from, or else its name. Returns
   * undefined if `forget` has removed the node.
   */
  #fallbackAddress(node: string): string | undefined {
    return this.#learnedAddresses.has(node) ? this.#learnedAddresses.get(node) : node;
  }

  readonly #deliver = (): void => {
    const frames = this.#queue;
    this.#queue = [];
    this.#queuedBytes = 0;
    for (const { frame, sender } of frames) {
      if (this.#state !== 'running') return;
      this.#currentSender = sender;
      this.#inbound$.next(frame);
    }
    this.#currentSender = undefined;
  };

  /** Counts a dropped frame, unless `status$` has no subscriber. The report is deferred, so that `send` never invokes a callback. */
  #drop(node: string, reason: DropReason): false {
    if (!this.#status$.observed) return false;
    if (this.#dropped.size === 0) this.scheduler.schedule(() => this.#reportDrops());
    const key = `${node}: ${dropText(reason)}`;
    const entry = this.#dropped.get(key) ?? { node, reason, count: 0 };
    entry.count++;
    this.#dropped.set(key, entry);
    return false;
  }

  #reportDrops(): void {
    const dropped = this.#dropped;
    this.#dropped = new Map();
    for (const { node, reason, count } of dropped.values()) this.#status$.next(droppedStatus(node, reason, count));
  }
}

const checkAddress = (at: string): string => {
  if (typeof at !== 'string' || !/^[\w-]{1,100}$/.test(at)) throw badAddress(at, 'the name of a node');
  return at;
};
