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
import type { Partitioned } from '../wiring/partitioned.js';
import { MEMORY, type Memory, type NodeIdentity, RANDOM, WALL_CLOCK } from '../wiring/tokens.js';
import type { AdminContext } from './admin/admin-context.js';
import type { Members } from './admin/members.js';
import type { ResyncLogTimeOptions, SkipOptions, TransferLeadershipOptions } from './admin/options.js';
import { resyncLogTime$ } from './admin/resync-log-time.js';
import { skip$ } from './admin/skip.js';
import { prepareStop$, transferLeadership$ } from './admin/transfer-leadership.js';
import { refuseHalfRestored } from './backup/restore-mark.js';
import { Clients } from './clients.js';
import type { DirectoryBinding } from './directory/directory-binding.js';
import { type InitialTopology, resolveInitialTopology } from './directory/initial-topology.js';
import { fetchTopology$ } from './directory/joining.js';
import { NODES } from './directory/messages.js';
import { MISSING_GROUPS } from './directory/missing-groups-messages.js';
import { missingGroupsOf, reportUnavailableGroups } from './directory/missing-groups-probe.js';
import { pollNodeMetadata } from './directory/node-metadata.js';
import { NODE_METADATA } from './directory/node-metadata-messages.js';
import { formatClusterIds } from './identity/bootstrap-set.js';
import type { ClusterIdentity } from './identity/cluster-identity.js';
import { briefStatusOf, type GroupStatusInputs } from './monitoring/group-status.js';
import { HealthMonitor } from './monitoring/health-monitor.js';
import type { Measures } from './monitoring/metrics-registry.js';
import { nodeStatus } from './monitoring/node-status.js';
import type { NamedGroups, Node, NodeStatus, OffersClient } from './node.js';
import type { NodeEvent } from './node-event.js';
import { type Assembly, assemble } from './startup/assembly.js';
import { closeAll$ } from './startup/close-all.js';
import { refuseEncrypted } from './startup/encrypted-data.js';
import { finalGroups$ } from './startup/final-groups.js';
import { NodeComponents } from './startup/node-components.js';
import {
  type Deployment,
  get,
  isMemberOrJoining,
  nameOf,
  type ResolvedGroup,
  type WiredGroup,
  withoutContainers,
} from './startup/parts.js';
import { askEverywhere$, withoutThreads } from './threads/ask-everywhere.js';
import { GroupThreads } from './threads/group-threads.js';
import { isActorPart } from './user-actors/actor-part.js';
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
  readonly #own: NodeComponents;
  readonly #healthMonitor: HealthMonitor;
  readonly #userActors: UserActors;
  readonly #deadLetters$ = new Subject<Envelope>();
  readonly #failure$ = new ReplaySubject<Error>(1);
  readonly #ended$ = new ReplaySubject<void>(1);
  readonly #subscriptions = new Subscription();
  /** The node's identity. Until the storage is open, it is the one that the program configured. */
  #identity: NodeIdentity;
  #groups: readonly ResolvedGroup[] | undefined;
  /** The wired groups as the program configured them; released once their actors are created. */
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
    private readonly given: NodeIdentity,
    private readonly deployment: Deployment,
    groups?: readonly WiredGroup[],
  ) {
    const own = new NodeComponents(given, deployment);
    const { scheduler, reports } = own;
    this.id = nameOf(given);
    this.#identity = given;
    this.#wired = groups;
    this.#groups = groups && withoutContainers(groups);
    this.#own = own;
    this.#userActors = new UserActors(deployment.container, given.self, own.addresses, () => this.#running());
    this.events$ = reports.events$;
    this.trace$ = own.tracer.events$;
    this.#healthMonitor = new HealthMonitor(
      scheduler,
      reports,
      own.counters,
      own.certificates,
      (group) => briefStatusOf(group, this.#known),
      (obstructed) =>
        reportUnavailableGroups(this.#running(), own.addresses.of(given.self, NODES, MISSING_GROUPS), obstructed, this.#modern),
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
      this.#own.certificates.look(this.#own.scheduler.now());
      const { threads, scheduler } = this.#own;
      if (threads !== undefined && isMemberOrJoining(this.given))
        this.#threads = new GroupThreads(threads, scheduler, (error) => void this.#shutDown('failed', error));
      return concat(
        this.#own.services.start$(this),
        defer(() => this.#threads?.loaded$ ?? EMPTY).pipe(takeUntil(this.#ended$)),
        this.#open().pipe(concatMap((recovered) => this.#origin(recovered).pipe(concatMap((origin) => this.#wire(origin, recovered))))),
        defer(() => this.#threads?.ready$ ?? EMPTY).pipe(takeUntil(this.#ended$)),
        // If the node stopped or failed during startup, open nothing more and do not run.
        defer(() => (this.#state === 'starting' ? this.#own.transport.start() : EMPTY)),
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
    return 'on' in part ? part.on(this) : this.#knownClients.of(part);
  }

  async *backup(...groups: NamedGroups): AsyncGenerator<Uint8Array, void, undefined> {
    const time = get(this.deployment.container, WALL_CLOCK).now();
    yield* this.#knownClients.backup(time, this.#clusterIdentity?.known, groups);
  }

  get members(): Members {
    return this.#knownClients.members;
  }

  get #knownClients(): Clients {
    if (this.#clients !== undefined) return this.#clients;
    throw new StoppedError('NOT_RUNNING', `node ${this.id} does not know its cluster yet. Wait until it has started`);
  }

  status(): NodeStatus {
    return nodeStatus(this.#own, this.#known, {
      node: this.id,
      state: this.#state === 'new' ? 'starting' : this.#state,
      lag: this.#healthMonitor.lag,
      identity: this.#clusterIdentity?.text,
      groups: this.#groups ?? [],
    });
  }

  remarks(): ReadonlyMap<string, string> {
    return pollNodeMetadata(this.#running(), this.#own.addresses.of(this.given.self, NODES, NODE_METADATA), this.#modern);
  }

  /** The members whose version supports the newer node-level requests. Older versions would log a warning on receiving them. */
  get #modern(): readonly string[] {
    return this.members.list().flatMap(({ node }) => (this.#clusterIdentity?.isModern(node) ? [node] : []));
  }

  measures(): Measures {
    return this.#own.counters.measures;
  }

  handOver(options?: TransferLeadershipOptions): Promise<ReadonlyMap<string, string>> {
    return this.transferLeadership(options);
  }

  transferLeadership(options: TransferLeadershipOptions = {}): Promise<ReadonlyMap<string, string>> {
    return firstValueFrom(
      defer(() => askEverywhere$(this.#leading(this.#running()), this.#threads, 'handOver', transferLeadership$, options)),
    );
  }

  believeClocks(options: ResyncLogTimeOptions = {}): Promise<ReadonlyMap<string, number>> {
    return firstValueFrom(
      defer(() => askEverywhere$(this.#leading(this.#running()), this.#threads, 'believeClocks', resyncLogTime$, options)),
    );
  }

  skip(options: SkipOptions): Promise<void> {
    return firstValueFrom(defer(() => skip$(this.#leading(this.#running()), this.#threads, options)));
  }

  stop$(): Observable<never> {
    return defer(() => this.#shutDown('stopped'));
  }

  /**
   * Resolves once another member has confirmed or denied that this node's data belongs to its cluster, or after a timeout. Rejects if the
   * node fails meanwhile.
   */
  async met(): Promise<void> {
    const identity = this.#clusterIdentity;
    if (identity !== undefined) {
      const met$ = new Observable<void>((subscriber) => identity.met(() => subscriber.next()));
      await firstValueFrom(race(this.#ended$, met$, timer(FIRST_CONTACT_TIMEOUT_MS, this.#own.scheduler)), { defaultValue: undefined });
    }
    if (this.#failure === undefined) return;
    // Close everything before the caller gets the error.
    await lastValueFrom(this.stop$(), { defaultValue: undefined }).catch(() => {});
    throw this.#failure;
  }

  /** Shuts down gracefully; implements `RunningNode.stop`. */
  leaveAndStop$(): Observable<never> {
    const leaves$ = defer(() =>
      this.#state === 'running'
        ? concat(
            this.#own.services.leave$(),
            defer(() =>
              merge(
                prepareStop$(withoutThreads(this.#leading(this.#running()), this.#threads)),
                ...(this.#threads?.asks('leave', {}) ?? []),
              ),
            ).pipe(ignoreElements()),
          )
        : EMPTY,
    );
    return concat(leaves$.pipe(takeUntil(this.#ended$)), this.stop$());
  }

  #leading(system: ActorSystem): AdminContext {
    return {
      identity: this.#identity,
      groups: this.#groups ?? [],
      addresses: this.#own.addresses,
      system,
      scheduler: this.#own.scheduler,
      leaderOf: (group) => briefStatusOf(group, this.#known).leader,
    };
  }

  get #known(): GroupStatusInputs {
    const system = this.#system;
    const lackedBy =
      system === undefined ? undefined : missingGroupsOf(system, this.#own.addresses.of(this.given.self, NODES, MISSING_GROUPS));
    return { identity: this.#identity, addresses: this.#own.addresses, system, traffic: this.#own.traffic, lackedBy };
  }

  // ── starting ───────────────────────────────────────────────────────────────────────────────────────────────────────

  #open(): Observable<Recovered> {
    const { cluster } = this.given;
    const newGeneration = randomHex(get(this.deployment.container, RANDOM), 16);
    return from(
      this.#own.storage.open({ node: this.id, cluster, newGeneration, isPastReturn: () => this.#clusterIdentity?.isPastReturn ?? false }),
    );
  }

  #origin(recovered: Recovered): Observable<InitialTopology> {
    if (this.#state !== 'starting') return EMPTY;
    refuseEncrypted(this.id, recovered);
    refuseHalfRestored(this.id, recovered);
    this.#subscriptions.add(this.#own.traffic.watch());
    const logger = this.#own.logger;
    const parts = { identity: this.given, transport: this.#own.transport, scheduler: this.#own.scheduler, logger };
    return resolveInitialTopology(this.given, recovered, () => fetchTopology$(parts), logger).pipe(takeUntil(this.#ended$));
  }

  #wire(origin: InitialTopology, recovered: Recovered): Observable<unknown> {
    return finalGroups$(this.deployment, origin.identity, this.#wired).pipe(
      takeUntil(this.#ended$),
      tap((groups) => this.#assemble(origin, recovered, groups)),
    );
  }

  #assemble(origin: InitialTopology, recovered: Recovered, groups: readonly WiredGroup[]): void {
    const { scope, doubt } = this.deployment;
    const last = origin.before?.places.find(({ node }) => node === this.id);
    if (last !== undefined) this.#own.transport.wasAt?.(last.at);
    if (doubt !== undefined && !isMemberOrJoining(origin.identity)) this.#own.logger.warn(doubt);
    const { addresses, traffic, tracer, counters } = this.#own;
    const beginnings = {
      scope,
      identity: this.given,
      groups,
      threads: this.#threads,
      addresses,
      traffic,
      tracer,
      counters,
    };
    const failed = (error: Error): void => void this.#shutDown('failed', error);
    assemble(beginnings, origin, recovered, failed, (assembly) => this.#connect(assembly));
    this.#wired = undefined;
    if (this.#system === undefined) return;
    this.#clients?.join(this.#system);
    this.#userActors.addTo(this.#system, recovered);
  }

  #connect({ identity, groups, system, codec, neighbours, clusterIdentity }: Assembly): void {
    this.#identity = identity;
    this.#groups = groups;
    this.#clients ??= this.#clientsOf(groups);
    this.#system = system;
    this.#directoryBinding = neighbours;
    this.#clusterIdentity = clusterIdentity;
    this.#subscriptions.add(this.#own.traffic.deliverTo(system, codec));
    if (neighbours !== undefined)
      this.#subscriptions.add(this.#own.transport.status$.subscribe((status) => neighbours.transportSays(status)));
    this.#subscriptions.add(
      system.notices$.subscribe(({ from: { group, role }, notice }) => {
        this.#own.reports.notice({ group, role, ...notice }, this.#own.scheduler.now());
        neighbours?.noticed(group, notice);
      }),
    );
    this.#subscriptions.add(system.deadLetters$.subscribe((envelope) => this.#isDead(envelope)));
  }

  #clientsOf(groups: readonly ResolvedGroup[]): Clients {
    const node = {
      running: () => this.#running(),
      failure: () => this.#failure,
      doubt: () => this.#clusterIdentity?.doubt,
      clusterIdentities: () => formatClusterIds(this.#clusterIdentity?.known ?? new Map()),
      meterOf: (group: string) => this.#own.counters.of(group),
      obstacle: (group: ResolvedGroup) => briefStatusOf(group, this.#known).obstacle,
      status: () => this.status(),
      identity: () => this.#identity,
      heard: () => this.#directoryBinding?.heard,
    };
    const own = get(this.deployment.container, MEMORY);
    const memory: Memory = { isShort: (now) => own.isShort(now) || (this.#threads?.isShort ?? false) };
    return new Clients(this.#identity, groups, this.#own.addresses, this.#own.scheduler, node, memory);
  }

  #run(): void {
    this.#state = 'running';
    this.#subscriptions.add(this.#healthMonitor.begin(this.#groups ?? []));
    this.#directoryBinding?.listening();
    this.#system?.start();
    this.#threads?.run();
    this.#own.reports.tell({ event: 'started' });
  }

  // ── running ────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Reports a dead letter: a message for an address that has no actor on this node. */
  #isDead(envelope: Envelope): void {
    this.#own.counters.count('messages.dead');
    if (this.#own.tracer.messages) this.#own.tracer.drop(envelope, 'nobody is at this address');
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
    this.#clients?.end();
    this.#userActors.close(failure);
    if (failure !== undefined) {
      this.#own.logger.error(`node ${this.id} failed: ${failure.message}`);
      this.#failure$.next(failure);
    }
    this.#own.reports.tell(failure === undefined ? { event: 'stopped' } : { event: 'failed', reason: failure.message });
    const closed$ = closeAll$(
      () => this.#own.transport.stop(),
      () => this.#threads?.end$(() => this.#own.storage.close()) ?? this.#own.storage.close(),
      () => this.#own.services.stop$(),
    );
    this.deployment.scope.closeAfter$(closed$).subscribe(this.#stopped$);
    this.#ended$.next();
    this.#own.tracer.end();
    this.#own.reports.end();
    for (const subject of [this.#deadLetters$, this.#failure$]) subject.complete();
    return this.#stopped$;
  }
}
