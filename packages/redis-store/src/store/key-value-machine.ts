import type { LogPosition } from '@synod/core';
import { SCRIPT_REPLIES_FORMAT } from '@synod/core/internal';
import type { Rules } from './behaviour-version.js';
import { isDigestNeeded } from './deferred-hashing.js';
import type { Reply } from './reply.js';
import type { Requests } from './request-types.js';
import { runRequests } from './run-requests.js';
import { StoreMachine } from './store-machine.js';

/**
 * The Redis store's state machine for log-based protocols such as Multi-Paxos. Replies depend only on the preceding commands and the log's
 * timestamps. Execution of a batch of requests may stop early at a limit, leaving the rest without replies (`runRequests`).
 */
export class KeyValueMachine extends StoreMachine {
  #logRules: Rules = 4;

  /** @internal */
  readonly legacyReplay = {
    setFormat: (format: number): void => {
      this.#logRules = format >= SCRIPT_REPLIES_FORMAT ? 4 : 3;
    },
  };

  apply(requests: Requests, { index, time }: LogPosition): readonly Reply[] {
    if (time > this.databases.time) this.databases.advance(time);
    this.databases.setSlot(index);
    this.databases.logRules = this.#logRules;
    const replies = runRequests(requests, this.databases);
    this.databases.deliverPublished();
    return replies;
  }

  digest(): string {
    return isDigestNeeded() || this.databases.unhashedBytes === 0 ? this.databases.digest : '';
  }

  isObserved(): boolean {
    return this.databases.audience.hasClients();
  }

  deadline(): number | undefined {
    return this.databases.nextDeadline;
  }

  advance(time: number): void {
    this.databases.advance(time);
  }
}
