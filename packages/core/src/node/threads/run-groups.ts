import { Container, ContainerModule } from 'inversify';
import { lastValueFrom, NEVER, type Observable, type SchedulerLike } from 'rxjs';
import type { Logger } from '../../actor/logger.js';
import { Tracer } from '../../actor/tracer.js';
import { errorFrom } from '../../errors.js';
import type { Storage } from '../../storage/storage.js';
import type { Transport } from '../../transport/transport.js';
import { GROUP } from '../../wiring/group.js';
import { loadParts } from '../../wiring/load-parts.js';
import { LOGGER, MEMORY, type Memory, RANDOM, SCHEDULER, STORAGE, TRANSPORT, WALL_CLOCK } from '../../wiring/tokens.js';
import { believeClocks$ } from '../believe-clocks.js';
import { handOver$, leave$ } from '../hand-over.js';
import { containerOf, get, groupsOf } from '../parts.js';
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

/** Those of the values that a module exports which are groups, or offer more than one, as `replicated` returns it. */
export const groupsAmong = (exported: readonly unknown[]): readonly ContainerModule[] =>
  [...new Set(exported)].filter((found): found is ContainerModule => {
    if (typeof (found as Partial<ContainerModule> | null | undefined)?.load !== 'function' || found instanceof Container) return false;
    const container = new Container();
    container.load(found as ContainerModule);
    return container.isBound(GROUP);
  });

/**
 * Runs groups of a node in this thread. `parts`: the groups, as `startNode` was given them; which of them are meant, and their data, come from the other
 * side. `scheduler`: on the clock of the node.
 */
export const runGroups = (port: ThreadPort, scheduler: SchedulerLike, parts: readonly ContainerModule[]): void => {
  const thread = new GroupThread(port, scheduler, parts);
  port.messages$.subscribe((message) => {
    if (!(message as ToThread).halt) return thread.hear(message as ToThread);
    thread.halt();
    port.post({ halted: true } satisfies FromThread, []);
  });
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
  #heard = 0;
  #willTell = false;

  constructor(
    port: ThreadPort,
    private readonly scheduler: SchedulerLike,
    private readonly parts: readonly ContainerModule[],
  ) {
    this.#parcel = new Parcel(port, scheduler, 0, (next, owned) => this.#seal(next, owned));
    this.#others = new OtherNodes(this.#parcel, () => scheduler.now());
    this.#journal = new ThreadJournal(this.#parcel, scheduler, () => this.#others.freeBytes);
    this.#try(() => {
      const container = new Container();
      loadParts(container, 'the threads', parts);
      this.#parcel.next.groups = container.isBound(GROUP) ? container.getAll(GROUP).map(({ name }) => name) : [];
    });
  }

  hear({ begin, run, frames, local = [], durable, saved = [], surroundings, questions = [] }: ToThread): void {
    this.#heard++;
    // Whatever comes of it, the other side must know.
    void this.#parcel.next;
    this.#try(() => {
      if (surroundings !== undefined) this.#others.told(surroundings);
      if (begin !== undefined) this.#begin(begin);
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

  halt(): void {
    this.#actors?.system.halt();
  }

  #begin(beginning: Beginning): void {
    const identity = identityOf(beginning.identity);
    const container = this.#containerOf(beginning);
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
    const actors = new ThreadActors(identity, groupsOf(container, identity), beginning, given, out, (error) => this.#failed(error));
    actors.system.notices$.subscribe(({ from, notice }) => this.#parcel.add('told', { kind: 'notice', from: plainAddress(from), notice }));
    this.#actors = actors;
    this.#tell();
    this.#parcel.next.isReady = true;
  }

  /** What the groups may ask for besides their own parts. */
  #containerOf({ identity, capabilities, stateDirectory }: Beginning): Container {
    const transport: Partial<Transport> = { capabilities, inbound$: NEVER, status$: NEVER };
    const storage: Partial<Storage> = { stateDirectory };
    const outer = new ContainerModule(({ bind, isBound }) => {
      bind(TRANSPORT).toConstantValue(transport as Transport);
      bind(STORAGE).toConstantValue(storage as Storage);
      bind(SCHEDULER).toConstantValue(this.scheduler);
      if (!isBound(LOGGER)) bind(LOGGER).toConstantValue(this.#logger);
    });
    return containerOf(identityOf(identity), [...this.parts, outer]).container;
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
    next.heard = this.#heard;
    this.#heard = 0;
  }

  async #answer({ id, what, options }: Question, { leading }: ThreadActors): Promise<void> {
    const answer$: Observable<unknown> = { handOver: handOver$, believeClocks: believeClocks$, leave: leave$ }[what](leading, options);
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
    this.halt();
    this.#parcel.next.failure = plainError(error);
  }
}
