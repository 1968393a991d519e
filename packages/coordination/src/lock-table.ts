import { type JobStatus, KeyTracker, type LogPosition, msgpack, type StateMachine } from '@synod/core';
import { CONFIRMED_FORMAT } from '@synod/core/internal';
import { type CompletedRun, CompletedRuns } from './completed-runs.js';
import { tokenFloorAfterRestore } from './fencing-tokens.js';
import { JobOutcomes } from './job-outcomes.js';
import {
  type ExpireCommand,
  type ExpireResult,
  type LEASE_SUMMARY_QUERY,
  type Lease,
  type LeaseSummary,
  LeasesByDuration,
} from './leases-by-duration.js';
import { type LockTableV2, snapshotCodecV2 } from './legacy/lock-table-v2.js';
import {
  type Acquire,
  checkCommand,
  type Held,
  type Next,
  type QueueCommand,
  type QueueResult,
  type WithOutcome,
} from './lock-commands.js';
import { LockMachine } from './lock-machine.js';

/** A client's hold on a lock, or its place in the lock's wait queue (a ticket). Both last as long as their lease. */
interface Claim extends Lease {
  readonly lock: string;
  readonly holder: string;
  /** When the lease is expected to expire, by the log's timestamps. Informational only: a lease ends only by an `expire` command. */
  readonly until: number;
  /** The fencing token of the granted lock. Absent while the client is still in the lock's wait queue. */
  readonly token?: number;
  /** The ticket number, if the claim is waiting or has waited. */
  readonly place?: number;
  readonly run?: number;
}

type LockGrant = Claim & { readonly token: number };
type QueuedTicket = Claim & { readonly place: number };

/** Max entries of each kind in a snapshot chunk. */
const MAX_CHUNK_ENTRIES = 500;

const snapshotCodecV3 =
  msgpack<
    [
      count: number,
      revision: number,
      isMigrating: boolean,
      claims: readonly Claim[],
      runs: readonly (readonly [string, CompletedRun])[],
      outcomes?: readonly JobStatus[],
    ]
  >();

/**
 * Version 3, the current version, of the lock state machine: the holder and the FIFO wait queue of each lock.
 *
 * Log time expires no lease here. A lease ends only by an `expire` command, with which a node states that it has measured the full length
 * (`LeaseExpirer`).
 *
 * A waiter's ticket has a lease too. When its turn comes, the ticket becomes the grant and keeps that lease, so dead waiters delay the
 * others by one lease at most. A free lock has no queue. One counter numbers both grants and tickets.
 */
