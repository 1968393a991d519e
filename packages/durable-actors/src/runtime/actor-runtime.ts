import { errorFrom } from '@synod/core';
import { EMPTY, ignoreElements, type Observable, ReplaySubject, type Subscription, takeUntil, takeWhile, timer } from 'rxjs';
import type { ActorId } from '../actor-id.js';
import type { Settings } from '../options.js';
import type { StoreObserver } from '../store/actor-store.js';
import { type StoreStats, statsOf } from '../store/queries.js';
import { ActorHost } from './actor-host.js';
import { CallRouter } from './call-router.js';
import type { Environment } from './environment.js';
import { HostDirectory } from './host-directory.js';
import { type Header, type Item, type Packet, packetCodec, packetsOf } from './packets.js';
import { StateWatchers } from './state-watchers.js';
import { StoreClient } from './store-client.js';

/** The durable actors of a node that has a replica, as `node.status().groups[name].durableActors` shows them. */
export interface DurableActorsStatus extends StoreStats {
  /** The number of actors that this node is running. */
  readonly activations: number;
  /** The number of turns that this node has completed since it started. */
  readonly turns: number;
}

/** The interval of retries and failure detection. An idle node has no ticks. */
const TICK_MS = 100;
/** The number of ticks that continue after the last work. They include at least one refresh of the members. */
const LINGER_TICKS = 15;
const MEMBERS_REFRESH_MS = 1000;
/** Max time for which a stopping node waits for its running turns. */
const LEAVE_TIMEOUT_MS = 5000;
const LEAVE_POLL_MS = 10;

/** The durable actors of one node. Connects its callers (`CallRouter`) and its actors (`ActorHost`) to those of the other nodes. */
export class ActorRuntime implements StoreObserver {
  readonly store: StoreClient;
  readonly directory: HostDirectory;
  readonly router: CallRouter;
  readonly watchers: StateWatchers;
  readonly host: ActorHost;
  readonly stopped$ = new ReplaySubject<void>(1);
  /** True while this node accepts work: it is a host, it has reached the log, and it is not stopping. */
  isServing = false;
  #phase: 'running' | 'leaving' | 'stopped' = 'running';
  #isHost = false;
  #isCheckingHealth = false;
  #refreshedAt = Number.NEGATIVE_INFINITY;
  #outbox = new Map<string, Item[]>();
  #isFlushScheduled = false;
  #ticker: Subscription | undefined;
  #idleTicks = 0;
  #mustWake = false;

  constructor(
    readonly environment: Environment,
    readonly settings: Settings,
  ) {
    const onChange = (): void => {
      this.host.tookOver();
      this.router.reroute();
      this.wake();
    };
    this.store = new StoreClient(this);
    this.directory = new HostDirectory(environment, (node) => this.send(node, { kind: 'ping' }), onChange);
    this.router = new CallRouter(this);
    this.watchers = new StateWatchers(this);
    this.host = new ActorHost(this);
    environment.replica.observer = this;
    environment.scheduler.schedule(() => this.wake());
  }

  get status(): DurableActorsStatus | undefined {
    const { activations, turns } = this.host;
    return this.#isHost ? { ...statsOf(this.environment.replica.tables), activations: activations.size, turns } : undefined;
  }

  /** True if a turn or a reply is pending on this node. */
  get isBusy(): boolean {
    return this.host.isBusy || this.#isFlushScheduled;
  }

  /** Stops accepting work, and completes when the running turns have ended. They would otherwise run again on another node. */
  leave$(): Observable<never> {
    if (this.#phase !== 'running') return EMPTY;
    const { scheduler } = this.environment;
    this.#phase = 'leaving';
    this.setHealthy(false);
    return timer(0, LEAVE_POLL_MS, scheduler).pipe(
      takeWhile(() => this.isBusy),
      takeUntil(timer(LEAVE_TIMEOUT_MS, scheduler)),
      ignoreElements(),
    );
  }

  stop(): void {
    this.#phase = 'stopped';
    this.isServing = false;
    this.#ticker?.unsubscribe();
    this.host.stop();
    this.router.stop();
    this.stopped$.next();
  }

  // ── hints from the replica ─────────────────────────────────────────────────────────────────────────────────────────

  committed(actor: ActorId): void {
    this.watchers.changed(actor);
  }

  deliverable(actor: ActorId): void {
    this.host.deliverable(actor);
    this.#wakeSoon();
  }

  restored(): void {
    this.host.tookOver();
    this.watchers.changed();
    this.#wakeSoon();
  }

  /** Wakes the node after the replica has finished executing. A node that does not serve yet may have become a member meanwhile. */
  #wakeSoon(): void {
    this.#mustWake = true;
    this.flushSoon();
  }

