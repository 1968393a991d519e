import { type At, msgpack, type StateMachine } from '@synod/core';
import { ExpiryQueue } from './expiry-queue.js';
import { tokenFloorAfterRestore } from './fencing-tokens.js';
import { type FirstLockTable, snapshotCodecV1 as firstContents } from './first-lock-table.js';
import { type Acquire, checkCommand, type Held, type Next, type QueueCommand, type QueueResult } from './lock-commands.js';

/** A waiter's ticket in the queue of a lock. */
interface TicketV2 {
  readonly lock: string;
  readonly number: number;
  readonly holder: string;
  readonly until: number;
  readonly lasts: number;
  readonly run?: number;
}

interface HeldLock extends Omit<Held, 'waiting'> {
  readonly lock: string;
}

/** Time in ms for which a job's completed run is remembered. Older runs are not started. */
const RUN_RETENTION_MS = 7 * 86_400_000;
/** Max entries of each kind in a snapshot chunk. */
const MAX_CHUNK_ENTRIES = 500;

/**
 * Version 2 of the lock state machine: the holder and the FIFO wait queue of each lock. Existing logs replay under these rules, so they
 * must not change.
 *
 * Each waiter has a ticket (`TicketV2`), which expires like a lease unless the waiter renews it. When its turn comes, the ticket becomes the
 * grant and keeps its expiry time. A dead waiter therefore blocks others only until then, however many locks it waited for.
 *
 * A free lock has no queue. One counter numbers both grants and tickets.
 */
export class LockTableV2 implements StateMachine<QueueCommand, QueueResult, string, Held | null> {
  #held = new Map<string, HeldLock>();
  /** The wait queue of each lock: its tickets by number, in order. */
  #lines = new Map<string, Map<number, TicketV2>>();
  /** The due time of the newest completed run of each job, in order of completion. */
  #done = new Map<string, number>();
  #count = 0;
  readonly #expiryQueue = new ExpiryQueue();

  apply(command: QueueCommand, { time }: At): QueueResult {
    this.#forgetRuns(time);
    if (command.do === 'acquire') return this.#acquire(command, time);
    if (command.do === 'stay') return this.#stay(command.places, time);
    const held = this.#held.get(command.lock);
    if (command.do === 'leave') return this.#leave(command, held);
    if (held === undefined || held.token !== command.token) return { is: 'lost' };
    if (command.do === 'renew') {
      this.#hold({ ...held, until: time + command.lease });
      return { is: 'renewed' };
    }
    if (command.run !== undefined) {
      this.#done.delete(command.lock);
      this.#done.set(command.lock, command.run);
    }
    const next = this.#free(held, time);
    return next === undefined ? { is: 'released' } : { is: 'released', next };
  }

