import { type LogPosition, msgpack, type StateMachine } from '@synod/core';
import { ExpiryQueue } from '../expiry-queue.js';
import { tokenFloorAfterRestore } from '../fencing-tokens.js';
import { type Acquire, checkCommand, type Held, type Next, type QueueCommand, type QueueResult } from '../lock-commands.js';
import { LockMachine } from '../lock-machine.js';
import { type LockTableV1, snapshotCodecV1 } from './lock-table-v1.js';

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
export class LockTableV2 extends LockMachine<QueueCommand> implements StateMachine<QueueCommand, QueueResult, string, Held | null> {
  #held = new Map<string, HeldLock>();
  /** The wait queue of each lock: its tickets by number, in order. */
  #waitQueues = new Map<string, Map<number, TicketV2>>();
  /** The due time of the newest completed run of each job, in order of completion. */
  #completedRuns = new Map<string, number>();
  #counter = 0;
  readonly #expiryQueue = new ExpiryQueue();

  apply(command: QueueCommand, { time }: LogPosition): QueueResult {
    this.#pruneRuns(time);
    if (command.do === 'acquire') return this.#acquire(command, time);
    if (command.do === 'stay') return this.#renewTickets(command.places, time);
    const held = this.#held.get(command.lock);
    if (command.do === 'leave') return this.#leaveQueue(command, held);
    if (held === undefined || held.token !== command.token) return { is: 'lost' };
    if (command.do === 'renew') {
      this.#storeGrant({ ...held, until: time + command.lease });
      return { is: 'renewed' };
    }
    if (command.run !== undefined) {
      this.#completedRuns.delete(command.lock);
      this.#completedRuns.set(command.lock, command.run);
    }
    const next = this.#freeAndGrantNext(held, time);
    return next === undefined ? { is: 'released' } : { is: 'released', next };
  }

