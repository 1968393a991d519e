import { blob, flag, index, list, message, oneOf, structure, u32 } from '../../../encoding/field-codecs.js';

// A client holds one *session* with a replica, in which it parks the reads that it watches. The messages of a session are numbered in both
// directions, and a gap ends it.

/** Max time in ms for which a replica holds a request. It then responds without results, which shows that it still serves the session. */
export const WATCH_POLL_MS = 500;

/** An offset beyond every page of the change feed. A replica that cannot park reads responds to it with the end of its log, and no page. */
export const NO_PAGE_OFFSET = 2 ** 40;

/** The offset of a page request that only asks whether the learner is running, and of its response. */
export const PROBE_OFFSET = NO_PAGE_OFFSET + 1;

/**
 * Changes the reads of a session, and permits one response. It is appended to a `ChangePageRequest`, whose `reader` identifies the session,
 * and whose `slot` is the position that the client has seen.
 */
export interface WatchRequest {
  /** 0 opens the session. */
  readonly seq: number;
  /** From the replica's responses. It distinguishes the session from one that a duplicate of the first request has opened. */
  readonly token: number;
  /** The replica sends a result for each of these, from a state that includes all slots below `slot`, even if it is already parked. */
  readonly added: readonly { readonly id: number; readonly query: Uint8Array }[];
  readonly removed: readonly number[];
  readonly closes: boolean;
}

/** From the local client: a request for the replica that holds its session. */
export interface ParkReads {
  readonly kind: 'synod:parkReads';
  readonly session: number;
  readonly atLeast: number;
  /** The number of sessions that have failed in a row. */
  readonly failures: number;
  readonly request: WatchRequest;
}

/** From a learner to a proposer, which passes it to its client: the results that have changed. */
export interface WatchResponse {
  readonly kind: 'synod:watchResponse';
  readonly session: number;
  /**
   * - `current`: the replica follows a leader.
   * - `unconfirmed`: its node receives no heartbeats of the leader, so the client must find out whether the replica is behind.
   * - `refused`: it has lost its leader, is stuck or full, or does not know the session.
   * - `unsupported`: it cannot park reads.
   */
  readonly status: 'current' | 'unconfirmed' | 'refused' | 'unsupported';
  /** The replica has executed all slots below this one. */
  readonly end: number;
  readonly seq: number;
  readonly token: number;
  /** The number of requests that the replica has received. */
  readonly acknowledged: number;
  /** Each result comes from the state after all slots below its `index`. */
  readonly results: readonly { readonly id: number; readonly index: number; readonly outcome: Uint8Array }[];
  /** The reads that are no longer parked, because they have failed or do not fit. The client repeats them as ordinary reads. */
  readonly evicted: readonly number[];
}

/** Timer: answer the requests that have been held long enough, and end the sessions that cannot continue. */
export interface WatchTickTimer {
  readonly kind: 'synod:watchTickTimer';
}

/** The reads that the log may have changed run `prompt`ly. The `sweep` repeats all others. */
export type WatchLane = 'prompt' | 'sweep';

/** Timer: it is this group's turn to repeat parked reads. */
export interface WatchSliceTimer {
  readonly kind: 'synod:watchSliceTimer';
  readonly lane: WatchLane;
}

export type WatchMessage = ParkReads | WatchResponse | WatchTickTimer | WatchSliceTimer;

/** Returns the response that ends a session. */
export const endOfSession = (session: number, status: 'refused' | 'unsupported', end: number): WatchResponse => ({
  ...{ kind: 'synod:watchResponse', session, status, end },
  ...{ seq: 0, token: 0, acknowledged: 0, results: [], evicted: [] },
});

export const watchRequestField = structure<WatchRequest>({
  seq: index,
  token: u32,
  added: list(structure<WatchRequest['added'][number]>({ id: index, query: blob }), 12),
  removed: list(index, 8),
  closes: flag,
});

export const watchResponseCodec = message<WatchResponse>('synod:watchResponse', {
  session: u32,
  status: oneOf('current', 'unconfirmed', 'refused', 'unsupported'),
  end: index,
  seq: index,
  token: u32,
  acknowledged: index,
  results: list(structure<WatchResponse['results'][number]>({ id: index, index, outcome: blob }), 20),
  evicted: list(index, 8),
});
