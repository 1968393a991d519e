import {
  catchError,
  concat,
  defer,
  EMPTY,
  ignoreElements,
  type Observable,
  type ObservableInput,
  ReplaySubject,
  type SchedulerLike,
  takeUntil,
  tap,
  throwError,
  timer,
} from 'rxjs';
import type { RecoveredRole, RoleGauges } from '../../actor/actor.js';
import type { Address, AddressBook } from '../../actor/address.js';
import type { Envelope } from '../../actor/envelope.js';
import type { Outbox } from '../../actor/system-parts.js';
import type { WorkerActors } from '../../actor/worker-actors.js';
import type { Recovered } from '../../storage/storage.js';
import type { ForwardToThread } from '../../transport/frame.js';
import type { Scope } from '../../wiring/scope.js';
import { LOGGER, type NodeIdentity } from '../../wiring/tokens.js';
import { formatGroupNames } from '../admin/admin-context.js';
import { HEARTBEAT_GROUP } from '../failure-detector/messages.js';
import { closeAll$ } from '../startup/close-all.js';
import { get, isMemberOrJoining, offloadableRoles, type ResolvedGroup, type WiredGroup } from '../startup/parts.js';
import { GroupThread, sendFrame, type ThreadHost } from './group-thread.js';
import type { AdminRequest, WorkerInit } from './messages.js';
import { pack, unpack } from './packed.js';
import { planPlacement, type Selection } from './placement.js';
import type { ModuleExports, Threads } from './port.js';
import { plainIdentity } from './serialize.js';
import { signatureOf } from './worker-deployment.js';

/**
 * Max time in ms that this thread's import of the module may take after the workers have finished theirs. The import never finishes if the
 * module itself awaits the node's start, guarded by a check for the main thread.
 */
const IMPORT_GRACE_MS = 1000;

/**
 * The pool of worker threads that run a node's groups. Callers, sockets and the disk stay in the main thread, and so do the roles that take
 * callers' requests.
 */
export class GroupThreads implements WorkerActors {
  readonly #threads: readonly GroupThread[];
  readonly #of = new Map<Address, GroupThread>();
  /** Maps the entry role (in this thread) of each group that a worker runs to that worker. */
  readonly #entries = new Map<Address, GroupThread>();
  /** Each worker's groups, with their signatures. */
  readonly #groups = new Map<GroupThread, Map<string, string>>();
  readonly #loaded$ = new ReplaySubject<never>();
  readonly #ready$ = new ReplaySubject<never>();
  readonly #isMonitored: boolean;
  /** The names of the groups that the workers found in the module. */
  #known: ReadonlySet<string> = new Set();
  #exports: ModuleExports | undefined;
  #selection: Selection | undefined;
  #hasSeveralGroups = false;
  #addresses: AddressBook | undefined;
  #self = '';

