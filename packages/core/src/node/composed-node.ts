import {
  catchError,
  concat,
  concatMap,
  defer,
  EMPTY,
  firstValueFrom,
  from,
  ignoreElements,
  lastValueFrom,
  map,
  merge,
  Observable,
  of,
  ReplaySubject,
  race,
  Subject,
  Subscription,
  takeUntil,
  tap,
  throwError,
  timer,
} from 'rxjs';
import type { Envelope } from '../actor/envelope.js';
import { randomHex } from '../actor/random.js';
import type { ActorSystem } from '../actor/system.js';
import type { TracedEvent } from '../actor/tracer.js';
import { ConfigurationError, errorFrom, StoppedError } from '../errors.js';
import type { Recovered } from '../storage/storage.js';
import type { Group } from '../wiring/group.js';
import { type NodeIdentity, RANDOM, WALL_CLOCK } from '../wiring/injection-tokens.js';
import type { Partitioned } from '../wiring/partitioned.js';
import type { AdminContext } from './admin/admin-context.js';
import type { Members } from './admin/members.js';
import type { ResyncLogTimeOptions, SkipOptions, TransferLeadershipOptions } from './admin/options.js';
import { resyncLogTime$ } from './admin/resync-log-time.js';
import { skip$ } from './admin/skip-batch.js';
import { prepareStop$, transferLeadership$ } from './admin/transfer-leadership.js';
import { refuseHalfRestored } from './backup/restore-mark.js';
import type { DirectoryBinding } from './directory/directory-transport-bridge.js';
import { fetchTopology$ } from './directory/fetch-initial-topology.js';
import { type InitialTopology, resolveInitialTopology } from './directory/initial-topology.js';
import { NODES } from './directory/messages.js';
import { MISSING_GROUPS } from './directory/missing-groups-messages.js';
import { missingGroupsOf, reportUnavailableGroups } from './directory/missing-groups-probe.js';
import { pollNodeMetadata } from './directory/node-metadata.js';
import { NODE_METADATA } from './directory/node-metadata-messages.js';
import { Clients } from './group-clients.js';
import type { ClusterIdentity } from './identity/cluster-id-handshake.js';
import { formatClusterIds } from './identity/founding-nodes.js';
import { briefStatusOf } from './monitoring/group-status.js';
import type { GroupStatusInputs } from './monitoring/group-status-inputs.js';
import { HealthMonitor } from './monitoring/health-monitor.js';
import type { Measures } from './monitoring/metrics-registry.js';
import { nodeStatus } from './monitoring/node-status.js';
import type { NamedGroups, Node, OffersClient } from './node.js';
import type { NodeEvent } from './node-event.js';
import type { NodeStatus } from './node-status-type.js';
import { type Assembly, assemble } from './startup/assemble-actors.js';
import { closeAll$ } from './startup/close-all.js';
import { type Deployment, get } from './startup/load-deployment.js';
import { NodeComponents } from './startup/node-components.js';
import { refuseEncrypted } from './startup/refuse-encrypted-data.js';
import { finalGroups$ } from './startup/resolve-groups.js';
import { isMemberOrJoining, nameOf, type ResolvedGroup, type WiredGroup, withoutContainers } from './startup/resolved-group.js';
import { askEverywhere$, withoutThreads } from './threads/admin-fan-out.js';
import { GroupThreads } from './threads/worker-pool.js';
import { isActorPart } from './user-actors/define-actor.js';
import { UserActors } from './user-actors/user-actors.js';

/** Interval in ms between updates on `status$`. */
const STATUS_INTERVAL_MS = 250;
/**
 * Max time in ms that callers wait for first contact with another member. If all others are down, this node still serves its local data.
 */
const FIRST_CONTACT_TIMEOUT_MS = 500;

