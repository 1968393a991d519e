import { Container, ContainerModule } from 'inversify';
import { lastValueFrom, NEVER, type Observable, type SchedulerLike } from 'rxjs';
import type { Logger } from '../../actor/logger.js';
import { Tracer } from '../../actor/tracer.js';
import { errorFrom } from '../../errors.js';
import type { Storage } from '../../storage/storage.js';
import type { Transport } from '../../transport/transport.js';
import { GROUP } from '../../wiring/group.js';
import { groupsIn } from '../../wiring/group-like.js';
import { loadParts } from '../../wiring/load-parts.js';
import { parentAmong } from '../../wiring/parent-container.js';
import { Scope } from '../../wiring/scope.js';
import { type Mode, runAsync, runSync, type Steps } from '../../wiring/steps.js';
import { LOGGER, MEMORY, type Memory, RANDOM, SCHEDULER, STORAGE, TRANSPORT, WALL_CLOCK } from '../../wiring/tokens.js';
import { believeClocks$ } from '../believe-clocks.js';
import { claimReplicas } from '../final-groups.js';
import { handOver$, leave$ } from '../hand-over.js';
import { deploymentOf, get, groupsOf, nodeScopeOf, rolesApart } from '../parts.js';
import { preload } from '../resolve.js';
import { skipInThread$ } from '../skip.js';
import type { Beginning, FromThread, Question, ToThread } from './messages.js';
import { OtherNodes } from './other-nodes.js';
import { pack, unpack } from './packed.js';
import { Parcel } from './parcel.js';
import { envelopeOf, identityOf, plainAddress, plainError, plainMessage } from './plain.js';
import type { ThreadPort } from './port.js';
import { Measuring, Showing } from './telling.js';
import { ThreadActors } from './thread-actors.js';
import { ThreadJournal } from './thread-journal.js';

/** ms from the end of a turn until its thread tells what its actors show and have measured. */
const TELLS_AFTER = 50;

/** The exports of a module that its threads need: parts that contain groups, and `parentContainer(…)`. */
export const groupsAmong = (exported: readonly unknown[]): readonly ContainerModule[] =>
  [...new Set(exported)].filter((found): found is ContainerModule => {
    if (typeof (found as Partial<ContainerModule> | null | undefined)?.load !== 'function' || found instanceof Container) return false;
    return parentAmong([found]) !== undefined || groupsIn(found as ContainerModule).length > 0;
  });

/**
 * Runs groups of a node in this thread. `parts`: the groups, as `startNode` was given them; which of them are meant, and their data, come from the other
 * side. `scheduler`: on the clock of the node. `mode`: `async` supports async bindings and deactivation; virtual time needs `sync`.
 */
export const runGroups = (port: ThreadPort, scheduler: SchedulerLike, parts: readonly ContainerModule[], mode: Mode = 'sync'): void => {
  const thread = new GroupThread(port, scheduler, parts, mode);
  port.messages$.subscribe((message) => thread.hear(message as ToThread));
};

class GroupThread {
  readonly #parcel: Parcel<FromThread>;
  readonly #measuring = new Measuring();
  readonly #showing = new Showing();
  readonly #frames: { readonly to: string; readonly frame: Uint8Array }[] = [];
  readonly #others: OtherNodes;
  readonly #journal: ThreadJournal;
  #memory: Memory | undefined;
  #actors: ThreadActors | undefined;
  #scope: Scope | undefined;
  #wiring: Promise<void> | undefined;
  #heard = 0;
  #willTell = false;

