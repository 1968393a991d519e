import {
  catchError,
  defer,
  EMPTY,
  ignoreElements,
  type Observable,
  type ObservableInput,
  ReplaySubject,
  type SchedulerLike,
  type Subscription,
  takeUntil,
  tap,
  timer,
} from 'rxjs';
import type { RecoveredRole } from '../actor/actor.js';
import type { Address, AddressBook } from '../actor/address.js';
import type { Envelope } from '../actor/envelope.js';
import type { Outbox } from '../actor/system-dependencies.js';
import type { WorkerActors } from '../actor/worker-actors-interface.js';
import { isComposite } from '../api/composite-part.js';
import type { ModuleExports, Threads } from '../api/thread-port.js';
import { HEARTBEAT_GROUP } from '../cluster/messages/heartbeat.js';
import { NO_USAGE, type ThreadUsage } from '../memory/memory-budget.js';
import { formatGroupNames } from '../operations/admin/admin-context.js';
import type { RoleGauges } from '../status/role-gauges.js';
import type { Recovered, Storage } from '../storage/storage.js';
import type { ForwardToThread } from '../transport/frame-codec.js';
import { closeAll$, closingWith$ } from '../wiring/close-all.js';
import type { ContainerScope } from '../wiring/container-scope.js';
import { LOGGER, type NodeIdentity } from '../wiring/injection-tokens.js';
import { type JoinPolicy, joinPolicyOf } from '../wiring/join-policy.js';
import { get } from '../wiring/resolve-dependencies.js';
import { isMemberOrJoining, offloadableRoles, type ResolvedGroup, type WiredGroup } from '../wiring/resolved-group.js';
import type { AdminRequest, WorkerInit } from './messages.js';
import { transferableCopies } from './packed-buffers.js';
import { planPlacement, type Selection } from './placement.js';
import { plainIdentity } from './serialize.js';
import { signatureOf } from './worker-deployment.js';
import { type ThreadHost, WorkerHandle } from './worker-handle.js';

/**
 * Max time in ms to wait for the main thread to import the `threads(…)` module after the workers have. The import would deadlock if that
 * module has a top-level `await` of the node's start.
 */
const IMPORT_GRACE_MS = 1000;

/**
 * The pool of worker threads that run a node's groups. Callers, sockets and the disk stay in the main thread, and so do the roles that take
 * callers' requests.
 */
export class WorkerPool implements WorkerActors {
  readonly #threads: readonly WorkerHandle[];
  readonly #threadByAddress = new Map<Address, WorkerHandle>();
  /**
   * The worker that runs each group, keyed by the address of the group's role that takes client requests, which stays in the main thread.
   */
  readonly #entries = new Map<Address, WorkerHandle>();
  /** The names of each worker's groups, each with a summary of its configuration (`signatureOf`) that the worker checks against its own. */
  readonly #groups = new Map<WorkerHandle, Map<string, string>>();
  /** Completes once all workers have loaded the program. */
  readonly loaded$ = new ReplaySubject<never>();
  /** Completes once the actors of all workers have recovered their data. */
  readonly ready$ = new ReplaySubject<never>();
  readonly #isMonitored: boolean;
  /** The names of the groups that the workers found among the exports of the module given to `threads(…)`. */
  #exportedGroups: ReadonlySet<string> = new Set();
  #exports: ModuleExports | undefined;
  #selection: Selection | undefined;
  #groupCount = 0;
  #joinPolicy: JoinPolicy = 'warn';
  #addresses: AddressBook | undefined;
  #self = '';
  #resumes: Subscription | undefined;

