import type { IncrementalRestore, LogPosition, StateMachine, StateMachineCodecs } from '@synod/core';
import { Databases } from './databases.js';
import { LocalListeners } from './local-listeners.js';
import { areAllowedWhileFull } from './memory/noeviction.js';
import { repliesCodec } from './replies-codec.js';
import type { Reply } from './reply.js';
import type { Requests } from './request-types.js';
import { requestsCodec } from './requests-codec.js';
import { checkQuery, runRequests } from './run-requests.js';
import { readSnapshot, SnapshotReader, writeSnapshot } from './snapshot.js';

type StoreCodecs = StateMachineCodecs<Requests, readonly Reply[], Requests, readonly Reply[]>;

const storeCodecs: StoreCodecs = { command: requestsCodec, result: repliesCodec, query: requestsCodec, answer: repliesCodec };

/** Base class of the store's state machines: the Redis data, its codecs, and snapshots. */
export abstract class StoreMachine implements StateMachine<Requests, readonly Reply[], Requests, readonly Reply[]> {
  protected databases = new Databases();
  readonly codecs = storeCodecs;
  readonly resultsAreOwn = true;

  /** `listeners` holds the blocked clients and pub/sub subscribers that this state machine notifies as it executes commands. */
  constructor(listeners = new LocalListeners()) {
    listeners.awaited.isFed = true;
    this.databases.audience = listeners;
  }

  abstract apply(requests: Requests, at: LogPosition): readonly Reply[];

  query(requests: Requests): readonly Reply[] {
    checkQuery(requests);
    this.databases.seed(Math.random() * 2 ** 32);
    return this.databases.tally.asQuery(() => runRequests(requests, this.databases));
  }

  removes(requests: Requests): boolean {
    return areAllowedWhileFull(requests);
  }

  commandName(requests: Requests): string {
    return [...new Set(requests.map((request) => ('command' in request ? request.command.name : 'MULTI')))].join(' ');
  }

  snapshot(): Iterable<Uint8Array> {
    return writeSnapshot(this.databases);
  }

  restore(chunks: Iterable<Uint8Array>): void {
    this.replaceState(readSnapshot(chunks));
  }

  restoring(): IncrementalRestore {
    const reader = new SnapshotReader();
    return {
      add: (chunk) => reader.add(chunk),
      finish: () => this.replaceState(reader.end()),
    };
  }

  /** Carries over what is not replicated: hit and miss statistics, blocked clients and pub/sub listeners. */
  protected replaceState(databases: Databases): void {
    const { hits, misses, expired } = this.databases.tally;
    Object.assign(databases.tally, { hits, misses, expired });
    databases.audience = this.databases.audience;
    this.databases = databases;
    databases.audience.awaited.wakeAll();
  }
}
