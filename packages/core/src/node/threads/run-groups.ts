import type { ContainerModule } from 'inversify';
import { lastValueFrom, type Observable, type SchedulerLike } from 'rxjs';
import type { Logger } from '../../actor/logger.js';
import { Tracer } from '../../actor/tracer.js';
import { errorFrom } from '../../errors.js';
import { groupsIn } from '../../wiring/group-like.js';
import { parentAmong } from '../../wiring/parent-container.js';
import type { Scope } from '../../wiring/scope.js';
import { type Mode, runAsync, runSync, type Steps } from '../../wiring/steps.js';
import { LOGGER, MEMORY, type Memory, RANDOM, WALL_CLOCK } from '../../wiring/tokens.js';
import { resyncLogTime$ } from '../admin/resync-log-time.js';
import { skipInThread$ } from '../admin/skip.js';
import { prepareStop$, transferLeadership$ } from '../admin/transfer-leadership.js';
import { get, nodeScopeOf } from '../startup/parts.js';
import { BulkWork } from './bulk-work.js';
import type { AdminRequest, FromThread, ToThread, WorkerInit } from './messages.js';
import { pack, unpack } from './packed.js';
import { isPart } from './placement.js';
import type { ModuleExports, ThreadPort } from './port.js';
import { PortBatcher } from './port-batcher.js';
import { envelopeOf, identityOf, plainAddress, plainDetails, plainError, plainMessage } from './serialize.js';
import { ThreadActors } from './thread-actors.js';
import { ThreadJournal } from './thread-journal.js';
import { wireWorker } from './worker-deployment.js';
import { WorkerLiveness } from './worker-liveness.js';
import { computeGauges, GaugeDiffer, MetricsBuffer } from './worker-metrics.js';

/** Min time in ms from the end of a turn until the worker reports gauges and metrics. */
const REPORT_DELAY_MS = 50;
const MAX_REPORT_DELAY_MS = 1000;
/** Max fraction of the worker's time spent on reporting. With many groups, the report delay grows to keep within it. */
const MAX_REPORT_SHARE = 0.05;

/** Selects the exports of a module that contain groups, and `parentContainer(…)`. */
export const groupsAmong = (exported: readonly unknown[]): readonly ContainerModule[] =>
  [...new Set(exported)].filter(isPart).filter((part) => parentAmong([part]) !== undefined || groupsIn(part).length > 0);

/** Either a list of parts, all of which are loaded, or a module's exports, from which the main thread selects. */
type WorkerParts = readonly ContainerModule[] | ModuleExports;

/**
 * The entry point of a worker thread: runs some of a node's groups in this thread. The main thread names the groups and sends their data.
 * `scheduler` must use the node's clock. The `async` mode supports async bindings and deactivation; virtual time needs `sync`.
 */
export const runGroups = (port: ThreadPort, scheduler: SchedulerLike, parts: WorkerParts, mode: Mode = 'sync'): void => {
  const thread = new WorkerRuntime(port, scheduler, parts, mode);
  port.messages$.subscribe((message) => thread.hear(message as ToThread));
};

const partsOf = (parts: WorkerParts, names?: readonly string[]): readonly ContainerModule[] => {
  if (!('get' in parts)) return parts;
  return names === undefined ? groupsAmong([...parts.values()]) : names.map((name) => parts.get(name)).filter(isPart);
};

class WorkerRuntime {
  readonly #portBatcher: PortBatcher<FromThread>;
  readonly #metricsBuffer = new MetricsBuffer();
  readonly #gaugeDiffer = new GaugeDiffer();
  readonly #frames: { readonly to: string; readonly frame: Uint8Array }[] = [];
  readonly #others: WorkerLiveness;
  readonly #journal: ThreadJournal;
  #memory: Memory | undefined;
  #actors: ThreadActors | undefined;
  #scope: Scope | undefined;
  #wiring: Promise<void> | undefined;
  #bulkWork: BulkWork | undefined;
  #clockOffsetMs = 0;
  #reportDelayMs = REPORT_DELAY_MS;
  #heard = 0;
  #willTell = false;

