import { CountedBTree } from '../collections/counted-b-tree.js';
import { NameMap } from '../collections/name-map.js';
import { avalanche, Fingerprint } from '../fingerprint.js';
import type { Integer } from '../integers.js';
import { OVERHEAD_BYTES } from '../memory/logical-size.js';
import { chargeWrite } from '../work-counter.js';
import { FIRST_ID, idText, isBefore, type StreamId } from './ids.js';

/** An entry that was delivered to a consumer and is not acknowledged yet. */
export interface PendingEntry {
  readonly id: StreamId;
  readonly consumer: string;
  /** When the entry was last delivered, in ms on the replicated clock (log time). */
  readonly at: number;
  readonly deliveries: Integer;
}

export interface Consumer {
  /** When the consumer last made a request, in ms on the replicated clock (log time). */
  readonly seenAt: number;
  /** When an entry was last delivered to the consumer, in ms on the replicated clock (log time); undefined if none was. */
  readonly activeAt: number | undefined;
  /** Number of entries that the consumer has not acknowledged. */
  readonly pending: number;
}

const fingerprint = new Fingerprint();

/** A consumer group of a stream, with its consumers and its pending entries list. Each entry is delivered to one of the consumers. */
export class ConsumerGroup {
  #pending = new CountedBTree<PendingEntry>();
  /** The pending entries, ordered by consumer and then by id. */
  #byConsumer = new CountedBTree<PendingEntry>();
  #consumers = new NameMap<Consumer>();
  #a = 0;
  #b = 0;
  /** The estimated memory of the consumers and pending entries in bytes (`logical-size.ts`). */
  logicalBytes = 0;

  constructor(
    /** The id of the last entry delivered to the group. */
    public last: StreamId,
    /**
     * The group's read position as a count: how many entries were added to the stream up to the last one delivered. Undefined if unknown.
     */
    public read: Integer | undefined,
  ) {}

  get a(): number {
    return (this.#a + avalanche(fingerprint.start(`${idText(this.last)} ${this.read}`).a)) | 0;
  }

  get b(): number {
    return this.#b;
  }

  /** Number of pending entries. */
  get size(): number {
    return this.#pending.size;
  }

  /** Returns the consumers, sorted by name. */
  consumers(): readonly (readonly [name: string, consumer: Consumer])[] {
    return this.#consumers.sorted();
  }

  get consumerCount(): number {
    return this.#consumers.size;
  }

  consumer(name: string): Consumer | undefined {
    return this.#consumers.get(name);
  }

  /** Returns the pending entries from this id on, in id order. */
  pending(from: StreamId): Iterable<PendingEntry> {
    return this.#pending.items(this.#indexOf(from));
  }

  /** The pending entries of one consumer from this id on, in the order of ids. */
  pendingOf(consumer: string, from: StreamId): Iterable<PendingEntry> {
    const end = this.#byConsumer.countWhile((each) => each.consumer <= consumer);
    return this.#byConsumer.items(this.#indexByConsumer(consumer, from), end);
  }

  /** Returns the unacknowledged entry at index `rank`, counting in id order. */
  pendingAt(rank: number): PendingEntry | undefined {
    return this.#pending.at(rank);
  }

  find(id: StreamId): PendingEntry | undefined {
    const found = this.#pending.at(this.#indexOf(id));
    return found !== undefined && !isBefore(id, found.id) ? found : undefined;
  }

  /** Records a request by a consumer, and creates the consumer if it is new. */
  touchConsumer(name: string, now: number): void {
    this.setConsumer(name, { activeAt: undefined, pending: 0, ...this.#consumers.get(name), seenAt: now });
  }

  /** Makes an entry pending for `pending.consumer`, taking it from any previous consumer. */
  assignPending(pending: PendingEntry, now: number): void {
    this.removePending(pending.id);
    this.#pending.insert(this.#indexOf(pending.id), pending);
    this.#byConsumer.insert(this.#indexByConsumer(pending.consumer, pending.id), pending);
    this.#updatePendingDigest(pending, 1);
    const { seenAt = now, pending: count = 0 } = this.#consumers.get(pending.consumer) ?? {};
    this.setConsumer(pending.consumer, { seenAt, activeAt: now, pending: count + 1 });
  }

  /** Removes an entry from the pending list. Returns true if it was pending. */
  removePending(id: StreamId): boolean {
    const found = this.find(id);
    if (found === undefined) return false;
    this.#updatePendingDigest(this.#pending.remove(this.#indexOf(id)), -1);
    this.#byConsumer.remove(this.#indexByConsumer(found.consumer, id));
    const consumer = this.#consumers.get(found.consumer)!;
    this.setConsumer(found.consumer, { ...consumer, pending: consumer.pending - 1 });
    return true;
  }

  /** Deletes a consumer and its pending entries. */
  deleteConsumer(name: string): void {
    for (const { id } of [...this.pendingOf(name, FIRST_ID)]) this.removePending(id);
    this.setConsumer(name, undefined);
  }

  setConsumer(name: string, consumer: Consumer | undefined): void {
    const previous = this.#consumers.set(name, consumer);
    if (previous !== undefined) this.#updateConsumerDigest(name, previous, -1);
    if (consumer !== undefined) this.#updateConsumerDigest(name, consumer, 1);
  }

  /** Returns a copy-on-write copy. This group must not be modified afterwards. */
  mutableCopy(): ConsumerGroup {
    const consumerGroup = new ConsumerGroup(this.last, this.read);
    consumerGroup.#pending = new CountedBTree(this.#pending);
    consumerGroup.#byConsumer = new CountedBTree(this.#byConsumer);
    consumerGroup.#consumers = new NameMap(this.#consumers);
    consumerGroup.#a = this.#a;
    consumerGroup.#b = this.#b;
    consumerGroup.logicalBytes = this.logicalBytes;
    return consumerGroup;
  }

  #indexOf(id: StreamId): number {
    return this.#pending.countWhile((each) => isBefore(each.id, id));
  }

  #indexByConsumer(consumer: string, id: StreamId): number {
    return this.#byConsumer.countWhile((each) => each.consumer < consumer || (each.consumer === consumer && isBefore(each.id, id)));
  }

  #updatePendingDigest({ id, consumer, at, deliveries }: PendingEntry, sign: 1 | -1): void {
    this.logicalBytes += sign * (OVERHEAD_BYTES.streamItem + consumer.length);
    this.#updateDigestAndSize(`${idText(id)} ${at} ${deliveries} ${consumer}`, sign);
  }

  #updateConsumerDigest(name: string, { seenAt, activeAt }: Consumer, sign: 1 | -1): void {
    this.logicalBytes += sign * (OVERHEAD_BYTES.streamItem + name.length);
    this.#updateDigestAndSize(`${seenAt} ${activeAt} ${name}`, sign);
  }

  #updateDigestAndSize(text: string, sign: 1 | -1): void {
    chargeWrite(text.length);
    const { a, b } = fingerprint.start(text);
    this.#a = (this.#a + sign * avalanche(a)) | 0;
    this.#b = (this.#b + sign * avalanche(b)) | 0;
  }
}
