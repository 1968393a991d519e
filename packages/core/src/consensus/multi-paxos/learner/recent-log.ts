import type { Entry } from '../../../replication/log/entry.js';

/** A view, for a learner's features, of the entries that it executed recently or will execute next. */
export interface RecentLog {
  /** Returns the entry chosen in `slot`, if it is available locally. */
  entryAt(slot: number): Entry | undefined;
  /** Returns a human-readable description of the commands in the slots from `from` to `to` that are still available. */
  describe(from: number, to: number): string;
}