  // ── packets ────────────────────────────────────────────────────────────────────────────────────────────────────────

  incarnationOf(host: string): string | undefined {
    return host === this.environment.self ? this.host.incarnation : this.directory.incarnationOf(host);
  }

  /** Queues an item for another node or for this one. All items for a node leave together. */
  send(node: string, item: Item): void {
    const items = this.#outbox.get(node);
    if (items === undefined) this.#outbox.set(node, [item]);
    else items.push(item);
    this.flushSoon();
  }

  receive(from: string, bytes: Uint8Array): void {
    let packet: Packet;
    try {
      packet = packetCodec.decode(bytes);
    } catch (error) {
      return this.environment.logger.warn(`dropped a packet from ${from} for the durable actors: ${errorFrom(error).message}`);
    }
    // A host learns the log time from its own commits, or when a call is declined, which may mean that the call expired.
    const needsTime = !this.isServing || packet.items.some((item) => item.kind === 'reply' && item.status === 'declined');
    if (packet.header.isServing && needsTime) this.store.time = packet.header.time;
    this.#refresh();
    this.directory.received(from, packet.header);
    for (const item of packet.items) this.#handle(from, item);
  }

  flushSoon(): void {
    if (this.#isFlushScheduled || this.#phase === 'stopped') return;
    this.#isFlushScheduled = true;
    this.environment.scheduler.schedule(() => this.#flush());
  }

  #flush(): void {
    const { self, cluster, maxValueBytes } = this.environment;
    const outbox = this.#outbox;
    this.#outbox = new Map();
    this.#isFlushScheduled = false;
    if (this.#phase === 'stopped') return;
    if (this.#mustWake) this.wake();
    for (const [node, items] of outbox)
      if (node !== self) for (const packet of packetsOf(this.#header, items, maxValueBytes)) cluster.send(node, packet);
    for (const item of outbox.get(self) ?? []) this.#handle(self, item);
    this.host.flush();
    this.store.flush();
  }

  get #header(): Header {
    return { incarnation: this.host.incarnation, isServing: this.isServing, time: this.store.time, hosts: this.directory.hosts };
  }

  #handle(from: string, item: Item): void {
    if (item.kind === 'request') this.host.request(from, item);
    else if (item.kind === 'reply') this.router.received(item);
    else if (item.kind === 'handoff') this.host.drain(item.actor, item.skipped);
    else if (item.kind === 'ping') this.send(from, { kind: 'pong' });
  }

  // ── ticks and health ───────────────────────────────────────────────────────────────────────────────────────────────

  wake(): void {
    this.#mustWake = false;
    this.#idleTicks = 0;
    if (this.#ticker !== undefined || this.#phase === 'stopped') return;
    this.#scheduleTick();
    this.environment.cluster.watchNodes();
    this.#refresh();
  }

  #scheduleTick(): void {
    this.#ticker = this.environment.scheduler.schedule(() => {
      this.environment.cluster.watchNodes();
      this.#refresh();
      this.directory.tick();
      this.router.tick();
      this.host.tick();
      const hasWork = !this.router.isIdle || this.host.needsTicks || (this.#isHost && !this.isServing);
      this.#idleTicks = hasWork ? 0 : this.#idleTicks + 1;
      this.#ticker = undefined;
      if (this.#idleTicks < LINGER_TICKS && this.#phase !== 'stopped') this.#scheduleTick();
    }, TICK_MS);
  }

  /** Follows changes of the membership, and starts serving once this node can. */
  #refresh(): void {
    const { scheduler, cluster } = this.environment;
    if (scheduler.now() - this.#refreshedAt >= MEMBERS_REFRESH_MS) {
      this.#refreshedAt = scheduler.now();
      this.#isHost = cluster.isHost();
      this.directory.refreshMembers();
    }
    if (!this.#isHost) this.setHealthy(false);
    else if (!this.isServing) this.checkHealth();
  }

  /** Checks that this node reaches a quorum, and that its replica is current. */
  checkHealth(): void {
    if (this.#isCheckingHealth || this.#phase !== 'running') return;
    this.#isCheckingHealth = true;
    this.store.sync(() => (this.#isCheckingHealth = false));
  }

  setHealthy(isHealthy: boolean): void {
    const isServing = isHealthy && this.#isHost && this.#phase === 'running';
    if (isServing === this.isServing) return;
    this.isServing = isServing;
    this.directory.setServing(isServing);
    this.watchers.changed();
    for (const peer of this.directory.peers) this.send(peer, { kind: 'pong' });
  }
}
