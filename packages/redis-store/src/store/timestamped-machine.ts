import type { At } from '@synod/core';
import type { Reply } from './reply.js';
import type { Requests } from './request-types.js';
import { checkQuery, runRequests } from './run-requests.js';
import { StoreMachine } from './store-machine.js';

/** Keys of one database that are past their deadline. */
export interface DueKeys {
  readonly database: number;
  readonly keys: readonly string[];
}

/**
 * The state machine of the Redis store for a protocol that has no common clock, and orders only commands that touch the same keys
 * (`keysTouched`). Each command executes at the time at which its node received it. So whether a key has expired depends only on the
 * commands that touch it, and not on anything that replicas execute in different orders.
 *
 * A query stops at a key that is past its deadline, and must be submitted as a command instead. If the query returns no replies at all,
 * that applies to its first request.
 */
export class TimestampedMachine extends StoreMachine {
  /** `now` returns this node's clock, in ms since the Unix epoch. */
  constructor(private readonly now: () => number = Date.now) {
    super();
  }

  apply(requests: Requests, { index, time }: At): readonly Reply[] {
    this.databases.overdue.action = 'remove';
    this.databases.setTime(time);
    this.databases.enter(index);
    return runRequests(requests, this.databases);
  }

  query(requests: Requests): readonly Reply[] {
    checkQuery(requests);
    this.databases.overdue.action = 'stop';
    this.databases.setTime(this.now());
    this.databases.seed(Math.random() * 2 ** 32);
    return this.databases.tally.reading(() => runRequests(requests, this.databases));
  }

  /** Returns up to `most` keys whose deadline passed at least `ms` ago. A command that names these keys removes them. */
  due(ms: number, most: number): readonly DueKeys[] {
    const due: DueKeys[] = [];
    let left = most;
    for (const [database, keyspace] of this.databases.used()) {
      const keys = keyspace.due(this.now() - ms, left);
      left -= keys.length;
      if (keys.length > 0) due.push({ database, keys });
    }
    return due;
  }

  override snapshot(): Iterable<Uint8Array> {
    // The time of the last command is not part of the state, because nodes may execute different commands last.
    this.databases.setTime(0);
    return super.snapshot();
  }
}