  constructor(
    private readonly port: ThreadPort,
    private readonly scheduler: SchedulerLike,
    private readonly parts: WorkerParts,
    private readonly mode: Mode,
  ) {
    this.#portBatcher = new PortBatcher(port, scheduler, 0, (next, owned) => this.#seal(next, owned));
    this.#others = new WorkerLiveness(this.#portBatcher, () => scheduler.now());
    this.#journal = new ThreadJournal(
      this.#portBatcher,
      scheduler,
      () => this.#others.freeBytes,
      (work) => (this.#bulkWork === undefined ? work() : this.#bulkWork.run(work)),
    );
    this.#try(() => {
      this.#portBatcher.next.groups = partsOf(parts).flatMap((part) => groupsIn(part).map(({ name }) => name));
    });
  }

  hear(message: ToThread): void {
    const { close, begin, run, frames, local = [], durable, saved = [], surroundings, questions = [], compute = [] } = message;
    if (close) return void this.#close();
    this.#heard++;
    this.#clockOffsetMs = message.clockOffset ?? 0;
    // Schedule a reply regardless of the outcome, because the main thread waits for the acknowledgment.
    void this.#portBatcher.next;
    this.#try(() => {
      if (surroundings !== undefined) this.#others.told(surroundings);
      if (begin !== undefined && this.mode === 'sync') runSync(this.#begin(begin));
      else if (begin !== undefined) this.#wiring = runAsync(this.#begin(begin)).catch((error) => this.#failed(errorFrom(error)));
      const actors = this.#actors;
      if (actors === undefined) return;
      if (run) actors.system.start();
      const refused = (): void => this.#metricsBuffer.of(undefined).count('messages.dropped');
      if (frames !== undefined) for (const frame of unpack(frames)) actors.read(frame, refused);
      for (const message of local) actors.system.take(envelopeOf(actors.addresses, message));
      if (durable !== undefined) this.#journal.durable(durable);
      for (const role of saved) this.#journal.saved(role);
      for (const question of questions) void this.#answer(question, actors);
      for (const actor of compute.map((plain) => actors.addresses.of(...plain)))
        this.#portBatcher.add('computed', computeGauges(actor, actors.system.gauges(actor)));
    });
  }

  async #close(): Promise<void> {
    // In `sync` mode nothing is awaited, because virtual time cannot wait for a promise.
    if (this.#wiring !== undefined) await this.#wiring;
    this.#actors?.system.halt();
    const failure = this.mode === 'async' && (await this.#scope?.close().catch((error) => plainError(errorFrom(error))));
    this.port.post({ isClosed: true, ...(failure && { failure }) } satisfies FromThread, []);
  }

  *#begin(workerInit: WorkerInit): Steps<void> {
    const identity = identityOf(workerInit.identity);
    const parts = partsOf(this.parts, workerInit.exports);
    const scope = nodeScopeOf(parts);
    this.#scope = scope;
    const { scheduler } = this;
    const { container } = scope;
    const relayed = { scheduler, logger: this.#logger, wallClock: { now: () => Date.now() + this.#clockOffsetMs } };
    const groups = yield* wireWorker(scope, this.mode, identity, parts, workerInit, relayed);
    if (workerInit.isMonitored) this.#bulkWork = new BulkWork(this.port);
    for (const { group, machine } of groups) if (machine && workerInit.groups.has(group.name)) this.#bulkWork?.instrument(machine);
    const tracer = new Tracer(identity.self, workerInit.tracing, () => scheduler.now());
    if (tracer.rules) tracer.events$.subscribe((event) => this.#portBatcher.add('told', { kind: 'trace', event: { ...event } }));
    const wallClock = get(container, WALL_CLOCK);
    this.#memory = get(container, MEMORY);
    const given = {
      scheduler,
      journal: this.#journal,
      random: get(container, RANDOM),
      logger: get(container, LOGGER),
      wallClock: () => wallClock.now(),
      tracer,
      meterOf: (group: string) => this.#metricsBuffer.of(group),
      turned: (ms: number) => this.#turned(ms),
      beforeSlowHandler: () => this.#portBatcher.flush(),
      pulseOf: (node: string) => this.#others.pulseOf(node),
      watchNodes: () => this.#others.watch(),
      lostAt: (node: string) => this.#others.lostAt(node),
      lag: () => Math.max(this.#others.lag, this.#actors?.system.delay ?? 0),
    };
    const out = {
      frame: (to: string, frame: Uint8Array) => {
        this.#frames.push({ to, frame });
        void this.#portBatcher.next;
      },
      soon: () => void this.#portBatcher.next,
      local: (envelope: Parameters<typeof plainMessage>[0]) => this.#portBatcher.add('local', plainMessage(envelope)),
    };
    const actors = new ThreadActors(identity, groups, workerInit, given, out, (error) => this.#failed(error));
    actors.system.notices$.subscribe(({ from, notice }) =>
      this.#portBatcher.add('told', { kind: 'notice', from: plainAddress(from), notice }),
    );
    this.#actors = actors;
    this.#tell();
    this.#portBatcher.next.isReady = true;
  }

  get #logger(): Logger {
    const say =
      (level: keyof Logger): Logger['info'] =>
      (message, details) =>
        this.#portBatcher.add('told', { kind: 'log', level, message, details: plainDetails(details) });
    return { debug: say('debug'), info: say('info'), warn: say('warn'), error: say('error') };
  }

  #turned(ms: number): void {
    this.#metricsBuffer.of(undefined).duration('turn', ms);
    if (this.#willTell) return;
    this.#willTell = true;
    this.scheduler.schedule(() => {
      this.#willTell = false;
      this.#try(() => this.#tell());
    }, this.#reportDelayMs);
  }

  #tell(): void {
    const { next } = this.#portBatcher;
    const begun = this.scheduler.now();
    const actors = this.#actors;
    // Append, because the pending batch may already hold an earlier report.
    if (actors !== undefined)
      next.gauges = [...(next.gauges ?? []), ...this.#gaugeDiffer.changed(actors.actors, (actor) => actors.system.gauges(actor))];
    next.measured = [...(next.measured ?? []), ...this.#metricsBuffer.taken()];
    this.#reportDelayMs = Math.min(Math.max(REPORT_DELAY_MS, (this.scheduler.now() - begun) / MAX_REPORT_SHARE), MAX_REPORT_DELAY_MS);
    const { handled = 0, queued = 0 } = actors?.system ?? {};
    next.load = { handled, queued, isShort: this.#memory?.isShort(this.scheduler.now()) ?? false };
  }

  #seal(next: { -readonly [Field in keyof FromThread]?: FromThread[Field] }, owned: ArrayBufferLike[]): void {
    this.#actors?.flush();
    const frames = this.#frames.splice(0);
    if (frames.length > 0) {
      const bytes = pack(frames.map(({ frame }) => frame));
      next.frames = { to: frames.map(({ to }) => to), bytes };
      owned.push(bytes.bytes.buffer);
    }
    if (this.#scope !== undefined) next.needsClose = true;
    next.heard = this.#heard;
    this.#heard = 0;
  }

  async #answer({ id, what, options, expiresAt = Number.POSITIVE_INFINITY }: AdminRequest, { leading }: ThreadActors): Promise<void> {
    if (this.scheduler.now() >= expiresAt) return;
    const ask$ = { handOver: transferLeadership$, believeClocks: resyncLogTime$, skip: skipInThread$, leave: prepareStop$ }[what];
    const answer$: Observable<unknown> = ask$(leading, options);
    try {
      this.#portBatcher.add('answers', { id, value: await lastValueFrom(answer$, { defaultValue: undefined }) });
    } catch (error) {
      this.#portBatcher.add('answers', { id, error: plainError(errorFrom(error)) });
    }
    // Update the gauges now, because the caller may read the status as soon as it has the answer.
    this.#try(() => this.#tell());
  }

  #try(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#failed(errorFrom(error));
    }
  }

  #failed(error: Error): void {
    this.#actors?.system.halt();
    this.#portBatcher.next.failure = plainError(error);
  }
}
