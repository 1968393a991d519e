import { errorFrom } from '@synod/core';
import { EMPTY, ignoreElements, type Observable, ReplaySubject, type Subscription, takeUntil, takeWhile, timer } from 'rxjs';
import { batchesOf } from '../batches.js';
import { type StoreStats, statsOf } from '../store/queries.js';
import { ActorHost } from './actor-host.js';
import { CallRouter } from './call-router.js';
import type { Environment } from './environment.js';
import { HostDirectory } from './host-directory.js';
import { type Packet, type PacketItem, packetCodec, sizeOfItem } from './packets.js';
import { type RuntimeContext, TICK_MS } from './runtime-context.js';
import { StateWatchers } from './state-watchers.js';
import { StoreClient } from './store-client.js';

/** The durable actors of a node that has a replica, as `node.status().groups[name].durableActors` shows them. */
export interface DurableActorsStatus extends StoreStats {
  /** The number of actors that this node is running. */
  readonly activations: number;
  /** The number of turns that this node has completed since it started. */
  readonly turns: number;
}

/** The number of ticks that continue after the last work. They include at least one refresh of the members. */
const LINGER_TICKS = 15;
const MEMBERS_REFRESH_MS = 1000;
/** Max time for which a stopping node waits for its running turns. */
const DRAIN_TIMEOUT_MS = 5000;
const DRAIN_POLL_MS = 10;

/** The durable actors of one node. Connects its callers (`CallRouter`) and its actors (`ActorHost`) to those of the other nodes. */
export class ActorRuntime {
  readonly context: RuntimeContext;
  readonly router: CallRouter;
  readonly watchers: StateWatchers;
  readonly #host: ActorHost;
  readonly #stopped$ = new ReplaySubject<void>(1);
  #phase: 'running' | 'leaving' | 'stopped' = 'running';
  #isHost = false;
  #turns = 0;
  #refreshedAt = Number.NEGATIVE_INFINITY;
  #outbox = new Map<string, PacketItem[]>();
  #isFlushScheduled = false;
  #ticker: Subscription | undefined;
  #idleTicks = 0;

