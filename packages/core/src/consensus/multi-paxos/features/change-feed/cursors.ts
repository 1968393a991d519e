import type { ChangesRead, ReadSoFar } from '../../messages.js';
import { ReadCursor } from './read-cursors.js';

/** One reader of the group's change feed. */
export class ChangeFeedCursor extends ReadCursor<ChangesRead['found']> {}

/** One reader of the whole state. */
export class StateCursor extends ReadCursor<ReadSoFar['found']> {
  /** The state must include all slots below `atLeast`. */
  constructor(readonly atLeast: number) {
    super();
  }
}