  /** Starts the workers. `failed` is called if one of them fails; the node must then stop. */
  constructor(threads: Threads, scheduler: SchedulerLike, failed: (error: Error) => void) {
    let loading = threads.count;
    let waking = threads.count;
    // If the import fails or does not finish, groups are matched by name.
    const imported$ = new ReplaySubject<never>();
    defer(() => threads.exports?.() ?? EMPTY)
      .pipe(
        tap((exports) => (this.#exports = exports)),
        catchError(() => EMPTY),
        ignoreElements(),
      )
      .subscribe(imported$);
    const loaded = (groups: readonly string[]): void => {
      this.#known = new Set(groups);
      if (--loading > 0) return;
      if (threads.exports === undefined) this.#loaded$.complete();
      else imported$.pipe(takeUntil(timer(IMPORT_GRACE_MS, scheduler))).subscribe(this.#loaded$);
    };
    const ready = (): void => {
      if (--waking === 0) this.#ready$.complete();
    };
    this.#isMonitored = threads.timeout !== undefined;
    this.#threads = Array.from(
      { length: threads.count },
      (_, index) => new GroupThread(threads.open(index), scheduler, threads.timeout, loaded, ready, failed),
    );
  }

  /** Completes once all workers have loaded the program. */
  get loaded$(): Observable<never> {
    return this.#loaded$;
  }

  /** Completes once the actors of all workers have recovered their data. */
  get ready$(): Observable<never> {
    return this.#ready$;
  }

  /** Assigns groups to worker threads. */
  place(identity: NodeIdentity, groups: readonly WiredGroup[], addresses: AddressBook, scope: Scope): void {
    const { self } = identity;
    this.#self = self;
    this.#addresses = addresses;
    this.#hasSeveralGroups = groups.length > 1;
    const plan = planPlacement(this.#exports, this.#known, scope, groups);
    this.#selection = plan.selection;
    if (!isMemberOrJoining(identity)) return;
    const movable = new Set(plan.movable);
    for (const [i, wired] of groups.filter((each) => movable.has(each)).entries()) {
      const { group, protocol } = wired;
      const thread = this.#threads[i % this.#threads.length] as GroupThread;
      this.#groups.set(thread, (this.#groups.get(thread) ?? new Map()).set(group.name, signatureOf(wired)));
      this.#entries.set(addresses.of(self, group.name, protocol.entry), thread);
      for (const { name } of offloadableRoles(identity, protocol)) this.#of.set(addresses.of(self, group.name, name), thread);
    }
    const kept = groups.filter((each) => this.#known.has(each.group.name) && !movable.has(each)).map(({ group }) => group.name);
    if (kept.length > 0)
      get(scope.container, LOGGER).warn(
        `the main thread runs ${formatGroupNames(kept)}, although the module of threads(…) exports that name. Give the node the exported object itself, not a copy from a bundle, and export all groups that follow each other's members`,
      );
  }

  /** Drops the node's heartbeats while a worker is blocked. Otherwise idle groups would keep a leader that cannot serve. */
  withHeartbeatGate(outbox: Outbox): Outbox {
    return {
      push: (envelope) => {
        if (envelope.from.group !== HEARTBEAT_GROUP || !this.#threads.some(({ isStalled }) => isStalled)) outbox.push(envelope);
      },
      flush: () => outbox.flush(),
    };
  }

  /** Sends each worker its configuration and recovered data. */
  begin(node: ThreadHost, identity: NodeIdentity, recovered: Recovered, stateDirectory: string | undefined): void {
    const { transport, tracer } = node;
    for (const thread of this.#threads) {
      const workerInit: WorkerInit = {
        identity: plainIdentity(identity),
        groups: this.#groups.get(thread) ?? new Map(),
        hasSeveralGroups: this.#hasSeveralGroups,
        exports: this.#selection?.exports,
        withheld: this.#selection?.withheld ?? [],
        isMonitored: this.#isMonitored,
        generation: recovered.generation,
        position: recovered.position,
        roles: this.#dataFor(thread, recovered),
        tracing: tracer.level,
        capabilities: { ...transport.capabilities },
        broadcasts: transport.broadcast !== undefined,
        stateDirectory,
      };
      thread.begin(node, workerInit);
    }
    node.pulses.changed = () => {
      for (const thread of this.#threads) thread.surround();
    };
  }

  /** Resends the workers' early frames, now that this node has learned its cluster id. */
  sendAgain(node: ThreadHost): void {
    for (const sent of node.first.taken()) sendFrame(node, sent);
  }

  run(): void {
    for (const thread of this.#threads) thread.run();
  }

  /** Hook for the node's frame codec: forwards a received message to the worker that runs its role, if any. */
  readonly handOn: ForwardToThread = (from, group, role, message) => {
    const thread = this.#addresses && this.#of.get(this.#addresses.of(this.#self, group, role));
    thread?.handOn(from, message);
    return thread !== undefined;
  };

  has(address: Address): boolean {
    return this.#of.has(address);
  }

  gauges(address: Address): Readonly<RoleGauges> {
    return this.#of.get(address)?.gauges(address) ?? {};
  }

  isFull(address: Address): boolean {
    return (this.#of.get(address) ?? this.#entries.get(address))?.isFull ?? false;
  }

  send(envelope: Envelope): void {
    this.#of.get(envelope.to)?.send(envelope);
  }

  get handled(): number {
    return this.#threads.reduce((sum, { load }) => sum + load.handled, 0);
  }

  get queued(): number {
    return this.#threads.reduce((sum, { load }) => sum + load.queued, 0);
  }

  /** True if any worker is short of memory. */
  get isShort(): boolean {
    return this.#threads.some(({ load }) => load.isShort);
  }

  /** True if a worker runs this group. */
  runs({ group }: ResolvedGroup): boolean {
    return [...this.#groups.values()].some((names) => names.has(group.name));
  }

  /** Returns an admin call for each worker that runs one of `options.groups`, which defaults to all groups. */
  asks(what: AdminRequest['what'], options: { readonly groups?: readonly string[] }): readonly Observable<unknown>[] {
    return [...this.#groups].flatMap(([thread, names]) => {
      const groups = [...names.keys()].filter((name) => options.groups?.includes(name) ?? true);
      if (groups.length === 0) return [];
      return [thread.ask$(what, options.groups === undefined ? options : { ...options, groups })];
    });
  }

  /** Terminates all workers, and only then closes the storage, because its lock protects the files of their state machines. */
  end$(closeStorage: () => ObservableInput<unknown> = () => EMPTY): Observable<never> {
    const storage$ = closeAll$(closeStorage);
    const threads$ = closeAll$(...this.#threads.map((thread) => () => thread.end()));
    return concat(
      threads$.pipe(
        catchError((error) =>
          concat(
            storage$,
            throwError(() => error),
          ),
        ),
      ),
      storage$,
    );
  }

  #dataFor(thread: GroupThread, { roles }: Recovered): ReadonlyMap<string, RecoveredRole> {
    const names = new Set(this.#groups.get(thread)?.keys());
    const found = [...roles].filter(([role]) => names.has(role.slice(0, role.indexOf('/'))));
    return new Map(
      found.map(([role, { checkpoint, records }]) => [role, { ...(checkpoint && { checkpoint: own(checkpoint) }), records: own(records) }]),
    );
  }
}

/** Copies the arrays into a buffer of their own, so that posting them to a worker clones no other data. */
const own = (arrays: Iterable<Uint8Array>): readonly Uint8Array[] => unpack(pack([...arrays]));
