import { type LogPosition, msgpack, type StateMachine } from '@synod/core';
import { ExpiryQueue } from '../expiry-queue.js';
import { tokenFloorAfterRestore } from '../fencing-tokens.js';
import { checkLease, checkLock, type Held, type LockCommand, type LockResult } from '../lock-commands.js';
import { LockMachine } from '../lock-machine.js';

/**
 * Version 1 of the lock state machine. Leases expire by log time, and job names are never evicted. Existing logs replay under these rules,
 * so they must not change.
 */
export class LockTableV1 extends LockMachine<LockCommand> implements StateMachine<LockCommand, LockResult, string, Held | null> {
  #held = new Map<string, Held>();
  /** The due time of the newest completed run of each job. */
  #completedRuns = new Map<string, number>();
  #lastToken = 0;
  readonly #expiryQueue = new ExpiryQueue();

  apply(command: LockCommand, { time }: LogPosition): LockResult {
    const held = this.#held.get(command.lock);
    if (command.do === 'acquire') return this.#acquire(command, held, time);
    if (held === undefined || held.token !== command.token) return { is: 'lost' };
    if (command.do === 'release') {
      this.#free(held, command.lock);
      if (command.run !== undefined) this.#completedRuns.set(command.lock, command.run);
      return { is: 'released' };
    }
    this.#storeGrant(command.lock, { ...held, until: time + command.lease });
    return { is: 'renewed' };
  }

  query(lock: string): Held | null {
    return this.#held.get(lock) ?? null;
  }

  /**
   * Returns the time at which the next lease expires, so that the leader appends an entry then, and the lease expires even if the log is
   * idle.
   */
  deadline(): number | undefined {
    return this.#expiryQueue.first?.until;
  }

  advance(time: number): void {
    for (let expiry = this.#expiryQueue.first; expiry !== undefined && expiry.until <= time; expiry = this.#expiryQueue.first)
      this.#free({ token: expiry.number }, expiry.lock);
  }

  validate(command: LockCommand): void {
    checkLock(command.lock);
    if (command.do !== 'release') checkLease(command.lease);
  }

  snapshot(): Iterable<Uint8Array> {
    return [snapshotCodecV1.encode([this.#lastToken, [...this.#held], [...this.#completedRuns]])];
  }

  restore(chunks: Iterable<Uint8Array>): void {
    for (const chunk of chunks) {
      const [tokens, held, done] = snapshotCodecV1.decode(chunk);
      this.#lastToken = tokens;
      this.#held = new Map();
      this.#expiryQueue.clear();
      for (const [lock, grant] of held) this.#storeGrant(lock, grant);
      this.#completedRuns = new Map(done);
    }
  }

  onClusterRestore(): void {
    this.#lastToken = tokenFloorAfterRestore(this.#lastToken);
  }

  #acquire({ lock, holder, lease, run }: Extract<LockCommand, { do: 'acquire' }>, held: Held | undefined, time: number): LockResult {
    if (run !== undefined && run <= (this.#completedRuns.get(lock) ?? Number.NEGATIVE_INFINITY)) return { is: 'done' };
    // Refuse a run that is not due yet by the log's timestamps, or a caller whose clock is a year ahead would suppress the job for a year.
    if (run !== undefined && run > time) return { is: 'early', left: run - time };
    if (held !== undefined) return { is: 'taken', by: held.holder, left: held.until - time };
    const token = ++this.#lastToken;
    this.#storeGrant(lock, { holder, token, until: time + lease });
    return { is: 'granted', token };
  }

  #storeGrant(lock: string, held: Held): void {
    this.#held.set(lock, held);
    this.#expiryQueue.set({ until: held.until, number: held.token, lock });
  }

  #free({ token }: Pick<Held, 'token'>, lock: string): void {
    this.#held.delete(lock);
    this.#expiryQueue.delete(token);
  }
}

export const snapshotCodecV1 = msgpack<[tokens: number, held: [lock: string, held: Held][], done: [job: string, run: number][]]>();
