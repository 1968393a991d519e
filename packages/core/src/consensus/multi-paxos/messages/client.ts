import type { Outcome } from '../../../replication/log/batch.js';
import type { CommandCall, QueryCall } from '../client/calls.js';
import type { ChangeFeedCursor, StateCursor } from '../features/change-feed/cursors.js';
import type { SnapshotFragment } from './any-role.js';
import type { ChangePage, FormatIs, MembersAre, StateRefused } from './proposer.js';

// Messages from the local proposer to the client. None of them leaves the node.

/** The outcome of a group of calls: a batch's results as encoded by a replica, query results in order, or one failure for all the calls. */
export type Settlement =
  | { readonly results: Uint8Array }
  | { readonly outcomes: readonly Outcome[] }
  | {
      readonly status: 'refused' | 'overloaded' | 'unknown';
      readonly reason: string;
      /**
       * For an unknown outcome: the time in ms after which the command has either been executed or never will be. Absent if there is no
       * such bound.
       */
      readonly settledIn?: number;
    }
  /** The query requires a position past the end of the log. */
  | { readonly status: 'beyond the log'; readonly end: number }
  /** The calls had no effect, because the disks of `nodes` are nearly full. */
  | { readonly status: 'no room'; readonly nodes: readonly string[] };

/** Delivers the outcome of `calls`. Calls whose callers have stopped waiting are undefined. */
export interface Settled {
  readonly kind: 'settled';
  readonly calls: readonly (CommandCall | QueryCall | undefined)[];
  readonly settlement: Settlement;
  /** All results returned to this node's callers so far come from slots below this index. */
  readonly seen: number;
}

/** Sends a `Settled` to the client of this node. */
export type Tell = (calls: Settled['calls'], settlement: Settlement) => void;

/** The response to `Upgrade`. */
export interface Upgraded {
  readonly kind: 'upgraded';
  /** True if the log has the newest format. */
  readonly isDone: boolean;
  /** The last response from a leader; undefined if no leader that supports log formats has responded. */
  readonly known: Omit<FormatIs, 'kind'> | undefined;
}

/**
 * The status of the membership change that the client requested. `late` means that the deadline has passed; the change may still complete.
 */
export interface ChangeTold {
  readonly kind: 'changeTold';
  readonly status: MembersAre['status'] | 'late';
  readonly reason: string;
}

/** The state fragment that the client requested, or the reason why `node` did not provide it. */
export interface ReadSoFar {
  readonly kind: 'readSoFar';
  readonly reading: StateCursor;
  readonly found: SnapshotFragment | { readonly node: string; readonly why: StateRefused['why'] | 'silent' };
}

/** The page of changes that the client requested, or the reason why it is unavailable. */
export interface ChangesRead {
  readonly kind: 'changesRead';
  readonly reading: ChangeFeedCursor;
  readonly found: ChangePage | 'forgotten' | 'silent';
}

/** All messages that a client receives from the roles of its node. */
export type ClientMessage = Settled | Upgraded | ChangeTold | ReadSoFar | ChangesRead;