  constructor(
    private readonly port: ThreadPort,
    private readonly scheduler: SchedulerLike,
    private readonly parts: readonly ContainerModule[],
    private readonly mode: Mode,
  ) {
    this.#parcel = new Parcel(port, scheduler, 0, (next, owned) => this.#seal(next, owned));
    this.#others = new OtherNodes(this.#parcel, () => scheduler.now());
    this.#journal = new ThreadJournal(this.#parcel, scheduler, () => this.#others.freeBytes);
    this.#try(() => {
      const scope = new Scope();
      const { container } = scope;
      runSync(loadParts(scope, 'the threads', parts));
      this.#parcel.next.groups = container.isBound(GROUP) ? container.getAll(GROUP).map(({ name }) => name) : [];
    });
  }

  hear({ close, begin, run, frames, local = [], durable, saved = [], surroundings, questions = [] }: ToThread): void {
    if (close) return void this.#close();
    this.#heard++;
    // Whatever comes of it, the other side must know.
    void this.#parcel.next;
    this.#try(() => {
      if (surroundings !== undefined) this.#others.told(surroundings);
      if (begin !== undefined && this.mode === 'sync') runSync(this.#begin(begin));
      else if (begin !== undefined) this.#wiring = runAsync(this.#begin(begin)).catch((error) => this.#failed(errorFrom(error)));
      const actors = this.#actors;
      if (actors === undefined) return;
      if (run) actors.system.start();
      const refused = (): void => this.#measuring.of(undefined).count('messages.dropped');
      if (frames !== undefined) for (const frame of unpack(frames)) actors.read(frame, refused);
      for (const message of local) actors.system.take(envelopeOf(actors.addresses, message));
      if (durable !== undefined) this.#journal.durable(durable);
      for (const role of saved) this.#journal.saved(role);
      for (const question of questions) void this.#answer(question, actors);
    });
  }

  async #close(): Promise<void> {
    // In `sync` mode nothing is awaited, because virtual time cannot wait for a promise.
    if (this.#wiring !== undefined) await this.#wiring;
    this.#actors?.system.halt();
    const failure = this.mode === 'async' && (await this.#scope?.close().catch((error) => plainError(errorFrom(error))));
    this.port.post({ isClosed: true, ...(failure && { failure }) } satisfies FromThread, []);
  }

  *#begin(beginning: Beginning): Steps<void> {
    const identity = identityOf(beginning.identity);
    const scope = nodeScopeOf(this.parts);
    this.#scope = scope;
    const { container } = yield* deploymentOf(scope, this.mode, identity, [...this.parts, this.#surroundings(beginning)]);
    const groups = yield* groupsOf(scope, identity);
    const own = groups.filter(({ group }) => beginning.groups.includes(group.name));
    claimReplicas(scope, identity, own);
    for (const { container, protocol } of own)
      yield* preload(
        container,
        rolesApart(identity, protocol).map(({ actor }) => actor),
      );
    const { scheduler } = this;
    const tracer = new Tracer(identity.self, beginning.tracing, () => scheduler.now());
    if (tracer.rules) tracer.events$.subscribe((event) => this.#parcel.add('told', { kind: 'trace', event: { ...event } }));
    const wallClock = get(container, WALL_CLOCK);
    this.#memory = get(container, MEMORY);
    const given = {
      scheduler,
      journal: this.#journal,
      random: get(container, RANDOM),
      logger: get(container, LOGGER),
      wallClock: () => wallClock.now(),
      tracer,
      meterOf: (group: string) => this.#measuring.of(group),
      turned: (ms: number) => this.#turned(ms),
      pulseOf: (node: string) => this.#others.pulseOf(node),
      watchNodes: () => this.#others.watch(),
      lostAt: (node: string) => this.#others.lostAt(node),
      lag: () => Math.max(this.#others.lag, this.#actors?.system.delay ?? 0),
    };
    const out = {
      frame: (to: string, frame: Uint8Array) => {
        this.#frames.push({ to, frame });
        void this.#parcel.next;
      },
      soon: () => void this.#parcel.next,
      local: (envelope: Parameters<typeof plainMessage>[0]) => this.#parcel.add('local', plainMessage(envelope)),
    };
    const actors = new ThreadActors(identity, groups, beginning, given, out, (error) => this.#failed(error));
    actors.system.notices$.subscribe(({ from, notice }) => this.#parcel.add('told', { kind: 'notice', from: plainAddress(from), notice }));
    this.#actors = actors;
    this.#tell();
    this.#parcel.next.isReady = true;
  }

  /** What the groups may ask for besides their own parts. */
  #surroundings({ capabilities, stateDirectory }: Beginning): ContainerModule {
    const transport: Partial<Transport> = { capabilities, inbound$: NEVER, status$: NEVER };
    // The main thread has already refused a durable storage without a directory, if a state machine needs one.
    const storage: Partial<Storage> = { stateDirectory, capabilities: { durable: stateDirectory !== undefined } };
    return new ContainerModule(({ bind, isBound }) => {
      bind(TRANSPORT).toConstantValue(transport as Transport);
      bind(STORAGE).toConstantValue(storage as Storage);
      bind(SCHEDULER).toConstantValue(this.scheduler);
      if (!isBound(LOGGER)) bind(LOGGER).toConstantValue(this.#logger);
    });
  }

  get #logger(): Logger {
    const say =
      (level: keyof Logger): Logger['info'] =>
      (message, details) =>
        this.#parcel.add('told', { kind: 'log', level, message, details });
    return { debug: say('debug'), info: say('info'), warn: say('warn'), error: say('error') };
  }

  #turned(ms: number): void {
    this.#measuring.of(undefined).duration('turn', ms);
    if (this.#willTell) return;
    this.#willTell = true;
    this.scheduler.schedule(() => {
      this.#willTell = false;
      this.#try(() => this.#tell());
    }, TELLS_AFTER);
  }

  #tell(): void {
    const { next } = this.#parcel;
    const actors = this.#actors;
    if (actors !== undefined) next.gauges = this.#showing.changed(actors.actors, (actor) => actors.system.gauges(actor));
    next.measured = this.#measuring.taken();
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

  async #answer({ id, what, options }: Question, { leading }: ThreadActors): Promise<void> {
    const answer$: Observable<unknown> = { handOver: handOver$, believeClocks: believeClocks$, skip: skipInThread$, leave: leave$ }[what](
      leading,
      options,
    );
    try {
      this.#parcel.add('answers', { id, value: await lastValueFrom(answer$, { defaultValue: undefined }) });
    } catch (error) {
      this.#parcel.add('answers', { id, error: plainError(errorFrom(error)) });
    }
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
    this.#parcel.next.failure = plainError(error);
  }
}