export class LockTable
  extends LockMachine<QueueCommand | ExpireCommand>
  implements
    StateMachine<QueueCommand | ExpireCommand, QueueResult | ExpireResult, string | typeof LEASE_SUMMARY_QUERY, Held | null | LeaseSummary>
{
  #held = new Map<string, LockGrant>();
  /** The wait queue of each lock: its tickets by number, in order. */
  #waitQueues = new Map<string, Map<number, QueuedTicket>>();
  #leases = new LeasesByDuration<Claim>();
  #runs = new CompletedRuns();
  #outcomes = new JobOutcomes();
  /** False while entries before log format 11 replay. */
  #recordsOutcomes = false;
  /** Keeps the watches of other locks from running again after each command. */
  readonly #keys = new KeyTracker();
  #counter = 0;
  #revision = 0;
  /**
   * True between migrating the state from version 2 of the lock state machine and the next log entry. Version 2 stores only each lock's
   * expiry time, so lease durations are computed from that entry's timestamp.
   */
  #isMigrating = false;

  readonly legacyReplay = {
    setFormat: (format: number): void => {
      this.#recordsOutcomes = format >= CONFIRMED_FORMAT;
    },
  };

  apply(command: (QueueCommand | ExpireCommand) & WithOutcome, { time }: LogPosition): QueueResult | ExpireResult {
    this.#runs.prune(time);
    this.#outcomes.prune(time);
    if (command.do === 'acquire') return this.#acquire(command, time);
    if (command.do === 'stay') return this.#renewTickets(command.places, time);
    if (command.do === 'expire') return this.#expire(command);
    const held = this.#held.get(command.lock);
    if (command.do === 'leave') return this.#leaveQueue(command, held);
    if (held === undefined || held.token !== command.token) return { is: 'lost' };
    if (this.#recordsOutcomes && command.outcome) this.#outcomes.record(command.lock, held.holder, command.outcome, time);
    if (command.do === 'renew') {
      this.#renew(held, command.lease, time);
      return { is: 'renewed' };
    }
    if (command.run !== undefined) this.#runs.markCompleted(command.lock, command.run, held.holder, time);
    const next = this.#freeAndGrantNext(held);
    return next === undefined ? { is: 'released' } : { is: 'released', next };
  }

  query(lock: string): Held | null;
  query(query: typeof LEASE_SUMMARY_QUERY): LeaseSummary;
  query(query: string | typeof LEASE_SUMMARY_QUERY): Held | null | LeaseSummary {
    if (typeof query !== 'string') return this.#isMigrating ? [] : this.#leases.summary;
    this.#keys.read(query);
    const held = this.#held.get(query);
    if (held === undefined) return null;
    const { holder, token, until, place } = held;
    return { holder, token, until, waiting: this.#waitQueues.get(query)?.size ?? 0, ...(place !== undefined && { place }) };
  }

  jobStatuses(): readonly JobStatus[] | undefined {
    return this.#outcomes.statuses;
  }

  deadline(): number | undefined {
    return this.#isMigrating ? 0 : undefined;
  }

  advance(time: number): void {
    if (!this.#isMigrating) return;
    this.#isMigrating = false;
    for (const held of [...this.#held.values()]) this.#renew(held, Math.max(1, held.until - time), time);
  }

  validate(command: QueueCommand | ExpireCommand): void {
    if (command.do !== 'expire') checkCommand(command);
  }

  snapshot(): Iterable<Uint8Array> {
    const head = [this.#counter, this.#revision, this.#isMigrating] as const;
    const claims = [...this.#held.values(), ...[...this.#waitQueues.values()].flatMap((queue) => [...queue.values()])];
    const runs = this.#runs.entries;
    const outcomes = this.#outcomes.records;
    return (function* () {
      for (let from = 0; from === 0 || from < Math.max(claims.length, runs.length); from += MAX_CHUNK_ENTRIES)
        yield snapshotCodecV3.encode([...head, claims.slice(from, from + MAX_CHUNK_ENTRIES), runs.slice(from, from + MAX_CHUNK_ENTRIES)]);
      // Outcomes have chunks of their own, so that a table without any has the snapshot of 0.13.
      for (let from = 0; from < outcomes.length; from += MAX_CHUNK_ENTRIES)
        yield snapshotCodecV3.encode([...head, [], [], outcomes.slice(from, from + MAX_CHUNK_ENTRIES)]);
    })();
  }

  restore(chunks: Iterable<Uint8Array>): void {
    const decoded = Array.from(chunks, (chunk) => snapshotCodecV3.decode(chunk));
    for (const [count, revision, isMigrating] of decoded)
      [this.#counter, this.#revision, this.#isMigrating] = [count, revision, isMigrating];
    this.#held = new Map();
    this.#waitQueues = new Map();
    this.#leases = new LeasesByDuration();
    this.#runs = new CompletedRuns(decoded.flatMap(([, , , , runs]) => runs));
    this.#outcomes = new JobOutcomes(decoded.flatMap(([, , , , , outcomes = []]) => outcomes));
    const claims = decoded.flatMap(([, , , claims]) => claims);
    for (const claim of claims) this.#storeClaim(claim);
    for (const claim of claims.sort(byRevision)) this.#leases.add(claim);
  }

  onClusterRestore(): void {
    this.#counter = tokenFloorAfterRestore(this.#counter);
  }

  migrate(before: LockTableV2): void {
    const decoded = Array.from(before.snapshot(), (chunk) => snapshotCodecV2.decode(chunk));
    for (const [count, held, places] of decoded) {
      this.#counter = count;
      for (const grant of held) this.#startLease(grant, 0, grant.until);
      for (const { number, lasts: ticketTtlMs, ...place } of places)
        this.#startLease({ ...place, place: number }, ticketTtlMs, place.until);
    }
    this.#runs = new CompletedRuns(decoded.flatMap(([, , , done]) => done).map(([job, run]) => [job, { run, at: run }]));
    this.#isMigrating = this.#held.size > 0;
  }

  #acquire(command: Acquire & { readonly place?: number }, time: number): QueueResult {
    const { lock, holder, lease, run, place: ticketTtlMs } = command;
    const held = this.#held.get(lock);
    if (run !== undefined) {
      const latest = this.#runs.reconcileFutureRun(command, held !== undefined);
      if (this.#runs.isDone(lock, run)) return { is: 'done', ...(latest !== undefined && { latest }) };
      // Refuse a run that is not due yet by the log's timestamps, so that one caller with a fast clock cannot mark future runs as done.
      if (run > time) return { is: 'early', left: run - time };
    }
    if (held === undefined) {
      const token = ++this.#counter;
      this.#startLease({ lock, holder, token }, lease, time + lease);
      return { is: 'granted', token };
    }
    if (ticketTtlMs === undefined) return { is: 'taken', by: held.holder, left: Math.max(0, held.until - time) };
    const place = ++this.#counter;
    this.#startLease({ lock, holder, place, ...(run !== undefined && { run }) }, ticketTtlMs, time + ticketTtlMs);
    return { is: 'waiting', place, by: held.holder };
  }

  #renewTickets(places: Extract<QueueCommand, { do: 'stay' }>['places'], time: number): QueueResult {
    const granted: [number, number][] = [];
    const gone: number[] = [];
    for (const [lock, numbers] of places) {
      const held = this.#held.get(lock);
      for (const number of numbers) {
        const ticket = this.#waitQueues.get(lock)?.get(number);
        if (ticket !== undefined) this.#renew(ticket, ticket.length, time);
        else if (held?.place === number) granted.push([number, held.token]);
        else gone.push(number);
      }
    }
    return { is: 'staying', granted, gone };
  }

  #leaveQueue({ lock, place: number }: Extract<QueueCommand, { do: 'leave' }>, held: LockGrant | undefined): QueueResult {
    if (held?.place === number) return { is: 'holding', token: held.token };
    const place = this.#waitQueues.get(lock)?.get(number);
    if (place !== undefined) this.#dropTicket(place);
    return { is: 'left' };
  }

  /** Expires tickets before grants, so that no lock goes to a waiter whose lease expires in the same command. */
  #expire({ elapsed }: ExpireCommand): ExpireResult {
    const expired = new Set(elapsed.flatMap(([length, revision]) => this.#leases.itemsUpToLength(length, revision)));
    for (const claim of expired) if (!isGrant(claim)) this.#dropTicket(claim as QueuedTicket);
    return { is: 'expired', next: [...expired].filter(isGrant).flatMap((grant) => this.#freeAndGrantNext(grant) ?? []) };
  }

  /**
   * Frees the lock, and grants it to the first waiter in its queue, if there is one. Waiters for a job's run that is already done are
   * dropped.
   */
  #freeAndGrantNext(grant: LockGrant): Next | undefined {
    const { lock } = grant;
    this.#keys.write(lock);
    this.#held.delete(lock);
    this.#leases.delete(grant);
    for (const ticket of this.#waitQueues.get(lock)?.values() ?? []) {
      if (ticket.run !== undefined && this.#runs.isDone(lock, ticket.run)) {
        this.#dropTicket(ticket);
        continue;
      }
      this.#dequeueWaiter(ticket);
      const next = { ...ticket, token: ++this.#counter };
      this.#held.set(lock, next);
      this.#leases.replace(next);
      return { holder: next.holder, place: next.place, token: next.token };
    }
    return undefined;
  }

  #startLease(fields: Omit<Claim, keyof Lease | 'until'>, length: number, until: number): void {
    const claim = { ...fields, length, until, revision: ++this.#revision };
    this.#storeClaim(claim);
    this.#leases.add(claim);
  }

  #renew(claim: Claim, length: number, time: number): void {
    this.#leases.delete(claim);
    this.#startLease(claim, length, time + length);
  }

  #storeClaim(claim: Claim): void {
    this.#keys.write(claim.lock);
    if (isGrant(claim)) return void this.#held.set(claim.lock, claim);
    const ticket = claim as QueuedTicket;
    this.#waitQueues.getOrInsertComputed(ticket.lock, () => new Map()).set(ticket.place, ticket);
  }

  #dropTicket(ticket: QueuedTicket): void {
    this.#dequeueWaiter(ticket);
    this.#leases.delete(ticket);
  }

  #dequeueWaiter({ lock, place }: QueuedTicket): void {
    const queue = this.#waitQueues.get(lock);
    this.#keys.write(lock);
    queue?.delete(place);
    if (queue?.size === 0) this.#waitQueues.delete(lock);
  }
}

const isGrant = (claim: Claim): claim is LockGrant => claim.token !== undefined;

const byRevision = (a: Lease, b: Lease): number => a.revision - b.revision;