  query(lock: string): Held | null {
    const held = this.#held.get(lock);
    if (held === undefined) return null;
    const { holder, token, until, place } = held;
    return { holder, token, until, waiting: this.#lines.get(lock)?.size ?? 0, ...(place !== undefined && { place }) };
  }

  deadline(): number | undefined {
    return this.#expiryQueue.first?.until;
  }

  /** Processes expiries one by one, each as of its own time, so that the result does not depend on how many are due at once. */
  advance(time: number): void {
    for (let end = this.#expiryQueue.first; end !== undefined && end.until <= time; end = this.#expiryQueue.first) {
      const held = this.#held.get(end.lock);
      if (held?.token === end.number) this.#free(held, end.until);
      else this.#removePlace(end.lock, end.number);
    }
  }

  validate(command: QueueCommand): void {
    checkCommand(command);
  }

  /** Lets holders renew and release their locks while memory is low, as in version 1. */
  removes(command: QueueCommand): boolean {
    return command.do !== 'acquire';
  }

  snapshot(): Iterable<Uint8Array> {
    const count = this.#count;
    const held = [...this.#held.values()];
    const places = [...this.#lines.values()].flatMap((line) => [...line.values()]);
    const done = [...this.#done];
    return (function* () {
      for (let from = 0; from === 0 || from < Math.max(held.length, places.length, done.length); from += MAX_CHUNK_ENTRIES)
        yield snapshotCodecV2.encode([
          count,
          held.slice(from, from + MAX_CHUNK_ENTRIES),
          places.slice(from, from + MAX_CHUNK_ENTRIES),
          done.slice(from, from + MAX_CHUNK_ENTRIES),
        ]);
    })();
  }

  restore(pieces: Iterable<Uint8Array>): void {
    this.#held = new Map();
    this.#lines = new Map();
    this.#done = new Map();
    this.#expiryQueue.clear();
    for (const piece of pieces) {
      const [count, held, places, done] = snapshotCodecV2.decode(piece);
      this.#count = count;
      for (const each of held) this.#hold(each);
      for (const place of places) this.#setPlace(place);
      for (const [job, run] of done) this.#done.set(job, run);
    }
  }

  onClusterRestore(): void {
    this.#count = tokenFloorAfterRestore(this.#count);
  }

  /** Migrates from the state of version 1. */
  follow(table: FirstLockTable): void {
    for (const piece of table.snapshot()) {
      const [tokens, held, done] = firstContents.decode(piece);
      this.#count = tokens;
      for (const [lock, { holder, token, until }] of held) this.#hold({ lock, holder, token, until });
      this.#done = new Map(done.sort(([, a], [, b]) => a - b));
    }
  }

  #acquire(command: Acquire & { readonly place?: number }, time: number): QueueResult {
    const { lock, holder, lease, run, place: lasts } = command;
    if (run !== undefined && this.#isDone(lock, run, time)) return { is: 'done' };
    // Otherwise a clock that is a year ahead would suppress the job for a year.
    if (run !== undefined && run > time) return { is: 'early', left: run - time };
    const held = this.#held.get(lock);
    if (held === undefined) {
      const token = ++this.#count;
      this.#hold({ lock, holder, token, until: time + lease });
      return { is: 'granted', token };
    }
    if (lasts === undefined) return { is: 'taken', by: held.holder, left: held.until - time };
    const number = ++this.#count;
    this.#setPlace({ lock, number, holder, until: time + lasts, lasts, ...(run !== undefined && { run }) });
    return { is: 'waiting', place: number, by: held.holder };
  }

  #stay(places: Extract<QueueCommand, { do: 'stay' }>['places'], time: number): QueueResult {
    const granted: [number, number][] = [];
    const gone: number[] = [];
    for (const [lock, numbers] of places) {
      const held = this.#held.get(lock);
      for (const number of numbers) {
        const place = this.#lines.get(lock)?.get(number);
        if (place !== undefined) this.#setPlace({ ...place, until: time + place.lasts });
        else if (held?.place === number) granted.push([number, held.token]);
        else gone.push(number);
      }
    }
    return { is: 'staying', granted, gone };
  }

  #leave({ lock, place }: Extract<QueueCommand, { do: 'leave' }>, held: HeldLock | undefined): QueueResult {
    if (held?.place === place) return { is: 'holding', token: held.token };
    this.#removePlace(lock, place);
    return { is: 'left' };
  }

  #hold(held: HeldLock): void {
    this.#held.set(held.lock, held);
    this.#expiryQueue.set({ until: held.until, number: held.token, lock: held.lock });
  }

  /** Frees the lock, and grants it to the first waiter whose run is not done, if there is one. */
  #free({ lock, token }: HeldLock, time: number): Next | undefined {
    this.#held.delete(lock);
    this.#expiryQueue.delete(token);
    for (const { number, holder, until, run } of this.#lines.get(lock)?.values() ?? []) {
      this.#removePlace(lock, number);
      if (run !== undefined && this.#isDone(lock, run, time)) continue;
      const next = { holder, place: number, token: ++this.#count };
      this.#hold({ lock, until, ...next });
      return next;
    }
    return undefined;
  }

  #setPlace(place: TicketV2): void {
    let line = this.#lines.get(place.lock);
    if (line === undefined) this.#lines.set(place.lock, (line = new Map()));
    line.set(place.number, place);
    this.#expiryQueue.set({ until: place.until, number: place.number, lock: place.lock });
  }

  #removePlace(lock: string, number: number): void {
    const line = this.#lines.get(lock);
    if (!line?.delete(number)) return;
    this.#expiryQueue.delete(number);
    if (line.size === 0) this.#lines.delete(lock);
  }

  #isDone(job: string, run: number, time: number): boolean {
    return run <= Math.max(this.#done.get(job) ?? Number.NEGATIVE_INFINITY, time - RUN_RETENTION_MS);
  }

  /** Evicts records so old that `isDone` treats their runs as done anyway. */
  #forgetRuns(time: number): void {
    for (const [job, run] of this.#done) {
      if (run > time - RUN_RETENTION_MS) return;
      this.#done.delete(job);
    }
  }
}

/** Codec for a snapshot chunk of version 2. */
export const snapshotCodecV2 =
  msgpack<
    [count: number, held: readonly HeldLock[], places: readonly TicketV2[], done: readonly (readonly [job: string, run: number])[]]
  >();
