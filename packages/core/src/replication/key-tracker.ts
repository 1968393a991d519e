import { readTracking } from './values/read-set.js';

/**
 * Lets a state machine name the keys that its queries read and its commands write. A watch is then repeated at once only if one of its keys
 * is written, instead of after every slot. Keys are compared as in a `Map`. They are only a hint: a key that is left out delays a watch
 * until the next sweep.
 */
export class KeyTracker {
  /** Call in `query`, for each key on which the answer depends, even if it does not exist. A query that names none runs after every slot. */
  read(key: unknown): void {
    const { recording } = readTracking;
    if (recording === undefined) return;
    recording.isComplete = true;
    recording.add(this, key);
  }

  /** Call in `apply` and `advance`, for each key that is added, changed or deleted. */
  write(key: unknown): void {
    readTracking.onWrite?.(this, key);
  }
}