  /** Starts the workers. `onFailure` is called if one of them fails; the node must then stop. */
  constructor(threads: Threads, scheduler: SchedulerLike, onFailure: (error: Error) => void) {
    let loading = threads.count;
    let recovering = threads.count;
    // Import the workers' module in this thread too, to match its groups by object identity. If the import fails or does not finish, they
    // are matched by name.
    const imported$ = new ReplaySubject<never>();
    defer(() => threads.exports?.() ?? EMPTY)
      .pipe(
        tap((exports) => (this.#exports = exports)),
        catchError(() => EMPTY),
        ignoreElements(),
      )
      .subscribe(imported$);
    const onLoaded = (groups: readonly string[]): void => {
      this.#exportedGroups = new Set(groups);
      if (--loading > 0) return;
      if (threads.exports === undefined) this.loaded$.complete();
      else imported$.pipe(takeUntil(timer(IMPORT_GRACE_MS, scheduler))).subscribe(this.loaded$);
    };
    const onReady = (): void => {
      if (--recovering === 0) this.ready$.complete();
    };
    this.#isMonitored = threads.timeout !== undefined;
    this.#threads = Array.from(
      { length: threads.count },
      (_, index) => new WorkerHandle(threads.open(index), scheduler, threads.timeout, onLoaded, onReady, onFailure),
    );
  }

  assignGroups(identity: NodeIdentity, groups: readonly WiredGroup[], addresses: AddressBook, scope: ContainerScope): void {
    const { self } = identity;
    this.#self = self;
    this.#addresses = addresses;
    this.#groupCount = groups.length;
    this.#joinPolicy = joinPolicyOf(scope.container);
    const plan = planPlacement(this.#exports, this.#exportedGroups, scope, groups);
    this.#selection = plan.selection;
    if (!isMemberOrJoining(identity)) return;
    const movable = new Set(plan.movable);
    for (const [i, wired] of groups.filter((each) => movable.has(each)).entries()) {
      const { group, protocol } = wired;
      const thread = this.#threads[i % this.#threads.length] as WorkerHandle;
      this.#groups.getOrInsertComputed(thread, () => new Map()).set(group.name, signatureOf(wired));
      this.#entries.set(addresses.of(self, group.name, protocol.entry), thread);
      for (const { name } of offloadableRoles(identity, wired)) this.#threadByAddress.set(addresses.of(self, group.name, name), thread);
    }
    const composite = [...scope.modules.keys()].filter(isComposite).map(({ innerGroup }) => innerGroup);
    const inMainThread = groups
      .filter((each) => this.#exportedGroups.has(each.group.name) && !movable.has(each) && !composite.includes(each.group))
      .map(({ group }) => group.name);
    if (inMainThread.length > 0)
      get(scope.container, LOGGER).warn(
        `the main thread runs ${formatGroupNames(inMainThread)}, although the module of threads(…) exports that name. Give the node the exported object itself, not a copy from a bundle, and export all groups that follow each other's members`,
      );
  }

  /**
   * Wraps an outbox so that it drops this node's heartbeats while a worker is blocked. Other nodes then suspect this one; otherwise idle
   * groups would keep a leader that cannot serve.
   */
  withHeartbeatGate(outbox: Outbox): Outbox {
    return {
      push: (envelope) => {
        if (envelope.from.group !== HEARTBEAT_GROUP || !this.#threads.some(({ isStalled }) => isStalled)) outbox.push(envelope);
      },
      flush: () => outbox.flush(),
    };
  }

  /** Sends each worker its configuration and recovered data. */
  initializeWorkers(
    node: ThreadHost,
    identity: NodeIdentity,
    recovered: Recovered,
    { stateDirectory, savedStates }: Pick<Storage, 'stateDirectory' | 'savedStates'>,
    budgetBytes?: number,
  ): void {
    const { transport, tracer } = node;
    for (const thread of this.#threads) {
      const workerInit: WorkerInit = {
        identity: plainIdentity(identity),
        groups: this.#groups.get(thread) ?? new Map(),
        groupCount: this.#groupCount,
        joinPolicy: this.#joinPolicy,
        budgetBytes,
        exports: this.#selection?.exports,
        withheld: this.#selection?.withheld ?? [],
        isMonitored: this.#isMonitored,
        generation: recovered.generation,
        position: recovered.position,
        roles: this.#recoveredDataFor(thread, recovered),
        tracing: tracer.level,
        capabilities: { ...transport.capabilities },
        broadcasts: transport.broadcast !== undefined,
        stateDirectory,
        savedStatesDirectory: savedStates?.directory,
      };
      thread.initialize(node, workerInit, savedStates);
    }
    const sendLiveness = (): void => {
      for (const thread of this.#threads) thread.sendLiveness();
    };
    // Every batch carries the suspended time, which idle leaders must learn.
    this.#resumes = node.suspendedTime?.resumes$.subscribe(sendLiveness);
    node.pulses.onChange = sendLiveness;
  }

  run(): void {
    for (const thread of this.#threads) thread.run();
  }

  /** Hook for the node's frame codec: forwards a received message to the worker that runs its role, if any. */
  readonly forward: ForwardToThread = (from, group, role, message) => {
    const thread = this.#addresses && this.#threadByAddress.get(this.#addresses.of(this.#self, group, role));
    thread?.forwardRemote(from, message);
    return thread !== undefined;
  };

  has(address: Address): boolean {
    return this.#threadByAddress.has(address);
  }

  gauges(address: Address): Readonly<RoleGauges> {
    return this.#threadByAddress.get(address)?.gauges(address) ?? {};
  }

  isFull(address: Address): boolean {
    return (this.#threadByAddress.get(address) ?? this.#entries.get(address))?.isFull ?? false;
  }

  send(envelope: Envelope): void {
    this.#threadByAddress.get(envelope.to)?.send(envelope);
  }

  get handled(): number {
    return this.#threads.reduce((sum, { load }) => sum + load.handled, 0);
  }

  get queued(): number {
    return this.#threads.reduce((sum, { load }) => sum + load.queued, 0);
  }

  get snapshotBytes(): number {
    return this.#threads.reduce((sum, { checkpointBytes }) => sum + checkpointBytes, 0);
  }

  get isShortOfMemory(): boolean {
    return this.#threads.some(({ load }) => load.isShort);
  }

  exchangeMemoryUsage(mainThread: ThreadUsage): ThreadUsage {
    const plus = (one: ThreadUsage, other: ThreadUsage, sign = 1): ThreadUsage => ({
      live: one.live + sign * other.live,
      recent: one.recent + sign * other.recent,
      logs: (one.logs ?? 0) + sign * (other.logs ?? 0),
    });
    const workers = this.#threads.reduce((sum, { load }) => plus(sum, load.memory), NO_USAGE);
    for (const thread of this.#threads) thread.sendMemoryUsage(plus(plus(mainThread, workers), thread.load.memory, -1));
    return workers;
  }

  runsGroup({ group }: ResolvedGroup): boolean {
    return [...this.#groups.values()].some((names) => names.has(group.name));
  }

  /** Returns an admin call for each worker that runs one of `options.groups`, which defaults to all groups. */
  adminCalls(what: AdminRequest['what'], options: { readonly groups?: readonly string[] }): readonly Observable<unknown>[] {
    return [...this.#groups].flatMap(([thread, names]) => {
      const groups = [...names.keys()].filter((name) => options.groups?.includes(name) ?? true);
      if (groups.length === 0) return [];
      return [thread.adminCall$(what, options.groups === undefined ? options : { ...options, groups })];
    });
  }

  /** Terminates all workers, and only then closes the storage, because its lock protects the files of their state machines. */
  end$(closeStorage: () => ObservableInput<unknown>): Observable<never> {
    this.#resumes?.unsubscribe();
    return closingWith$(closeAll$(...this.#threads.map((thread) => () => thread.end())), closeAll$(closeStorage));
  }

  #recoveredDataFor(thread: WorkerHandle, { roles }: Recovered): ReadonlyMap<string, RecoveredRole> {
    const names = new Set(this.#groups.get(thread)?.keys());
    const found = [...roles].filter(([role]) => names.has(role.slice(0, role.indexOf('/'))));
    return new Map(
      found.map(([role, { checkpoint, records }]) => [
        role,
        { ...(checkpoint && { checkpoint: transferableCopies(checkpoint) }), records: transferableCopies(records) },
      ]),
    );
  }
}