/** The implementation of `Node`. Opens the node's parts in order, runs the actors on them, and always closes them. */
export class ComposedNode implements Node {
  readonly id: string;
  readonly #components: NodeComponents;
  readonly #healthMonitor: HealthMonitor;
  readonly #userActors: UserActors;
  readonly #deadLetters$ = new Subject<Envelope>();
  readonly #failure$ = new ReplaySubject<Error>(1);
  readonly #ended$ = new ReplaySubject<void>(1);
  readonly #subscriptions = new Subscription();
  /** The node's identity. Until the storage is open, it is the one that the program configured. */
  #identity: NodeIdentity;
  #groups: readonly ResolvedGroup[] | undefined;
  /**
   * The groups as the program configured them, with the dependency-injection containers that create their actors. Released once the actors
   * exist.
   */
  #wired: readonly WiredGroup[] | undefined;
  /** The group clients; undefined until the cluster's initial topology is known. */
  #clients: Clients | undefined;
  #system: ActorSystem | undefined;
  #threads: GroupThreads | undefined;
  #directoryBinding: DirectoryBinding | undefined;
  #clusterIdentity: ClusterIdentity | undefined;
  #state: NodeStatus['state'] | 'new' = 'new';
  #stopped$: ReplaySubject<never> | undefined;
  #failure: Error | undefined;

  readonly events$: Observable<NodeEvent>;
  readonly trace$: Observable<TracedEvent>;
  readonly deadLetters$: Observable<Envelope> = this.#deadLetters$;
  readonly failure$: Observable<Error> = this.#failure$;
  readonly status$: Observable<NodeStatus>;

