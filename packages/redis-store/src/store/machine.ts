import type { At } from '@synod/core';
import type { Reply } from './reply.js';
import type { Requests } from './request-types.js';
import { checkQuery, runRequests } from './run-requests.js';
import { StoreMachine } from './store-machine.js';

/**
 * The state machine of the Redis store for protocols with a log. Every reply depends only on the preceding commands and on log time. There
 * may be fewer replies than requests (`runRequests`).
 */
export class KeyValueMachine extends StoreMachine {
  apply(requests: Requests, { index, time }: At): readonly Reply[] {
    if (time > this.databases.time) this.databases.advance(time);
    this.databases.enter(index);
    const replies = runRequests(requests, this.databases);
    this.databases.tell();
    return replies;
  }

  query(requests: Requests): readonly Reply[] {
    checkQuery(requests);
    this.databases.seed(Math.random() * 2 ** 32);
    return this.databases.tally.reading(() => runRequests(requests, this.databases));
  }

  digest(): string {
    return this.databases.digest;
  }

  deadline(): number | undefined {
    return this.databases.nextDeadline;
  }

  advance(time: number): void {
    this.databases.advance(time);
  }
}
