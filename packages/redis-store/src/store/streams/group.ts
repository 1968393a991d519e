import { NameMap } from '../collections/name-map.js';
import { Sequence } from '../collections/sequence.js';
import { Fingerprint, mixed } from '../fingerprint.js';
import type { Integer } from '../integers.js';
import { chargeWrite } from '../work.js';
import { FIRST_ID, idText, isBefore, type StreamId } from './ids.js';

/** An entry that a consumer was given and has not acknowledged. */
export interface Pending {
  readonly id: StreamId;
  readonly consumer: string;
  /** Log time (ms) at which it was given last. */
  readonly at: number;
  /** How often it was given. */
  readonly deliveries: Integer;
}

export interface Consumer {
  /** Log time (ms) at which it asked last. */
  readonly seenAt: number;
  /** Log time (ms) at which it got something last; undefined if it never did. */
  readonly activeAt: number | undefined;
  /** How many entries it has not acknowledged. */
  readonly pending: number;
}

const fingerprint = new Fingerprint();

/** Those who share the entries of a stream: each entry is given to one of them. */
export class Group {
  #pending = new Sequence<Pending>();
  /** The same entries, ordered by consumer and then by id. */
  #byConsumer = new Sequence<Pending>();
  #consumers = new NameMap<Consumer>();
  #a = 0;
  #b = 0;

  constructor(
    /** Entries up to this one were given to somebody. */
    public last: StreamId,
    /** How many entries the stream had had up to `last`; undefined if nobody knows. */
    public read: Integer | undefined,
  ) {}

  get a(): number {
    return (this.#a + mixed(fingerprint.start(`${idText(this.last)} ${this.read}`).a)) | 0;
  }

  get b(): number {
    return this.#b;
  }

  /** Entries that nobody has acknowledged. */
  get size(): number {
    return this.#pending.size;
  }

  /** By their names. */
  consumers(): readonly (readonly [name: string, consumer: Consumer])[] {
    return this.#consumers.sorted();
  }

  get consumerCount(): number {
    return this.#consumers.size;
  }

  consumer(name: string): Consumer | undefined {
    return this.#consumers.get(name);
  }

  /** Those from this id on, in the order of ids. */
  pending(from: StreamId): Iterable<Pending> {
    return this.#pending.items(this.#placeOf(from));
  }

  /** The pending entries of one consumer from this id on, in the order of ids. */
  pendingOf(consumer: string, from: StreamId): Iterable<Pending> {
    const end = this.#byConsumer.countWhile((each) => each.consumer <= consumer);
    return this.#byConsumer.items(this.#placeByConsumer(consumer, from), end);
  }

  /** The pending entry with this rank in the order of ids. */
  at(rank: number): Pending | undefined {
    return this.#pending.at(rank);
  }

  find(id: StreamId): Pending | undefined {
    const found = this.#pending.at(this.#placeOf(id));
    return found !== undefined && !isBefore(id, found.id) ? found : undefined;
  }

  /** The consumer asks for something now; it is new if it never did. */
  see(name: string, now: number): void {
    this.setConsumer(name, { activeAt: undefined, pending: 0, ...this.#consumers.get(name), seenAt: now });
  }

  /** Whoever has the entry, it is given to this one now. */
  give(pending: Pending, now: number): void {
    this.settle(pending.id);
    this.#pending.insert(this.#placeOf(pending.id), pending);
    this.#byConsumer.insert(this.#placeByConsumer(pending.consumer, pending.id), pending);
    this.#countPending(pending, 1);
    const { seenAt = now, pending: count = 0 } = this.#consumers.get(pending.consumer) ?? {};
    this.setConsumer(pending.consumer, { seenAt, activeAt: now, pending: count + 1 });
  }

  /** Whether somebody had it. */
  settle(id: StreamId): boolean {
    const found = this.find(id);
    if (found === undefined) return false;
    this.#countPending(this.#pending.remove(this.#placeOf(id)), -1);
    this.#byConsumer.remove(this.#placeByConsumer(found.consumer, id));
    const consumer = this.#consumers.get(found.consumer)!;
    this.setConsumer(found.consumer, { ...consumer, pending: consumer.pending - 1 });
    return true;
  }

  /** Nobody has any more what the consumer had. */
  dismiss(name: string): void {
    for (const { id } of [...this.pendingOf(name, FIRST_ID)]) this.settle(id);
    this.setConsumer(name, undefined);
  }

  setConsumer(name: string, consumer: Consumer | undefined): void {
    const previous = this.#consumers.set(name, consumer);
    if (previous !== undefined) this.#countConsumer(name, previous, -1);
    if (consumer !== undefined) this.#countConsumer(name, consumer, 1);
  }

  /** Another one that holds the same. This one must not be changed any more. */
  successor(): Group {
    const group = new Group(this.last, this.read);
    group.#pending = new Sequence(this.#pending);
    group.#byConsumer = new Sequence(this.#byConsumer);
    group.#consumers = new NameMap(this.#consumers);
    group.#a = this.#a;
    group.#b = this.#b;
    return group;
  }

  #placeOf(id: StreamId): number {
    return this.#pending.countWhile((each) => isBefore(each.id, id));
  }

  #placeByConsumer(consumer: string, id: StreamId): number {
    return this.#byConsumer.countWhile((each) => each.consumer < consumer || (each.consumer === consumer && isBefore(each.id, id)));
  }

  #countPending({ id, consumer, at, deliveries }: Pending, sign: 1 | -1): void {
    this.#count(`${idText(id)} ${at} ${deliveries} ${consumer}`, sign);
  }

  #countConsumer(name: string, { seenAt, activeAt }: Consumer, sign: 1 | -1): void {
    this.#count(`${seenAt} ${activeAt} ${name}`, sign);
  }

  #count(text: string, sign: 1 | -1): void {
    chargeWrite(text.length);
    const { a, b } = fingerprint.start(text);
    this.#a = (this.#a + sign * mixed(a)) | 0;
    this.#b = (this.#b + sign * mixed(b)) | 0;
  }
}
