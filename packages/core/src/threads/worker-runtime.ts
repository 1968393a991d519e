import type { ContainerModule } from 'inversify';
import { BehaviorSubject, lastValueFrom, type Observable, type SchedulerLike, skip } from 'rxjs';
import type { Logger } from '../actor/logger.js';
import { Tracer } from '../actor/tracer.js';
import type { ModuleExports, ThreadPort } from '../api/thread-port.js';
import { nodeScopeOf } from '../deployment/load-deployment.js';
import { errorFrom } from '../errors.js';
import { MemoryBudget, NO_USAGE, type ThreadUsage } from '../memory/memory-budget.js';
import { NodeMemory } from '../memory/node-memory.js';
import { repairInThread$ } from '../operations/admin/repair-others.js';
import { resyncLogTime$ } from '../operations/admin/resync-log-time.js';
import { skipInThread$ } from '../operations/admin/skip-batch.js';
import { prepareStop$, transferLeadership$ } from '../operations/admin/transfer-leadership.js';
import type { StateMachine } from '../replication/state-machine.js';
import type { ContainerScope } from '../wiring/container-scope.js';
import { groupsIn } from '../wiring/group-like.js';
import { LOGGER, MEMORY, RANDOM, WALL_CLOCK } from '../wiring/injection-tokens.js';
import { parentAmong } from '../wiring/parent-container.js';
import { get } from '../wiring/resolve-dependencies.js';
import { type Mode, runAsync, runSync, type Steps } from '../wiring/setup-steps.js';
import { LongCallNotifier } from './long-call-notifier.js';
import type { AdminRequest, FromThread, ToThread, WorkerInit } from './messages.js';
import { unpack } from './packed-buffers.js';
import { PeerLivenessView } from './peer-liveness-view.js';
import { isPart } from './placement.js';
import { PortBatcher } from './port-batcher.js';
import { envelopeOf, identityOf, plainAddress, plainDetails, plainError } from './serialize.js';
import { ThreadActors } from './thread-actors.js';
import { wireWorker } from './worker-deployment.js';
import { WorkerJournalProxy } from './worker-journal-proxy.js';
import { computeGauges, GaugeDiffer, MetricsBuffer } from './worker-metrics.js';

/**
 * Min time in ms that a worker waits, after handling messages, before it reports its actors' status values and metrics to the main thread.
 */
const REPORT_DELAY_MS = 50;
const MAX_REPORT_DELAY_MS = 1000;
/** Max fraction of the worker's time spent on reporting. With many groups, the report delay grows to keep within it. */
const MAX_REPORT_SHARE = 0.05;

/** Selects the exports of a module that a worker should load: the parts that contain groups, and any `parentContainer(…)` part. */
export const groupsAmong = (exported: readonly unknown[]): readonly ContainerModule[] =>
  [...new Set(exported)].filter(isPart).filter((part) => parentAmong([part]) !== undefined || groupsIn(part).length > 0);

/**
 * The container modules (parts) available to a worker: either a list, all of which it loads, or a JavaScript module's exports, of which it
 * loads those that the main thread names.
 */
type WorkerParts = readonly ContainerModule[] | ModuleExports;

/**
 * The entry point of a worker thread: runs some of a node's groups in this thread. The main thread names the groups and sends their data.
 * `scheduler` must use the node's clock. The `async` mode supports async bindings and deactivation; virtual time needs `sync`.
 */
export const runGroups = (port: ThreadPort, scheduler: SchedulerLike, parts: WorkerParts, mode: Mode = 'sync'): void => {
  const thread = new WorkerRuntime(port, scheduler, parts, mode);
  port.messages$.subscribe((message) => thread.onMessage(message as ToThread));
};

const partsOf = (parts: WorkerParts, names?: readonly string[]): readonly ContainerModule[] => {
  if (!('get' in parts)) return parts;
  return names === undefined ? groupsAmong([...parts.values()]) : names.map((name) => parts.get(name)).filter(isPart);
};

