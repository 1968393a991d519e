import type { LogPosition } from '@synod/core';
import type { Reply } from './reply.js';
import type { Requests } from './request-types.js';
import { runRequests } from './run-requests.js';
import { StoreMachine } from './store-machine.js';

export interface DueKeys {
  readonly database: number;
  readonly keys: readonly string[];
}

/**
 * The state machine of the Redis store for a protocol such as EPaxos, which has no common clock and orders only commands that touch the
 * same keys (`keysTouched`). Each command executes at the time at which its node received it. So whether a key has expired depends only on
 * the commands that touch it, which all replicas execute in the same order.
 *
 * A read-only query cannot remove an expired key, so it stops there and must be submitted as a command instead. If it stops at its first
 * request, it returns no replies at all.
 */
export class TimestampedMachine extends StoreMachine {
  /** `now` returns this node's clock, in ms since the Unix epoch. */
  constructor(private readonly now: () => number = Date.now) {
    super();
  }

  apply(requests: Requests, { index, time }: LogPosition): readonly Reply[] {
    this.databases.overdue.action = 'remove';
    this.databases.setTime(time);
    this.databases.setSlot(index);
    return runRequests(requests, this.databases);
  }

  override query(requests: Requests): readonly Reply[] {
    this.databases.overdue.action = 'stop';
    this.databases.setTime(this.now());
    return super.query(requests);
  }

  /**
   * Returns up to `maxKeys` keys that expired at least `overdueMs` ago but are still stored. Any replicated command that accesses these
   * keys removes them.
   */
  due(overdueMs: number, maxKeys: number): readonly DueKeys[] {
    const due: DueKeys[] = [];
    let left = maxKeys;
    for (const [database, keyspace] of this.databases.used()) {
      const keys = keyspace.due(this.now() - overdueMs, left);
      left -= keys.length;
      if (keys.length > 0) due.push({ database, keys });
    }
    return due;
  }

  override snapshot(): Iterable<Uint8Array> {
    // Reset the clock, so that it is not saved in the snapshot. It holds the time of the last command, which may differ between nodes.
    this.databases.setTime(0);
    return super.snapshot();
  }
}