  query(lock: string): Held | null {
    const held = this.#held.get(lock);
    if (held === undefined) return null;
    const { holder, token, until, place } = held;
    return { holder, token, until, waiting: this.#waitQueues.get(lock)?.size ?? 0, ...(place !== undefined && { place }) };
  }

  deadline(): number | undefined {
    return this.#expiryQueue.first?.until;
  }

  /** Processes expiries one by one, each as of its own time, so that the result does not depend on how many are due at once. */
  advance(time: number): void {
    for (let expiry = this.#expiryQueue.first; expiry !== undefined && expiry.until <= time; expiry = this.#expiryQueue.first) {
      const held = this.#held.get(expiry.lock);
      if (held?.token === expiry.number) this.#freeAndGrantNext(held, expiry.until);
      else this.#removeTicket(expiry.lock, expiry.number);
    }
  }

  validate(command: QueueCommand): void {
    checkCommand(command);
  }

  snapshot(): Iterable<Uint8Array> {
    const count = this.#counter;
    const held = [...this.#held.values()];
    const places = [...this.#waitQueues.values()].flatMap((queue) => [...queue.values()]);
    const done = [...this.#completedRuns];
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

  restore(chunks: Iterable<Uint8Array>): void {
    this.#held = new Map();
    this.#waitQueues = new Map();
    this.#completedRuns = new Map();
    this.#expiryQueue.clear();
    for (const chunk of chunks) {
      const [count, held, places, done] = snapshotCodecV2.decode(chunk);
      this.#counter = count;
      for (const each of held) this.#storeGrant(each);
      for (const ticket of places) this.#setTicket(ticket);
      for (const [job, run] of done) this.#completedRuns.set(job, run);
    }
  }

  onClusterRestore(): void {
    this.#counter = tokenFloorAfterRestore(this.#counter);
  }

  migrate(table: LockTableV1): void {
    for (const chunk of table.snapshot()) {
      const [tokens, held, done] = snapshotCodecV1.decode(chunk);
      this.#counter = tokens;
      for (const [lock, { holder, token, until }] of held) this.#storeGrant({ lock, holder, token, until });
      this.#completedRuns = new Map(done.sort(([, a], [, b]) => a - b));
    }
  }

  #acquire(command: Acquire & { readonly place?: number }, time: number): QueueResult {
    const { lock, holder, lease, run, place: ticketTtlMs } = command;
    if (run !== undefined && this.#isRunCompleted(lock, run, time)) return { is: 'done' };
    // Refuse a run that is not due yet by the log's timestamps, or a caller whose clock is a year ahead would suppress the job for a year.
    if (run !== undefined && run > time) return { is: 'early', left: run - time };
    const held = this.#held.get(lock);
    if (held === undefined) {
      const token = ++this.#counter;
      this.#storeGrant({ lock, holder, token, until: time + lease });
      return { is: 'granted', token };
    }
    if (ticketTtlMs === undefined) return { is: 'taken', by: held.holder, left: held.until - time };
    const number = ++this.#counter;
    this.#setTicket({ lock, number, holder, until: time + ticketTtlMs, lasts: ticketTtlMs, ...(run !== undefined && { run }) });
    return { is: 'waiting', place: number, by: held.holder };
  }

  #renewTickets(places: Extract<QueueCommand, { do: 'stay' }>['places'], time: number): QueueResult {
    const granted: [number, number][] = [];
    const gone: number[] = [];
    for (const [lock, numbers] of places) {
      const held = this.#held.get(lock);
      for (const number of numbers) {
        const ticket = this.#waitQueues.get(lock)?.get(number);
        if (ticket !== undefined) this.#setTicket({ ...ticket, until: time + ticket.lasts });
        else if (held?.place === number) granted.push([number, held.token]);
        else gone.push(number);
      }
    }
    return { is: 'staying', granted, gone };
  }

  #leaveQueue({ lock, place }: Extract<QueueCommand, { do: 'leave' }>, held: HeldLock | undefined): QueueResult {
    if (held?.place === place) return { is: 'holding', token: held.token };
    this.#removeTicket(lock, place);
    return { is: 'left' };
  }

  #storeGrant(held: HeldLock): void {
    this.#held.set(held.lock, held);
    this.#expiryQueue.set({ until: held.until, number: held.token, lock: held.lock });
  }

  /**
   * Frees the lock, and grants it to the first waiter in its queue, if there is one. Waiters for a job's run that is already done are
   * dropped.
   */
  #freeAndGrantNext({ lock, token }: HeldLock, time: number): Next | undefined {
    this.#held.delete(lock);
    this.#expiryQueue.delete(token);
    for (const { number, holder, until, run } of this.#waitQueues.get(lock)?.values() ?? []) {
      this.#removeTicket(lock, number);
      if (run !== undefined && this.#isRunCompleted(lock, run, time)) continue;
      const next = { holder, place: number, token: ++this.#counter };
      this.#storeGrant({ lock, until, ...next });
      return next;
    }
    return undefined;
  }

  #setTicket(ticket: TicketV2): void {
    let queue = this.#waitQueues.get(ticket.lock);
    if (queue === undefined) this.#waitQueues.set(ticket.lock, (queue = new Map()));
    queue.set(ticket.number, ticket);
    this.#expiryQueue.set({ until: ticket.until, number: ticket.number, lock: ticket.lock });
  }

  #removeTicket(lock: string, number: number): void {
    const queue = this.#waitQueues.get(lock);
    if (!queue?.delete(number)) return;
    this.#expiryQueue.delete(number);
    if (queue.size === 0) this.#waitQueues.delete(lock);
  }

  #isRunCompleted(job: string, run: number, time: number): boolean {
    return run <= Math.max(this.#completedRuns.get(job) ?? Number.NEGATIVE_INFINITY, time - RUN_RETENTION_MS);
  }

  /** Evicts the records of completed runs that are older than the retention time. Such runs count as done even without a record. */
  #pruneRuns(time: number): void {
    for (const [job, run] of this.#completedRuns) {
      if (run > time - RUN_RETENTION_MS) return;
      this.#completedRuns.delete(job);
    }
  }
}

export const snapshotCodecV2 =
  msgpack<
    [count: number, held: readonly HeldLock[], places: readonly TicketV2[], done: readonly (readonly [job: string, run: number])[]]
  >();
