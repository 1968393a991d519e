import { silentLogger } from '@synod/core';
import { type Actor, type ActorContext, type Address, type Effects, type Envelope, type Message, react } from '@synod/core/consensus';
import { SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import { EMPTY, type Observable, Subject } from 'rxjs';
import { ActorSystem } from '../../../packages/core/src/actor/actor-system.js';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import type { Journal, JournalRecord } from '../../../packages/core/src/actor/durability-gate.js';
import { Tracer, type Tracing } from '../../../packages/core/src/actor/tracer.js';

export interface TextMessage extends Message {
  readonly kind: 'say';
  readonly text: string;
}

export const textMessage = (text: string): TextMessage => ({ kind: 'say', text });

/** Handles one text message in a test actor. */
export type Handler = (text: string, effects: Effects, context: ActorContext, from: Address) => void;

export const handling = (handle: Handler, start?: (effects: Effects, context: ActorContext) => void): Actor =>
  react<TextMessage>((context, effects) => ({
    start: () => start?.(effects, context),
    say: ({ text }, from) => handle(text, effects, context, from),
  })) as Actor;

/** A journal whose appends and checkpoints become durable on request, or at once. */
export class HeldJournal implements Journal {
  readonly appends: string[][] = [];
  readonly checkpoints: { role: string; covers: number; state: string }[] = [];
  readonly #held: Subject<never>[] = [];
  readonly #heldCheckpoints: Subject<never>[] = [];

  /** `mode`: whether appends and checkpoints complete within the call. */
  constructor(
    private readonly log: string[],
    public mode: 'held' | 'synchronous' = 'held',
  ) {}

  append(records: readonly JournalRecord[]): Observable<never> {
    const texts = records.map(({ role, bytes }) => `${role.split('/')[1]}:${text(bytes)}`);
    this.appends.push(texts);
    this.log.push(`append ${texts.join(' ')}`);
    return this.#outcome(this.#held);
  }

  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Observable<never> {
    this.checkpoints.push({ role, covers, state: [...state].map(text).join('') });
    this.log.push(`checkpoint ${role.split('/')[1]}`);
    return this.#outcome(this.#heldCheckpoints);
  }

  durable(): void {
    this.log.push('durable');
    this.#take(this.#held).complete();
  }

  checkpointDurable(): void {
    this.#take(this.#heldCheckpoints).complete();
  }

  breakDown(error: unknown): void {
    this.#take(this.#held).error(error);
  }

  #outcome(held: Subject<never>[]): Observable<never> {
    if (this.mode === 'synchronous') return EMPTY;
    const outcome = new Subject<never>();
    held.push(outcome);
    return outcome;
  }

  #take(held: Subject<never>[]): Subject<never> {
    const outcome = held.shift();
    if (outcome === undefined) throw new Error('the journal has no pending write');
    return outcome;
  }
}

export const bytes = (value: string): Uint8Array => new TextEncoder().encode(value);
export const text = (value: Uint8Array): string => new TextDecoder().decode(value);

/** One actor system in virtual time. `log` lists, in order, the handled messages, the outgoing frames and the journal writes. */
export class Bench {
  readonly scheduler = new VirtualScheduler();
  readonly addresses = new AddressBook(['here', 'there']);
  readonly log: string[] = [];
  readonly journal = new HeldJournal(this.log);
  readonly failures: Error[] = [];
  readonly dead: Envelope[] = [];
  readonly system: ActorSystem;
  readonly tracer: Tracer;
  /** The time in ms that handlers have taken. It is added to the clock of the system. */
  spent = 0;
  #outbox: Envelope[] = [];

  constructor(position = 0, tracing: Tracing = 'off') {
    this.tracer = new Tracer('here', tracing, () => this.scheduler.now());
    this.system = new ActorSystem(
      {
        node: 'here',
        generation: 'first',
        addresses: this.addresses,
        scheduler: {
          now: () => this.scheduler.now() + this.spent,
          schedule: (work, delay, state) => this.scheduler.schedule(work, delay ?? 0, state as never),
        },
        journal: this.journal,
        position,
        outbox: { push: (envelope) => this.#outbox.push(envelope), flush: () => this.#flush() },
        random: new SeededRandom(1),
        logger: silentLogger,
        wallClock: () => this.scheduler.now(),
        tracer: this.tracer,
      },
      (error) => this.failures.push(error),
    );
    this.system.deadLetters$.subscribe((envelope) => this.dead.push(envelope));
  }

  address(role: string, node = 'here'): Address {
    return this.addresses.of(node, 'group', role);
  }

  add(role: string, handle: Handler, start?: (effects: Effects, context: ActorContext) => void): Address {
    const logged: Handler = (body, ...rest) => {
      this.log.push(`${role} < ${body}`);
      handle(body, ...rest);
    };
    return this.addActor(role, handling(logged, start));
  }

  addActor(role: string, actor: Actor): Address {
    const address = this.address(role);
    this.system.add(address, actor);
    return address;
  }

  /** Delivers messages from outside, as a frame or a client would. */
  deliver(to: Address, ...texts: string[]): void {
    for (const one of texts) this.system.deliver({ from: this.address('outside', 'there'), to, message: textMessage(one) });
  }

  /** Runs all turns that are due, without advancing time. */
  run(): void {
    this.scheduler.runUntil(this.scheduler.now());
  }

  start(): this {
    this.system.start();
    this.run();
    return this;
  }

  #flush(): void {
    const frame = this.#outbox.map(({ message }) => (message as TextMessage).text);
    this.#outbox = [];
    this.log.push(`frame ${frame.join(' ')}`);
  }
}
