import { type Observable, type SchedulerLike, Subject } from 'rxjs';
import { errorFrom } from '../errors.js';
import type { Actor, Pulse, RecoveredRole, RoleGauges } from './actor.js';
import { ActorRun } from './actor-run.js';
import type { Address, AddressBook } from './address.js';
import { contextOf, type Memory } from './context.js';
import type { Effect, Notice } from './effect.js';
import type { Elsewhere } from './elsewhere.js';
import type { Envelope, Message } from './envelope.js';
import { Gate, type Journal, Persistence } from './gate.js';
import type { Logger } from './logger.js';
import type { Meter } from './meter.js';
import { NodeQueue } from './node-queue.js';
import { piecesOf } from './pieces.js';
import type { Random } from './random.js';
import { Timers } from './timers.js';
import type { Tracer } from './tracer.js';

/** Takes the messages for other nodes. */
export interface Outbox {
  push(envelope: Envelope): void;
  /** The turn ends: what was pushed leaves, one frame a peer. */
  flush(): void;
}

export interface SystemParts {
  readonly node: string;
  readonly generation: string;
  readonly addresses: AddressBook;
  readonly scheduler: SchedulerLike;
  readonly journal: Journal;
  /** The position of the next record in the journal. */
  readonly position: number;
  readonly outbox: Outbox;
  readonly random: Random;
  readonly logger: Logger;
  readonly wallClock: () => number;
  readonly tracer: Tracer;
  /** For the actors of a group. */
  readonly meterOf?: (group: string) => Meter;
  /** Told how many ms each turn took. */
  readonly turned?: (ms: number) => void;
  /** As `ActorContext.pulseOf`. */
  readonly pulseOf?: (node: string) => Pulse | undefined;
  /** As `ActorContext.watchNodes`. */
  readonly watchNodes?: () => void;
  /** As `ActorContext.lostAt`. */
  readonly lostAt?: (node: string) => number | undefined;
  /** As `ActorContext.lag`. */
  readonly lag?: () => number;
  /** Whether the outbox takes messages for `EVERY_NODE`. */
  readonly broadcasts?: boolean;
  /** Absent if all actors of the node are in this system. */
  readonly elsewhere?: Elsewhere | undefined;
}

/** The longest turn, in messages and ms. After it the event loop runs, so that a flood of messages does not hold up sockets and timers. */
const MAX_MESSAGES_A_TURN = 8192;
const LONGEST_TURN = 10;

interface Cell {
  readonly address: Address;
  readonly run: ActorRun;
  readonly persistence: Persistence;
  readonly aside: Persistence;
  readonly timers: Timers;
  readonly gauges: RoleGauges;
}

const NO_RECORDS: RecoveredRole = { records: [] };

/** Under which key the storage has what the role with this key set aside. Who looks for data of roles does not take it for any. */
const asideOf = (role: string): string => `${role}:aside`;

/** The records that the last `clearAside` retained, then the later ones. */
function* recordsOf({ checkpoint = [], records }: RecoveredRole): Generator<Uint8Array> {
  yield* checkpoint;
  yield* records;
}

/** What the storage has of the role with this key. */
export const recoveredOf = (roles: ReadonlyMap<string, RecoveredRole>, role: string): RecoveredRole | undefined => {
  const [recovered, aside] = [roles.get(role), roles.get(asideOf(role))];
  if (aside === undefined) return recovered;
  const { checkpoint, records } = recovered ?? NO_RECORDS;
  return { ...(checkpoint && { checkpoint }), records, aside: { [Symbol.iterator]: () => recordsOf(aside) } };
};

/**
 * The actors of a node, their one queue, and the turn that drains it. A turn hands on messages breadth first; then all that
 * goes to other nodes leaves, one frame a peer; then all that was persisted becomes one append. Nothing here knows what a
 * message means.
 */
export class ActorSystem {
  readonly #cells = new Map<Address, Cell>();
  readonly #callers = new Map<Address, (message: Message) => void>();
  readonly #queue = new NodeQueue();
  readonly #gate: Gate;
  readonly #deadLetters$ = new Subject<Envelope>();
  readonly #notices$ = new Subject<{ readonly from: Address; readonly notice: Notice }>();
  /** Whether messages and records are traced: asked before each. */
  readonly #tracing: boolean;
  #state: 'starting' | 'running' | 'halted' = 'starting';
  #handled = 0;
  #awake = false;
  #outgoing = false;

  readonly deadLetters$: Observable<Envelope> = this.#deadLetters$;
  readonly notices$: Observable<{ readonly from: Address; readonly notice: Notice }> = this.#notices$;