  constructor(environment: Environment) {
    const scheduleFlush = (): void => this.#scheduleFlush();
    const send = (node: string, item: PacketItem): void => this.#send(node, item);
    this.context = {
      ...environment,
      store: new StoreClient(environment, scheduleFlush, (isHealthy) => this.#setHealthy(isHealthy)),
      directory: new HostDirectory(environment, send, () => this.#onHostsChange()),
      asyncMethods: new Map(),
      send,
      scheduleFlush,
      keepTicking: () => this.#keepTicking(),
      countMetric: (name) => {
        if (name === 'actors.writes' || name === 'actors.reads') this.#turns++;
        environment.meter?.count(name);
      },
    };
    this.router = new CallRouter(this.context);
    this.watchers = new StateWatchers(this.context, this.#stopped$);
    this.#host = new ActorHost(this.context);
    environment.replica.observer = {
      onCommit: ({ actor, call, outcome }) => {
        this.watchers.notifyChange(actor);
        if (call !== undefined) this.router.onLocalCommit(call.id, outcome);
      },
      onInboxChange: (actor) => this.#host.onInboxChange(actor),
      onSnapshotRestore: () => {
        this.#host.onOwnershipChange();
        this.watchers.notifyChange();
      },
      hasWatchers: () => this.watchers.isWaiting,
    };
    environment.scheduler.schedule(() => this.#keepTicking());
  }

  get status(): DurableActorsStatus | undefined {
    const activations = this.#host.activations.size;
    return this.#isHost ? { ...statsOf(this.context.replica.tables), activations, turns: this.#turns } : undefined;
  }

  /** True if a turn or a reply is pending on this node. */
  get isBusy(): boolean {
    return this.#host.isBusy || this.#isFlushScheduled;
  }

  /** Stops accepting work, and completes when the running turns have ended. They would otherwise run again on another node. */
  drain$(): Observable<never> {
    if (this.#phase !== 'running') return EMPTY;
    const { scheduler } = this.context;
    this.#phase = 'leaving';
    this.#setHealthy(false);
    return timer(0, DRAIN_POLL_MS, scheduler).pipe(
      takeWhile(() => this.isBusy),
      takeUntil(timer(DRAIN_TIMEOUT_MS, scheduler)),
      ignoreElements(),
    );
  }

  stop(): void {
    this.#phase = 'stopped';
    this.context.directory.isServing = false;
    this.#ticker?.unsubscribe();
    this.#host.stop();
    this.router.stop();
    this.#stopped$.next();
  }

  // ── packets ────────────────────────────────────────────────────────────────────────────────────────────────────────

  receivePacket(from: string, bytes: Uint8Array): void {
    const { directory, store, logger } = this.context;
    let packet: Packet;
    try {
      packet = packetCodec.decode(bytes);
    } catch (error) {
      return logger.warn(`dropped a packet from ${from} for the durable actors: ${errorFrom(error).message}`);
    }
    // A host learns the log time from its own commits, or when a call is declined, which may mean that the call expired.
    const needsTime = !directory.isServing || packet.items.some((item) => item.kind === 'reply' && item.status === 'declined');
    if (packet.header.isServing && needsTime) store.logTime = packet.header.time;
    this.#refreshMembership();
    directory.onPacketHeader(from, packet.header);
    for (const item of packet.items) this.#handleItem(from, item);
  }

  #handleItem(from: string, item: PacketItem): void {
    if (item.kind === 'request') this.#host.onRequest(from, item);
    else if (item.kind === 'reply') this.router.onReply(item);
    else if (item.kind === 'handoff') this.#host.deliverInbox(item.actor, item.skipped);
    else if (item.kind === 'ping') this.#send(from, { kind: 'pong' });
  }

  #send(node: string, item: PacketItem): void {
    const items = this.#outbox.get(node);
    if (items === undefined) this.#outbox.set(node, [item]);
    else items.push(item);
    this.#scheduleFlush();
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled || this.#phase === 'stopped') return;
    this.#isFlushScheduled = true;
    this.context.scheduler.schedule(() => this.#flush());
  }

  /** Runs the turns that can start, and sends all that is queued. Methods thus never run inside a callback of the log. */
  #flush(): void {
    const { self, sendPacket, directory, store, maxValueBytes } = this.context;
    if (this.#phase === 'stopped') return;
    const outbox = this.#outbox;
    this.#outbox = new Map();
    const header = { incarnation: directory.incarnation, isServing: directory.isServing, time: store.logTime, hosts: directory.hosts };
    for (const [node, queued] of outbox)
      if (node !== self)
        for (const items of batchesOf(queued, sizeOfItem, maxValueBytes)) sendPacket(node, packetCodec.encode({ header, items }));
    for (const item of outbox.get(self) ?? []) this.#handleItem(self, item);
    this.#host.flush();
    this.#isFlushScheduled = false;
    if (this.#outbox.size > 0) this.#scheduleFlush();
    store.flush();
  }

  // ── ticks and health ───────────────────────────────────────────────────────────────────────────────────────────────

  #keepTicking(): void {
    this.#idleTicks = 0;
    if (this.#ticker === undefined && this.#phase !== 'stopped') this.#scheduleTick();
  }

  #scheduleTick(): void {
    const { scheduler, directory } = this.context;
    this.#ticker = scheduler.schedule(() => {
      directory.tick();
      this.router.tick();
      this.#host.tick();
      const hasWork = !this.router.isIdle || this.#host.needsTicks || (this.#isHost && !directory.isServing);
      this.#idleTicks = hasWork ? 0 : this.#idleTicks + 1;
      this.#ticker = undefined;
      if (this.#idleTicks < LINGER_TICKS && this.#phase !== 'stopped') this.#scheduleTick();
    }, TICK_MS);
    this.context.watchNodes?.();
    this.#refreshMembership();
  }

  /** Follows changes of the membership, and starts serving once this node can. */
  #refreshMembership(): void {
    const { scheduler, directory, store } = this.context;
    if (scheduler.now() - this.#refreshedAt >= MEMBERS_REFRESH_MS) {
      this.#refreshedAt = scheduler.now();
      const { members, isHost } = this.context.readMembership(this.#isHost);
      this.#isHost = isHost;
      directory.setMembers(members);
    }
    if (!this.#isHost) this.#setHealthy(false);
    else if (!directory.isServing && this.#phase === 'running') store.checkHealth();
  }

  #setHealthy(isHealthy: boolean): void {
    const isServing = isHealthy && this.#isHost && this.#phase === 'running';
    if (isServing === this.context.directory.isServing) return;
    this.context.directory.setServing(isServing);
    this.watchers.notifyChange();
  }

  #onHostsChange(): void {
    this.#host.onOwnershipChange();
    this.router.rerouteCalls();
  }
}
