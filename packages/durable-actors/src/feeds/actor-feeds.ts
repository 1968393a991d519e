import { isCallError } from '@synod/core';
import { defer, Observable, ReplaySubject, retry, type Subscriber, type Subscription, takeUntil, throwError, timer } from 'rxjs';
import type { RuntimeContext } from '../context/runtime-context.js';
import { TurnScope } from '../context/turn-scope.js';
import type { ActorId } from '../encoding/actor-id.js';
import type { VersionToken } from '../store/commands.js';
import type { Answer, Query } from '../store/queries.js';
import type { ActorUpdate, WatchRequest } from '../wire/packets.js';
import { CutOffDetector } from './cut-off-detector.js';
import { UpdatePublisher } from './update-publisher.js';

/** The interval at which watches on other nodes are renewed, which also repairs a lost update. */
const ROUND_MS = 500;
const RETRY_MS = 200;
const TRANSIENT_CODES: readonly string[] = ['UNAVAILABLE', 'OVERLOADED', 'STOPPED', 'NOT_RUNNING'];

interface Feed {
  /** Each subscriber, and whether it wants the state. */
  readonly subscribers: Map<Subscriber<ActorUpdate>, boolean>;
  stateSubscribers: number;
  /** The host that pushes the updates. */
  source: string | undefined;
  /** The token of the last update, or of the last one with a state if that is wanted. */
  seen: VersionToken | undefined;
}

/**
 * The feeds of one node, one for each actor that it has subscribers for. A host follows its own replica, and any other node asks the actor's
 * owner for pushes. Updates may be lost, repeated, or older than a read, so subscribers compare their `appliedCommands`.
 */
export class ActorFeeds {
  readonly publisher: UpdatePublisher;
  readonly #cutOffs: CutOffDetector;
  readonly #feeds = new Map<ActorId, Feed>();
  readonly #stopped$ = new ReplaySubject<void>(1);
  #isStopped = false;
  #nextRound: Subscription | undefined;
  /** The most commands that a peer's replica had in the last round. */
  #peerCommands = 0;

  constructor(readonly context: RuntimeContext) {
    this.publisher = new UpdatePublisher(context);
    this.#cutOffs = new CutOffDetector(context);
  }

  /** Completes when the node stops, and fails once it has been cut off for `timeoutMs`. */
  watch$(actor: ActorId, wantsState: boolean, timeoutMs: number | undefined): Observable<ActorUpdate> {
    return new Observable<ActorUpdate>((subscriber) => {
      if (timeoutMs !== undefined) this.#cutOffs.watch(subscriber, timeoutMs);
      const feed = this.#feeds.get(actor) ?? { subscribers: new Map(), stateSubscribers: 0, source: undefined, seen: undefined };
      const isNew = feed.subscribers.size === 0 || (wantsState && feed.stateSubscribers === 0);
      feed.subscribers.set(subscriber, wantsState);
      feed.stateSubscribers += Number(wantsState);
      this.#feeds.set(actor, feed);
      if (isNew) {
        feed.seen = undefined;
        TurnScope.runOutside(() => this.#requestUpdates(actor, feed));
      }
      return () => {
        feed.subscribers.delete(subscriber);
        feed.stateSubscribers -= Number(wantsState);
        if (feed.subscribers.size > 0) return;
        this.#feeds.delete(actor);
        if (feed.source !== undefined) this.context.send(feed.source, { kind: 'unwatch', actor });
      };
    }).pipe(takeUntil(this.#stopped$));
  }

  /** Reads the store linearizably, until that succeeds or the node stops. */
  read$<Q extends Query>(query: Q): Observable<Answer<Q[0]>> {
    const { store, scheduler } = this.context;
    const isTransient = (error: unknown): boolean => isCallError(error) && TRANSIENT_CODES.includes(error.code);
    return defer(() => store.query$(query)).pipe(
      retry({ delay: (error) => (isTransient(error) ? timer(RETRY_MS, scheduler) : throwError(() => error)) }),
      takeUntil(this.#stopped$),
    );
  }

  onUpdate(update: ActorUpdate): void {
    const feed = this.#feeds.get(update.actor);
    if (feed === undefined) return;
    if (update.record !== undefined || feed.stateSubscribers === 0) feed.seen = update.token;
    for (const subscriber of [...feed.subscribers.keys()]) subscriber.next(update);
  }

  onWatchRequest(node: string, request: WatchRequest): void {
    if (!this.context.directory.isServing) return;
    this.publisher.watch(node, request);
    this.#scheduleRound();
  }

  onHostsChange(): void {
    for (const [actor, feed] of this.#feeds) if (feed.source !== this.#sourceOf(actor)) this.#requestUpdates(actor, feed);
    this.#scheduleRound();
  }

  stop(): void {
    this.#isStopped = true;
    this.#nextRound?.unsubscribe();
    this.#stopped$.next();
  }

  #sourceOf(actor: ActorId): string | undefined {
    const { directory, self } = this.context;
    return directory.isServing ? self : directory.ownerOf(actor);
  }

  #requestUpdates(actor: ActorId, feed: Feed): void {
    const { send } = this.context;
    const source = this.#sourceOf(actor);
    if (feed.source !== undefined && feed.source !== source) send(feed.source, { kind: 'unwatch', actor });
    feed.source = source;
    if (source !== undefined) send(source, { kind: 'watch', actor, wantsState: feed.stateSubscribers > 0, seen: feed.seen });
    this.#scheduleRound();
  }

  #scheduleRound(): void {
    const { scheduler, directory } = this.context;
    // A single member needs no rounds for its own subscribers.
    const isAlone = directory.isServing && directory.peers.length === 0 && !this.publisher.hasRemoteWatchers;
    if (this.#nextRound !== undefined || this.#isStopped || isAlone || (this.#feeds.size === 0 && !this.publisher.hasWatchers)) return;
    const startedAt = scheduler.now();
    for (const peer of directory.peers) this.context.send(peer, { kind: 'ping' });
    this.#nextRound = scheduler.schedule(() => {
      this.#runRound(startedAt);
      this.#nextRound = undefined;
      this.#scheduleRound();
    }, ROUND_MS);
  }

  #runRound(startedAt: number): void {
    const { directory, self } = this.context;
    this.publisher.expireWatches();
    this.#cutOffs.runRound(ROUND_MS);
    if (directory.isServing) this.#checkReplica(startedAt);
    for (const [actor, feed] of [...this.#feeds]) {
      if (feed.source === self && directory.isServing) continue;
      // Ticks find out whether a silent host is down.
      if (feed.source === undefined || directory.recentHeaderOf(feed.source, startedAt) === undefined) this.context.keepTicking();
      if (this.#feeds.get(actor) === feed) this.#requestUpdates(actor, feed);
    }
  }

  /** An idle host does not notice that it has lost the log. Its peers' replicas show that without a read. */
  #checkReplica(startedAt: number): void {
    const { directory, replica, store } = this.context;
    const headers = directory.peers.flatMap((peer) => directory.recentHeaderOf(peer, startedAt) ?? []);
    if (replica.tables.appliedCommands < this.#peerCommands || (headers.length === 0 && directory.peers.length > 0)) store.checkHealth();
    this.#peerCommands = Math.max(0, ...headers.map(({ appliedCommands = 0 }) => appliedCommands));
  }
}
