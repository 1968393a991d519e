import { asapScheduler, defer, EMPTY, type Observable, of, type SchedulerLike, Subject, throwError } from 'rxjs';
import { EVERY_NODE } from '../actor/address.js';
import { ConfigurationError, StoppedError } from '../errors.js';
import { badAddress, noResponseError } from './address-errors.js';
import type { Transport, TransportCapabilities, TransportStatus } from './transport.js';

/** Max size of a node's inbound queue, in frames and in bytes. Further frames are dropped. */
const MAX_QUEUED_FRAMES = 65_536;
const MAX_QUEUED_BYTES = 64 * 1024 * 1024;

/**
 * An in-memory network that connects nodes within one process. All nodes of a deployment share one instance. A node's address is normally
 * its name.
 */
export class MemoryNetwork {
  readonly #nodes = new Map<string, MemoryTransport>();

  join(at: string, transport: MemoryTransport): void {
    if (this.#nodes.has(at))
      throw new ConfigurationError('DUPLICATE_NODE', `a node ${JSON.stringify(at)} is already on this memory network. Stop it first`);
    this.#nodes.set(at, transport);
  }

  leave(at: string): void {
    this.#nodes.delete(at);
  }

  find(at: string): MemoryTransport | undefined {
    return this.#nodes.get(at);
  }

  /** The transports currently on the network. */
  get transports(): Iterable<MemoryTransport> {
    return this.#nodes.values();
  }

  /** @deprecated Use `scheduler.schedule(work)`, which is equivalent. */
  soon(work: () => void, scheduler: SchedulerLike): void {
    scheduler.schedule(work);
  }
}

/**
 * In-process transport, which usually delivers frames in a microtask. It loses frames only if the recipient is absent or its queue is full.
 */
export class MemoryTransport implements Transport {
  readonly #inbound$ = new Subject<Uint8Array>();
  readonly #status$ = new Subject<TransportStatus>();
  #waiting: { readonly frame: Uint8Array; readonly sender: MemoryTransport }[] = [];
  /** The sender of the frame that is being delivered. */
  #speaking: MemoryTransport | undefined;
  #bytesWaiting = 0;
  #state: 'new' | 'running' | 'stopped' = 'new';
  #hears = false;
  /** Addresses set by `reach`, by node. */
  readonly #told = new Map<string, string>();
  /** Addresses learned from incoming frames, for nodes whose address differs from their name. The value is undefined after `forget`. */
  readonly #heard = new Map<string, string | undefined>();
  /** Counts of dropped frames that have not been reported yet, by node and reason. */
  #dropped = new Map<string, { readonly node: string; readonly reason: string; count: number }>();

  readonly inbound$: Observable<Uint8Array> = this.#inbound$;
  readonly status$: Observable<TransportStatus> = this.#status$;
  readonly capabilities: TransportCapabilities = { maxFrameBytes: MAX_QUEUED_BYTES, clients: true };

  /** `reachedAt` must be unique on the network. */
  constructor(
    readonly self: string,
    private readonly network: MemoryNetwork,
    private readonly scheduler: SchedulerLike = asapScheduler,
    readonly reachedAt: string = self,
  ) {}

  start(): Observable<never> {
    if (this.#state === 'stopped') throw new StoppedError('STOPPED', 'this transport was stopped; start a new one');
    if (this.#state === 'new') this.network.join(this.reachedAt, this);
    this.#state = 'running';
    return EMPTY;
  }

  send(node: string, frame: Uint8Array): boolean {
    if (this.#state !== 'running') return false;
    if (frame.length > this.capabilities.maxFrameBytes) return this.#drop(node, 'frame too large');
    const at = node === this.self ? undefined : (this.#told.get(node) ?? this.#unlessTold(node));
    const peer = at === undefined ? undefined : this.network.find(at);
    if (peer === undefined) return this.#drop(node, 'unknown node');
    return peer.receive(frame, this) || this.#drop(node, 'queue full');
  }

  answer(frame: Uint8Array): boolean {
    return this.#state === 'running' && this.#speaking !== undefined && this.#speaking.receive(frame, this);
  }

  /** Enqueues the frame synchronously at every subscribed node, so all nodes receive broadcasts in the same order. */
  broadcast(frame: Uint8Array): boolean {
    if (this.#state !== 'running') return false;
    if (frame.length > this.capabilities.maxFrameBytes) return this.#drop(EVERY_NODE, 'frame too large');
    for (const transport of this.network.transports)
      if (transport.#hears && !transport.receive(frame.slice(), this)) this.#drop(transport.self, 'queue full');
    return true;
  }

  hearBroadcasts(): void {
    this.#hears = true;
  }

  stop(): Observable<never> {
    if (this.#state === 'running') this.network.leave(this.reachedAt);
    this.#state = 'stopped';
    this.#waiting = [];
    this.#inbound$.complete();
    this.#status$.complete();
    return EMPTY;
  }

  reach(node: string, at: string): void {
    this.#told.set(node, checked(at));
  }

  forget(node: string): void {
    this.#told.delete(node);
    this.#heard.set(node, undefined);
    for (const [key, dropped] of this.#dropped) if (dropped.node === node) this.#dropped.delete(key);
  }

  whoIs(at: string): Observable<string> {
    return defer(() => {
      const found = this.network.find(checked(at));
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
    if (this.#unlessTold(from) !== at) this.#heard.set(from, at);
    if (this.#waiting.length >= MAX_QUEUED_FRAMES || this.#bytesWaiting + frame.length > MAX_QUEUED_BYTES) return false;
    this.#bytesWaiting += frame.length;
    if (this.#waiting.push({ frame, sender }) === 1) this.scheduler.schedule(() => this.#deliver());
    return true;
  }

  /** Returns the fallback address of a node for which `reach` was not called, if one is known. */
  #unlessTold(node: string): string | undefined {
    return this.#heard.has(node) ? this.#heard.get(node) : node;
  }

  #deliver(): void {
    const frames = this.#waiting;
    this.#waiting = [];
    this.#bytesWaiting = 0;
    for (const { frame, sender } of frames) {
      if (this.#state !== 'running') return;
      this.#speaking = sender;
      this.#inbound$.next(frame);
    }
    this.#speaking = undefined;
  }

  /** Counts a dropped frame, unless `status$` has no subscriber. The report is deferred, so that `send` never invokes a callback. */
  #drop(node: string, reason: string): false {
    if (!this.#status$.observed) return false;
    if (this.#dropped.size === 0) this.scheduler.schedule(() => this.#tell());
    const key = `${node}: ${reason}`;
    const told = this.#dropped.get(key) ?? { node, reason, count: 0 };
    told.count++;
    this.#dropped.set(key, told);
    return false;
  }

  #tell(): void {
    const dropped = this.#dropped;
    this.#dropped = new Map();
    for (const { node, reason, count } of dropped.values()) this.#status$.next({ status: 'dropped', node, count, reason });
  }
}

const checked = (at: string): string => {
  if (typeof at !== 'string' || !/^[\w-]{1,100}$/.test(at)) throw badAddress(at, 'the name of a node');
  return at;
};
