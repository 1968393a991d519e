import type { SnapshotFragment } from './any-role.js';

/** A page of the change feed: the batches executed in a range of slots. */
export interface ChangePage {
  /** The page contains all batches executed from the requested slot up to, but not including, this slot. */
  readonly next: number;
  /** The learner has executed all slots below this one. */
  readonly end: number;
  /** The encoded batches. */
  readonly bytes: Uint8Array;
}

/** The requested page of changes, or the reason why it is unavailable. */
export type ChangePageResult = ChangePage | 'forgotten' | 'silent';

/**
 * Why a learner refuses to send its state: it already serves the max number of readers (`busy`), or no longer has the snapshot being read
 * (`gone`). See `StateRefused`.
 */
export type StateRefusal = 'busy' | 'gone';

/** The requested state fragment, or the reason why `node` did not provide it. */
export type StateFragmentResult = SnapshotFragment | { readonly node: string; readonly why: StateRefusal | 'silent' };

/**
 * The handle of one reader of a change feed or of the whole state. The client creates it, and the proposer returns the same object with
 * each reply. It never leaves the node.
 */
export class ReadCursor<Found> {
  settle: { resolve(found: Found | undefined): void; reject(error: Error): void } | undefined;
  isOver = false;
}

/** One reader of the group's change feed. */
export class ChangeFeedCursor extends ReadCursor<ChangePageResult> {
  /** `acceptsStates` is true if the reader takes a state in place of changes that are no longer retained. */
  constructor(readonly acceptsStates = false) {
    super();
  }
}

/** The handle of one client's read of a group's whole replicated state, which arrives as a snapshot in fragments. */
export class StateCursor extends ReadCursor<StateFragmentResult> {
  /** `atLeast` sets how fresh the state that is read must be: it must include the effects of all slots below that one. */
  constructor(readonly atLeast: number) {
    super();
  }
}