class WorkerRuntime {
  readonly #portBatcher: PortBatcher<FromThread>;
  readonly #metricsBuffer = new MetricsBuffer();
  readonly #gaugeDiffer = new GaugeDiffer();
  readonly #liveness: PeerLivenessView;
  readonly #journal: WorkerJournalProxy;
  /** The callers that wait for the main thread to encrypt a part of a saved state, oldest first. */
  readonly #encrypting: ((part: Uint8Array) => void)[] = [];
  #memory: NodeMemory | undefined;
  #actors: ThreadActors | undefined;
  #machines: readonly StateMachine[] = [];
  #scope: ContainerScope | undefined;
  #wiring: Promise<void> | undefined;
  #longCallNotifier: LongCallNotifier | undefined;
  #clockOffsetMs = 0;
  readonly #suspendedMs$ = new BehaviorSubject(0);
  #reportDelayMs = REPORT_DELAY_MS;
  #unacknowledged = 0;
  #isReportScheduled = false;

  constructor(
    private readonly port: ThreadPort,
    private readonly scheduler: SchedulerLike,
    private readonly parts: WorkerParts,
    private readonly mode: Mode,
  ) {
    this.#portBatcher = new PortBatcher(port, scheduler, 0, (next, transferList) => this.#completeBatch(next, transferList));
    this.#liveness = new PeerLivenessView(this.#portBatcher, () => scheduler.now());
    this.#journal = new WorkerJournalProxy(
      port,
      this.#portBatcher,
      scheduler,
      () => this.#liveness.view.freeBytes,
      (work) => (this.#longCallNotifier === undefined ? work() : this.#longCallNotifier.run(work)),
    );
    this.#try(() => {
      this.#portBatcher.next.groups = partsOf(parts).flatMap((part) => groupsIn(part).map(({ name }) => name));
    });
  }

  onMessage(message: ToThread): void {
    const { close, begin, run, frames, local = [], durable, saved = [], surroundings, questions = [], compute = [] } = message;
    if (close) return void this.#close();
    this.#unacknowledged++;
    this.#clockOffsetMs = message.clockOffset ?? 0;
    if ((message.suspendedMs ?? 0) > this.#suspendedMs$.value) this.#suspendedMs$.next(message.suspendedMs ?? 0);
    // Reading `next` schedules a reply. The main thread waits for this acknowledgment, so it must be sent even if handling the batch fails.
    void this.#portBatcher.next;
    this.#try(() => {
      if (surroundings !== undefined) this.#liveness.view = surroundings;
      if (begin !== undefined && this.mode === 'sync') runSync(this.#initialize(begin));
      else if (begin !== undefined) this.#wiring = runAsync(this.#initialize(begin)).catch((error) => this.#fail(errorFrom(error)));
      const actors = this.#actors;
      if (actors === undefined) return;
      if (run) actors.system.start();
      if (message.otherThreads !== undefined) this.#updateMemory(message.otherThreads);
      const countDropped = (): void => this.#metricsBuffer.meterFor(undefined).count('messages.dropped');
      if (frames !== undefined) for (const frame of unpack(frames)) actors.deliverFrame(frame, countDropped);
      for (const message of local) actors.system.deliverLocal(envelopeOf(actors.addresses, message));
      if (durable !== undefined) this.#journal.onDurable(durable);
      this.#journal.keepsUnsynced = message.keepsUnsynced ?? this.#journal.keepsUnsynced;
      for (const role of saved) this.#journal.onCheckpointSaved(role);
      for (const part of message.encryptedParts ?? []) this.#encrypting.shift()?.(part);
      for (const request of questions) void this.#handleAdminRequest(request, actors);
      for (const actor of compute.map((plain) => actors.addresses.of(...plain)))
        this.#portBatcher.add('computed', computeGauges(actor, actors.system.gauges(actor)));
    });
  }

  async #close(): Promise<void> {
    // Wait for any async dependency resolution to finish. There is none in `sync` mode, which must not await, because a simulation in
    // virtual time cannot wait for a promise.
    if (this.#wiring !== undefined) await this.#wiring;
    this.#actors?.system.halt();
    // Drop the actors, because a scheduled report would read their status values from closed state machines.
    this.#actors = undefined;
    const errors: unknown[] = [];
    // A group's client closes its state machine, but clients run in the main thread, which has its own instances.
    for (const machine of this.#machines)
      try {
        machine.onDisk?.close();
      } catch (error) {
        errors.push(error);
      }
    if (this.mode === 'async') await this.#scope?.close().catch((error) => errors.push(error));
    const failure = errors.length > 0 && plainError(errorFrom(errors[0]));
    this.port.post({ isClosed: true, ...(failure && { failure }) } satisfies FromThread, []);
  }

  *#initialize(workerInit: WorkerInit): Steps<void> {
    const identity = identityOf(workerInit.identity);
    const parts = partsOf(this.parts, workerInit.exports);
    const scope = nodeScopeOf(parts);
    this.#scope = scope;
    const { scheduler } = this;
    const { container } = scope;
    const encrypt = (part: Uint8Array, index: number): Promise<Uint8Array> => {
      this.#portBatcher.add('plainParts', [part, index]);
      return new Promise((resolve) => this.#encrypting.push(resolve));
    };
    const relayed = { scheduler, encrypt, logger: this.#logger, wallClock: { now: () => Date.now() + this.#clockOffsetMs } };
    const groups = yield* wireWorker(scope, this.mode, identity, parts, workerInit, relayed);
    this.#machines = groups.flatMap(({ machine }) => machine ?? []);
    if (workerInit.isMonitored) this.#longCallNotifier = new LongCallNotifier(this.port);
    for (const { group, machine } of groups) if (machine && workerInit.groups.has(group.name)) this.#longCallNotifier?.instrument(machine);
    const tracer = new Tracer(identity.self, workerInit.tracing, () => scheduler.now());
    if (tracer.rules) tracer.events$.subscribe((event) => this.#portBatcher.add('relayed', { kind: 'trace', event: { ...event } }));
    const wallClock = get(container, WALL_CLOCK);
    const { budgetBytes, groupCount } = workerInit;
    this.#memory = new NodeMemory(budgetBytes === undefined ? get(container, MEMORY) : new MemoryBudget(budgetBytes), scheduler);
    const systemParts = {
      scheduler,
      journal: this.#journal,
      lostGroups: identity.lostGroups,
      addedGroups: identity.addedGroups,
      random: get(container, RANDOM),
      logger: get(container, LOGGER),
      wallClock: () => wallClock.now(),
      suspendedTime: { totalMs: () => this.#suspendedMs$.value, resumes$: this.#suspendedMs$.pipe(skip(1)) },
      tracer,
      memory: this.#memory.shareAmong(groupCount),
      isMemoryFull: () => this.#memory?.isShort(scheduler.now()) ?? false,
      meterOf: (group: string) => this.#metricsBuffer.meterFor(group),
      turned: (ms: number) => this.#onTurn(ms),
      beforeSlowHandler: () => this.#portBatcher.flush(),
      lastHeartbeat: (node: string) => this.#liveness.lastHeartbeat(node),
      watchNodes: () => this.#liveness.watch(),
      lostAt: (node: string) => this.#liveness.view.lostAt.get(node),
      slowSyncMs: (node: string) => this.#liveness.view.slowSyncMs.get(node) ?? 0,
      lag: () => Math.max(this.#liveness.view.lag, this.#actors?.system.delay ?? 0),
    };
    const actors = new ThreadActors(identity, groups, workerInit, systemParts, this.#portBatcher, (error) => this.#fail(error));
    actors.system.notices$.subscribe(({ from, notice }) =>
      this.#portBatcher.add('relayed', { kind: 'notice', from: plainAddress(from), notice }),
    );
    this.#actors = actors;
    this.#report();
    this.#portBatcher.next.isReady = true;
  }

  get #logger(): Logger {
    const relayAt =
      (level: keyof Logger): Logger['info'] =>
      (message, details) =>
        this.#portBatcher.add('relayed', { kind: 'log', level, message, details: plainDetails(details) });
    return { debug: relayAt('debug'), info: relayAt('info'), warn: relayAt('warn'), error: relayAt('error') };
  }

  #onTurn(ms: number): void {
    this.#metricsBuffer.meterFor(undefined).duration('turn', ms);
    if (this.#isReportScheduled) return;
    this.#isReportScheduled = true;
    this.scheduler.schedule(() => {
      this.#isReportScheduled = false;
      this.#try(() => this.#report());
    }, this.#reportDelayMs);
  }

  #report(): void {
    const { next } = this.#portBatcher;
    const startedAt = this.scheduler.now();
    const actors = this.#actors;
    // Append the changed status values instead of overwriting, because the unsent batch for the main thread may already hold an earlier
    // report.
    if (actors !== undefined)
      next.gauges = [...(next.gauges ?? []), ...this.#gaugeDiffer.changed(actors.actors, (actor) => actors.system.gauges(actor))];
    next.measured = [...(next.measured ?? []), ...this.#metricsBuffer.drain()];
    this.#reportDelayMs = Math.min(Math.max(REPORT_DELAY_MS, (this.scheduler.now() - startedAt) / MAX_REPORT_SHARE), MAX_REPORT_DELAY_MS);
    this.#reportLoad();
  }

  #reportLoad(): void {
    const { handledCount: handled = 0, queuedCount: queued = 0 } = this.#actors?.system ?? {};
    const isShort = this.#memory?.isShort(this.scheduler.now()) ?? false;
    this.#portBatcher.next.load = { handled, queued, isShort, memory: this.#memory?.budget?.thisThread ?? NO_USAGE };
  }

  #updateMemory(otherThreads: ThreadUsage): void {
    const budget = this.#memory?.budget;
    if (budget !== undefined) budget.otherThreads = otherThreads;
    this.#reportLoad();
  }

  #completeBatch(next: { -readonly [Field in keyof FromThread]?: FromThread[Field] }, transferList: ArrayBufferLike[]): void {
    const frames = this.#actors?.takeFrames();
    if (frames !== undefined) {
      next.frames = frames;
      transferList.push(frames.bytes.bytes.buffer);
    }
    if (this.#scope !== undefined) next.needsClose = true;
    next.heard = this.#unacknowledged;
    this.#unacknowledged = 0;
  }

  async #handleAdminRequest(
    { id, what, options, expiresAt = Number.POSITIVE_INFINITY }: AdminRequest,
    { adminContext }: ThreadActors,
  ): Promise<void> {
    if (this.scheduler.now() >= expiresAt) return;
    const ask$ = {
      transferLeadership: transferLeadership$,
      believeClocks: resyncLogTime$,
      skip: skipInThread$,
      repair: repairInThread$,
      leave: prepareStop$,
    }[what];
    const answer$: Observable<unknown> = ask$(adminContext, options);
    try {
      this.#portBatcher.add('answers', { id, value: await lastValueFrom(answer$, { defaultValue: undefined }) });
    } catch (error) {
      this.#portBatcher.add('answers', { id, error: plainError(errorFrom(error)) });
    }
    // Report the actors' status values to the main thread now, because the operator may read the node's status as soon as this call is
    // answered.
    this.#try(() => this.#report());
  }

  #try(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#fail(errorFrom(error));
    }
  }

  #fail(error: Error): void {
    this.#actors?.system.halt();
    this.#portBatcher.next.failure = plainError(error);
  }
}
