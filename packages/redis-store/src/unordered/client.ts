import { type QueryOptions, RefusedError, type ReplicatedClient, type SubmitOptions, UnknownOutcomeError } from '@synod/core';
import type { StoreClient } from '../server/backend.js';
import { NEW_FORMAT } from '../store/format.js';
import type { Reply } from '../store/reply.js';
import type { Requests } from '../store/request-types.js';

/** The client of a store without a log, whose machine is a `TimestampedMachine`. */
export class UnorderedClient implements StoreClient {
  constructor(private readonly replicated: ReplicatedClient<Requests, readonly Reply[], Requests, readonly Reply[]>) {}

  submit(requests: Requests, options?: SubmitOptions): Promise<readonly Reply[]> {
    return this.replicated.submit(requests, options);
  }

  async query(requests: Requests, options?: QueryOptions): Promise<readonly Reply[]> {
    const replies = await this.replicated.query(requests, options);
    if (replies.length > 0 || requests.length === 0) return replies;
    // The first request found an expired key, which must be removed by a command before a client may see it as absent.
    return this.submit(requests, options).catch((error) => {
      throw error instanceof UnknownOutcomeError ? new RefusedError('UNAVAILABLE', 'no answer in time; nothing happened') : error;
    });
  }

  /** Returns the fixed format: a store without a log has only one, so there is nothing to upgrade. */
  async upgrade(): Promise<number> {
    return NEW_FORMAT;
  }
}