  /** `failed` is called once, synchronously, when an actor or the storage throws: by then no further message is handled. */
  constructor(
    private readonly parts: SystemParts,
    private readonly failed: (error: Error) => void,
  ) {
    const { tracer } = parts;
    this.#tracing = tracer.messages;
    this.#gate = new Gate(
      parts.journal,
      parts.position,
      (envelope, awaited) => this.#route(envelope, awaited),
      () => this.#wake(),
      (error) => this.#fail(error),
      this.#tracing ? (below, records) => tracer.durable(below, records) : undefined,
    );
  }

  /** Messages that actors took from their mailboxes, since the start. */
  get handled(): number {
    return this.#handled + (this.parts.elsewhere?.handled ?? 0);
  }

  /** Messages waiting for a turn. */
  get queued(): number {
    return this.#queue.length + (this.parts.elsewhere?.queued ?? 0);
  }

  /** How long a message waits for its turn at present, ms. */
  get delay(): number {
    return this.#queue.delay(this.parts.scheduler.now());
  }

  /** Records that are not durable yet. */
  get unsynced(): number {
    return this.#gate.pending;
  }

  /**
   * Adds an actor before `start`. It is subscribed to at once, in order, and may send and persist from then on. `urgent`: its messages do not
   * wait for others when many do; one actor may have that.
   */
  add(address: Address, actor: Actor, recovered: RecoveredRole = NO_RECORDS, urgent?: 'urgent'): void {
    if (this.#state === 'halted') return;
    if (urgent) this.#queue.first = address;
    const { parts } = this;
    const run = new ActorRun(address, parts.scheduler, parts.logger, (error) => this.#fail(error));
    const memory: Memory = { recovered };
    const context = contextOf(parts, address, memory, run.scheduler);
    const cell: Cell = {
      address,
      run,
      persistence: new Persistence(`${address.group}/${address.role}`),
      aside: new Persistence(asideOf(`${address.group}/${address.role}`)),
      // Even if the queue is full: the message of a timer that is lost never comes again.
      timers: new Timers(parts.scheduler, (message) => this.#enqueue({ from: address, to: address, message })),
      gauges: context.gauges,
    };
    this.#cells.set(address, cell);
    run.start(actor, context, (effect) => {
      this.#perform(cell, effect);
      // An effect that a decorator has delayed may come when no turn runs.
      this.#wake();
    });
    // Roles keep their context; the log that they were made from must not stay with it.
    memory.recovered = undefined;
  }

  /** Adds a caller that is not an actor, before `start`. `take` is given what actors send to this address. */
  addCaller(address: Address, take: (message: Message) => void): void {
    this.#callers.set(address, take);
  }

  /** From now on turns run; what actors sent while they started goes out with the first. */
  start(): void {
    if (this.#state !== 'starting') return;
    this.#state = 'running';
    this.#wake();
  }

  /** Queues a message from outside: a frame, a client. False if the queue is full, or that of the disk, or the node does not run. */
  deliver(envelope: Envelope): boolean {
    if (this.#state === 'halted' || this.#queue.isFull || (this.#gate.isFull && this.#addsToDisk(envelope))) return false;
    if (this.parts.elsewhere?.isFull(envelope.to)) return false;
    this.#enqueue(envelope);
    return true;
  }

  /** Queues what an actor or caller of this node says in another thread. None of that may be lost. */
  take(envelope: Envelope): void {
    if (this.#state !== 'halted') this.#enqueue(envelope);
  }

  /** Whether this node has the actor. */
  has(address: Address): boolean {
    return this.#cells.has(address) || (this.parts.elsewhere?.has(address) ?? false);
  }

  /** The fields that an actor shows of itself. */
  gauges(address: Address): Readonly<RoleGauges> {
    return this.#cells.get(address)?.gauges ?? this.parts.elsewhere?.gauges(address) ?? {};
  }

  /** What an actor of another thread tells the operator. */
  notice(from: Address, notice: Notice): void {
    this.#notices$.next({ from, notice });
  }

  /** Stops handling messages immediately, and unsubscribes from every actor. */
  halt(): void {
    this.#state = 'halted';
    this.#queue.clear();
    for (const { timers, run } of this.#cells.values()) {
      timers.stopAll();
      run.stop();
    }
  }

  #fail(error: unknown): void {
    if (this.#state === 'halted') return;
    this.halt();
    this.failed(errorFrom(error));
  }

  /** An actor that waits for the disk could not even answer another node, whose messages may be lost. Those of this node may not. */
  #addsToDisk({ from, to }: Envelope): boolean {
    const cell = this.#cells.get(to);
    return cell !== undefined && from.node !== this.parts.node && this.#gate.holds(cell.persistence);
  }

  #enqueue(envelope: Envelope): void {
    this.#queue.push(envelope);
    this.#wake();
  }

  /** `delay`: 0 for a microtask; above, the event loop has its turn first. */
  #wake(delay = 0): void {
    if (this.#awake || this.#state !== 'running') return;
    this.#awake = true;
    this.parts.scheduler.schedule(() => {
      try {
        this.#turn();
      } catch (error) {
        this.#fail(error);
      }
    }, delay);
  }

  #turn(): void {
    // What became durable since the last turn leaves before anything else is looked at.
    this.#flushOutgoing();
    const { scheduler } = this.parts;
    const begun = scheduler.now();
    let budget = MAX_MESSAGES_A_TURN;
    this.#queue.follow(begun);
    const mayGoOn = (): boolean => budget > 0 && scheduler.now() < begun + LONGEST_TURN;
    do {
      for (; mayGoOn(); budget--) {
        const envelope = this.#queue.shift();
        if (envelope === undefined) break;
        this.#handOver(envelope);
      }
      if (this.#state === 'halted') return;
      this.#flushOutgoing();
      // An append may complete here and now: then what it released is handled by this turn too.
      this.#gate.flush();
    } while (mayGoOn() && (this.#queue.length > 0 || this.#outgoing));
    this.#awake = false;
    this.#queue.measure(scheduler.now());
    this.parts.turned?.(scheduler.now() - begun);
    if (this.#queue.length > 0 || this.#outgoing) this.#wake(1);
  }

  #handOver(envelope: Envelope): void {
    const cell = this.#cells.get(envelope.to);
    const take = cell === undefined ? this.#callers.get(envelope.to) : undefined;
    if (cell === undefined && take === undefined) {
      const { elsewhere } = this.parts;
      return elsewhere?.has(envelope.to) ? elsewhere.send(envelope) : this.#deadLetters$.next(envelope);
    }
    if (this.#tracing) this.parts.tracer.deliver(envelope);
    if (cell === undefined) return take?.(envelope.message);
    this.#handled++;
    cell.run.deliver(envelope);
  }

  #flushOutgoing(): void {
    if (!this.#outgoing) return;
    this.#outgoing = false;
    this.parts.outbox.flush();
  }

  #perform(cell: Cell, effect: Effect): void {
    if (this.#state === 'halted') return;
    switch (effect.effect) {
      case 'send':
        this.#send(cell, effect.to, effect.message);
        break;
      case 'persist':
        this.#gate.persist(cell.persistence, piecesOf(effect) ?? effect.record);
        if (this.#tracing) this.parts.tracer.persist(cell.address, cell.persistence.end - 1, effect.record);
        if (effect.then !== undefined) this.#gate.send(cell.persistence, { from: cell.address, to: cell.address, message: effect.then });
        break;
      case 'checkpoint':
        this.#gate.checkpoint(cell.persistence, cell.address, effect.state, effect.then, effect.after);
        break;
      case 'setAside':
        this.#gate.persist(cell.aside, effect.record);
        this.#gate.send(cell.aside, { from: cell.address, to: cell.address, message: effect.then });
        break;
      case 'setAsideLazily':
        this.#gate.persistLazily(cell.aside, effect.record);
        break;
      case 'clearAside':
        this.#gate.clear(cell.aside, cell.address, effect.retain);
        break;
      case 'startTimer':
        cell.timers.start(effect.name, effect.delay, effect.message);
        break;
      case 'stopTimer':
        cell.timers.stop(effect.name);
        break;
      case 'notify':
        this.#notices$.next({ from: cell.address, notice: effect.notice });
        break;
      case 'trace':
        this.parts.tracer.rule(cell.address, effect.event);
        break;
    }
  }

  #send(cell: Cell, to: Address, message: Message): void {
    const envelope = { from: cell.address, to, message };
    if (to === cell.address) this.#queue.push(envelope);
    else this.#gate.send(cell.persistence, envelope);
  }

  /** The envelope may leave. It joins the queue's tail, never recursion: a re-entrant `next` would reorder. */
  #route(envelope: Envelope, awaited?: number): void {
    if (this.#state === 'halted') return;
    if (this.#tracing && envelope.to !== envelope.from) this.parts.tracer.send(envelope, awaited);
    if (envelope.to.node === this.parts.node) {
      this.#queue.push(envelope);
    } else {
      this.parts.outbox.push(envelope);
      this.#outgoing = true;
    }
  }
}