  /** `groups` is undefined if the program does not specify the cluster's initial topology. */
  constructor(
    private readonly configuredIdentity: NodeIdentity,
    private readonly deployment: Deployment,
    groups?: readonly WiredGroup[],
  ) {
    const own = new NodeComponents(configuredIdentity, deployment);
    const { scheduler, eventReporter } = own;
    this.id = nameOf(configuredIdentity);
    this.#identity = configuredIdentity;
    this.#wired = groups;
    this.#groups = groups && withoutContainers(groups);
    this.#components = own;
    this.#userActors = new UserActors(deployment.container, configuredIdentity.self, own.addresses, () => this.#running());
    this.events$ = eventReporter.events$;
    this.trace$ = own.tracer.events$;
    this.#healthMonitor = new HealthMonitor(
      scheduler,
      eventReporter,
      own.counters,
      own.certificates,
      (group) => briefStatusOf(group, this.#statusInputs),
      (unavailable) =>
        reportUnavailableGroups(
          this.#running(),
          own.addresses.of(configuredIdentity.self, NODES, MISSING_GROUPS),
          unavailable,
          this.#upToDateMembers,
        ),
    );
    if (this.#groups !== undefined) this.#clients = this.#clientsOf(this.#groups);
    this.status$ = concat(timer(0, STATUS_INTERVAL_MS, scheduler).pipe(takeUntil(this.#ended$)), of(undefined)).pipe(
      map(() => this.status()),
    );
  }

  start$(): Observable<never> {
    return defer(() => {
      if (this.#state !== 'new') throw new StoppedError('STARTED_BEFORE', `node ${this.id} was already started once. Create a new one`);
      this.#state = 'starting';
      // Check the certificates first: with an expired one, the node may reach no peer and never finish starting.
      this.#components.certificates.check(this.#components.scheduler.now());
      const { threads, scheduler } = this.#components;
      if (threads !== undefined && isMemberOrJoining(this.configuredIdentity))
        this.#threads = new GroupThreads(threads, scheduler, (error) => void this.#shutDown('failed', error));
      this.#components.memory.threads = this.#threads;
      return concat(
        this.#components.services.start$(this),
        defer(() => this.#threads?.loaded$ ?? EMPTY).pipe(takeUntil(this.#ended$)),
        this.#open().pipe(
          concatMap((recovered) =>
            this.#resolveTopology(recovered).pipe(concatMap((initialTopology) => this.#wire(initialTopology, recovered))),
          ),
        ),
        defer(() => this.#threads?.ready$ ?? EMPTY).pipe(takeUntil(this.#ended$)),
        // If the node stopped or failed during startup, open nothing more and do not run.
        defer(() => (this.#state === 'starting' ? this.#components.transport.start() : EMPTY)),
        defer(() => {
          if (this.#failure !== undefined) throw this.#failure;
          if (this.#state === 'starting') this.#run();
          return EMPTY;
        }),
      ).pipe(
        ignoreElements(),
        // Close everything before the caller gets the error.
        catchError((error) =>
          concat(
            this.#shutDown('failed', errorFrom(error)).pipe(catchError(() => EMPTY)),
            throwError(() => error),
          ),
        ),
      );
    });
  }

  of<Client>(part: Group<Client> | Partitioned<Client> | OffersClient<Client>): Client {
    // An untyped caller may pass the group's name instead of the part.
    if (typeof part !== 'object' || part === null)
      throw new ConfigurationError(
        'UNKNOWN_GROUP',
        `node.of was given ${typeof part === 'string' ? JSON.stringify(part) : String(part)}. Pass the same part that was passed to startNode, such as the result of replicated({ … })`,
      );
    if (isActorPart(part)) return this.#userActors.clientOf(part.actorDefinition) as Client;
    return 'on' in part ? part.on(this) : this.#requiredClients.of(part);
  }

  async *backup(...groups: NamedGroups): AsyncGenerator<Uint8Array, void, undefined> {
    const time = get(this.deployment.container, WALL_CLOCK).now();
    yield* this.#requiredClients.backup(time, this.#clusterIdentity?.bootstrapSet, groups);
  }

  get members(): Members {
    return this.#requiredClients.members;
  }

  get #requiredClients(): Clients {
    if (this.#clients !== undefined) return this.#clients;
    throw new StoppedError('NOT_RUNNING', `node ${this.id} does not know its cluster yet. Wait until it has started`);
  }

  status(): NodeStatus {
    return nodeStatus(this.#components, this.#statusInputs, {
      node: this.id,
      state: this.#state === 'new' ? 'starting' : this.#state,
      lag: this.#healthMonitor.lag,
      identity: this.#clusterIdentity?.text,
      groups: this.#groups ?? [],
    });
  }

  remarks(): ReadonlyMap<string, string> {
    return pollNodeMetadata(
      this.#running(),
      this.#components.addresses.of(this.configuredIdentity.self, NODES, NODE_METADATA),
      this.#upToDateMembers,
    );
  }

  /**
   * The members known to run a release with cluster ids. Only they are sent the newer node-level requests, since older releases would log a
   * warning on receiving them.
   */
  get #upToDateMembers(): readonly string[] {
    return this.members.list().flatMap(({ node }) => (this.#clusterIdentity?.supportsClusterId(node) ? [node] : []));
  }

  measures(): Measures {
    return this.#components.counters.measures;
  }

  handOver(options?: TransferLeadershipOptions): Promise<ReadonlyMap<string, string>> {
    return this.transferLeadership(options);
  }

  transferLeadership(options: TransferLeadershipOptions = {}): Promise<ReadonlyMap<string, string>> {
    return firstValueFrom(
      defer(() => askEverywhere$(this.#adminContext(this.#running()), this.#threads, 'handOver', transferLeadership$, options)),
    );
  }

  believeClocks(options?: ResyncLogTimeOptions): Promise<ReadonlyMap<string, number>> {
    return this.resyncLogTime(options);
  }

  resyncLogTime(options: ResyncLogTimeOptions = {}): Promise<ReadonlyMap<string, number>> {
    return firstValueFrom(
      defer(() => askEverywhere$(this.#adminContext(this.#running()), this.#threads, 'believeClocks', resyncLogTime$, options)),
    );
  }

  skip(options: SkipOptions): Promise<void> {
    return firstValueFrom(defer(() => skip$(this.#adminContext(this.#running()), this.#threads, options)));
  }

  stop$(): Observable<never> {
    return defer(() => this.#shutDown('stopped'));
  }

  /**
   * Resolves once another member has confirmed or denied that this node's data belongs to its cluster, or after a timeout. Rejects if the
   * node fails meanwhile.
   */
  async waitForFirstContact(): Promise<void> {
    const identity = this.#clusterIdentity;
    if (identity !== undefined) {
      const contact$ = new Observable<void>((subscriber) => identity.onFirstContact(() => subscriber.next()));
      await firstValueFrom(race(this.#ended$, contact$, timer(FIRST_CONTACT_TIMEOUT_MS, this.#components.scheduler)), {
        defaultValue: undefined,
      });
    }
    if (this.#failure === undefined) return;
    // Close everything before the caller gets the error.
    await lastValueFrom(this.stop$(), { defaultValue: undefined }).catch(() => {});
    throw this.#failure;
  }

  /** Shuts down gracefully; implements `RunningNode.stop`. */
  stopGracefully$(): Observable<never> {
    const preparation$ = defer(() =>
      this.#state === 'running'
        ? concat(
            this.#components.services.leave$(),
            defer(() =>
              merge(
                prepareStop$(withoutThreads(this.#adminContext(this.#running()), this.#threads)),
                ...(this.#threads?.adminCalls('leave', {}) ?? []),
              ),
            ).pipe(ignoreElements()),
          )
        : EMPTY,
    );
    return concat(preparation$.pipe(takeUntil(this.#ended$)), this.stop$());
  }

  #adminContext(system: ActorSystem): AdminContext {
    return {
      identity: this.#identity,
      groups: this.#groups ?? [],
      addresses: this.#components.addresses,
      system,
      scheduler: this.#components.scheduler,
      leaderOf: (group) => briefStatusOf(group, this.#statusInputs).leader,
    };
  }

  get #statusInputs(): GroupStatusInputs {
    const system = this.#system;
    const lackedBy =
      system === undefined
        ? undefined
        : missingGroupsOf(system, this.#components.addresses.of(this.configuredIdentity.self, NODES, MISSING_GROUPS));
    const { addresses, traffic, scheduler, memory } = this.#components;
    return {
      identity: this.#identity,
      addresses,
      system,
      traffic,
      lackedBy,
      directory: this.#directoryBinding?.heard,
      state: this.#state === 'new' ? 'starting' : this.#state,
      isMemoryFull: () => memory.isShort(scheduler.now()),
      stalledSlot: (group) => this.#healthMonitor.stalledSlot(group),
    };
  }

  // ── starting ───────────────────────────────────────────────────────────────────────────────────────────────────────

  #open(): Observable<Recovered> {
    const { cluster } = this.configuredIdentity;
    const newGeneration = randomHex(get(this.deployment.container, RANDOM), 16);
    return from(
      this.#components.storage.open({
        node: this.id,
        cluster,
        newGeneration,
        isPastReturn: () => this.#clusterIdentity?.isPastReturn ?? false,
      }),
    );
  }

  #resolveTopology(recovered: Recovered): Observable<InitialTopology> {
    if (this.#state !== 'starting') return EMPTY;
    refuseEncrypted(this.id, recovered);
    refuseHalfRestored(this.id, recovered);
    this.#subscriptions.add(this.#components.traffic.watch());
    const logger = this.#components.logger;
    const parts = {
      identity: this.configuredIdentity,
      transport: this.#components.transport,
      scheduler: this.#components.scheduler,
      logger,
    };
    return resolveInitialTopology(this.configuredIdentity, recovered, () => fetchTopology$(parts), logger).pipe(takeUntil(this.#ended$));
  }

  #wire(initialTopology: InitialTopology, recovered: Recovered): Observable<unknown> {
    return finalGroups$(this.deployment, initialTopology.identity, this.#wired).pipe(
      takeUntil(this.#ended$),
      tap((groups) => this.#assemble(initialTopology, recovered, groups)),
    );
  }

  #assemble(initialTopology: InitialTopology, recovered: Recovered, groups: readonly WiredGroup[]): void {
    const { scope, doubt } = this.deployment;
    const lastAddress = initialTopology.before?.places.find(({ node }) => node === this.id);
    if (lastAddress !== undefined) this.#components.transport.wasAt?.(lastAddress.at);
    if (doubt !== undefined && !isMemberOrJoining(initialTopology.identity)) this.#components.logger.warn(doubt);
    const { addresses, traffic, tracer, counters } = this.#components;
    const startupContext = {
      scope,
      identity: this.configuredIdentity,
      groups,
      threads: this.#threads,
      addresses,
      traffic,
      tracer,
      counters,
      memory: this.#components.memory,
    };
    const failed = (error: Error): void => void this.#shutDown('failed', error);
    assemble(startupContext, initialTopology, recovered, failed, (assembly) => this.#connect(assembly));
    this.#wired = undefined;
    if (this.#system === undefined) return;
    this.#clients?.join(this.#system);
    this.#userActors.addTo(this.#system, recovered);
  }

  #connect({ identity, groups, system, codec, directoryBinding, clusterIdentity }: Assembly): void {
    this.#identity = identity;
    this.#groups = groups;
    this.#clients ??= this.#clientsOf(groups);
    this.#system = system;
    this.#directoryBinding = directoryBinding;
    this.#clusterIdentity = clusterIdentity;
    this.#subscriptions.add(this.#components.traffic.deliverTo(system, codec));
    if (directoryBinding !== undefined)
      this.#subscriptions.add(this.#components.transport.status$.subscribe((status) => directoryBinding.onTransportStatus(status)));
    this.#subscriptions.add(
      system.notices$.subscribe(({ from: { group, role }, notice }) => {
        this.#components.eventReporter.notice({ group, role, ...notice }, this.#components.scheduler.now());
        directoryBinding?.onNotice(group, notice);
      }),
    );
    this.#subscriptions.add(system.deadLetters$.subscribe((envelope) => this.#onDeadLetter(envelope)));
  }

  #clientsOf(groups: readonly ResolvedGroup[]): Clients {
    const node = {
      running: () => this.#running(),
      failure: () => this.#failure,
      doubt: () => this.#clusterIdentity?.mismatch,
      clusterIdentities: () => formatClusterIds(this.#clusterIdentity?.bootstrapSet ?? new Map()),
      meterOf: (group: string) => this.#components.counters.of(group),
      obstacle: (group: ResolvedGroup) => briefStatusOf(group, this.#statusInputs).obstacle,
      status: () => this.status(),
      identity: () => this.#identity,
      directoryView: () => this.#directoryBinding?.heard,
    };
    const { memory } = this.#components;
    return new Clients(this.#identity, groups, this.#components.addresses, this.#components.scheduler, node, memory);
  }

  #run(): void {
    this.#state = 'running';
    this.#subscriptions.add(this.#healthMonitor.start(this.#groups ?? []));
    this.#directoryBinding?.listening();
    this.#system?.start();
    this.#threads?.run();
    this.#components.eventReporter.emit({ event: 'started' });
  }

  // ── running ────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Reports a dead letter: a message for an address that has no actor on this node. */
  #onDeadLetter(envelope: Envelope): void {
    this.#components.counters.count('messages.dead');
    if (this.#components.tracer.messages) this.#components.tracer.drop(envelope, 'nobody is at this address');
    this.#deadLetters$.next(envelope);
  }

  #running(): ActorSystem {
    if (this.#state === 'running' && this.#system !== undefined) return this.#system;
    const cause = this.#failure;
    if (cause !== undefined)
      throw new StoppedError('NOT_RUNNING', `node ${this.id} has failed; nothing was sent. It failed because ${cause.message}`, { cause });
    throw new StoppedError('NOT_RUNNING', `node ${this.id} is not running; nothing was sent`);
  }

  // ── stopping ───────────────────────────────────────────────────────────────────────────────────────────────────────

  #shutDown(state: 'stopped' | 'failed', failure?: Error): Observable<never> {
    if (this.#stopped$ !== undefined) return this.#stopped$;
    this.#stopped$ = new ReplaySubject<never>();
    this.#state = state;
    this.#failure = failure;
    this.#system?.halt();
    this.#subscriptions.unsubscribe();
    this.#clients?.stop();
    this.#userActors.close(failure);
    if (failure !== undefined) {
      this.#components.logger.error(`node ${this.id} failed: ${failure.message}`);
      this.#failure$.next(failure);
    }
    this.#components.eventReporter.emit(failure === undefined ? { event: 'stopped' } : { event: 'failed', reason: failure.message });
    const closed$ = closeAll$(
      () => this.#components.transport.stop(),
      () => this.#threads?.end$(() => this.#components.storage.close()) ?? this.#components.storage.close(),
      () => this.#components.services.stop$(),
    );
    this.deployment.scope.closeAfter$(closed$).subscribe(this.#stopped$);
    this.#ended$.next();
    this.#components.tracer.end();
    this.#components.eventReporter.end();
    for (const subject of [this.#deadLetters$, this.#failure$]) subject.complete();
    return this.#stopped$;
  }
}
