import { type QueryOptions, RefusedError, type ReplicatedClient, type SubmitOptions, UnknownOutcomeError } from '@synod/core';
import type { StoreClient } from '../server/backend-interface.js';
import { LEADERLESS_FORMAT } from '../store/commands.js';
import type { Reply } from '../store/reply.js';
import type { Requests } from '../store/request-types.js';

/**
 * The client of a store whose protocol, such as EPaxos, orders only conflicting commands instead of keeping one log. Its state machine is a
 * `TimestampedMachine`.
 */
export class UnorderedClient implements StoreClient {
  constructor(private readonly replicated: ReplicatedClient<Requests, readonly Reply[], Requests, readonly Reply[]>) {}

  submit(requests: Requests, options?: SubmitOptions): Promise<readonly Reply[]> {
    return this.replicated.submit(requests, options);
  }

  async query(requests: Requests, options?: QueryOptions): Promise<readonly Reply[]> {
    const replies = await this.replicated.query(requests, options);
    if (replies.length > 0 || requests.length === 0) return replies;
    // A read-only query returns no replies if its first read found an expired key, which it may not remove. Resubmit the reads as a
    // replicated command, so that the key is removed before a client sees it as absent.
    return this.submit(requests, options).catch((error) => {
      throw error instanceof UnknownOutcomeError ? new RefusedError('UNAVAILABLE', 'no answer in time; nothing happened') : error;
    });
  }

  /** A store without a totally ordered log, as with EPaxos, has only one format. */
  async upgrade(): Promise<number> {
    return LEADERLESS_FORMAT;
  }
}
