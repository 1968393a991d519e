import type { At, Restoring, StateMachine, StateMachineCodecs } from '@synod/core';
import { Databases } from './databases.js';
import { LocalListeners } from './local-listeners.js';
import { repliesCodec } from './replies-codec.js';
import type { Reply } from './reply.js';
import { requestsCodec } from './request.js';
import type { Requests } from './request-types.js';
import { onlyRemove } from './run-requests.js';
import { readSnapshot, SnapshotReader, writeSnapshot } from './snapshot.js';

type StoreCodecs = StateMachineCodecs<Requests, readonly Reply[], Requests, readonly Reply[]>;

const storeCodecs: StoreCodecs = { command: requestsCodec, result: repliesCodec, query: requestsCodec, answer: repliesCodec };

/** Base class of the store's state machines: the Redis data, its codecs, and snapshots. */
export abstract class StoreMachine implements StateMachine<Requests, readonly Reply[], Requests, readonly Reply[]> {
  protected databases = new Databases();
  readonly codecs = storeCodecs;
  readonly resultsAreOwn = true;

  /** `audience` holds the blocked clients and pub/sub listeners that this machine notifies. */
  constructor(audience = new LocalListeners()) {
    audience.awaited.isFed = true;
    this.databases.audience = audience;
  }

  abstract apply(requests: Requests, at: At): readonly Reply[];
  abstract query(requests: Requests): readonly Reply[];

  removes(requests: Requests): boolean {
    return onlyRemove(requests);
  }

  snapshot(): Iterable<Uint8Array> {
    return writeSnapshot(this.databases);
  }

  restore(pieces: Iterable<Uint8Array>): void {
    this.#takeOver(readSnapshot(pieces));
  }

  restoring(): Restoring {
    const reader = new SnapshotReader();
    return {
      add: (piece) => reader.add(piece),
      finish: () => this.#takeOver(reader.end()),
    };
  }

  /** Switches to restored databases, keeping the statistics and the audience. */
  #takeOver(databases: Databases): void {
    const { hits, misses, expired } = this.databases.tally;
    Object.assign(databases.tally, { hits, misses, expired });
    databases.audience = this.databases.audience;
    this.databases = databases;
    databases.audience.awaited.replaced();
  }
}
