import type { Address } from '../../../actor/address.js';
import { EntryType, emptyEntry } from '../../../replication/log/entry.js';
import { skippedCommandsEntry } from '../../../replication/log/skipped-commands.js';
import type { CancelBatch, ExtendLog, PassOver } from '../messages.js';
import type { LeaderContext } from '../parts.js';

/** The leader's side of `ApplyErrorHandler`: writes the log entry (mark) that cancels the commands at which the state machine throws. */
export class SkipMarkWriter {
  /** The slot of the last mark written. Learners repeat their request until they see the mark. */
  #mark = -1;
  /** The slot of the last no-op that `extendLog` wrote. */
  #filler = -1;

  constructor(private readonly leader: Pick<LeaderContext, 'context' | 'roster' | 'options' | 'commit' | 'write'>) {}

  /** Handles a learner's request for a mark. The log may get a duplicate mark, but not before the first is chosen. */
  passOver({ slot, commands }: PassOver, { node }: Address): void {
    const { context, roster } = this.leader;
    // The local learner replies to callers. Only if it throws too is it certain that no caller was given a result.
    const own = context.self.node;
    if (node === own || !roster.runs(own, 'learner')) this.cancelBatch({ slot, commands });
  }

  /** Writes the mark, unless the previous mark is not chosen yet. */
  cancelBatch({ slot, commands }: Omit<CancelBatch, 'kind'>): void {
    if (this.#mark >= this.leader.commit) return;
    this.#mark = this.leader.write((time, firstBallot) => skippedCommandsEntry(time, firstBallot, { slot, commands })) ?? this.#mark;
  }

  /** Writes no-ops up to `slot`, at most one window at a time. The learner repeats its request. */
  extendLog({ slot }: ExtendLog): void {
    const { commit, options } = this.leader;
    if (slot < commit || this.#filler >= commit) return;
    const last = Math.min(slot, commit + options.window.slots - 1);
    while (this.#filler < last) {
      const written = this.leader.write((time) => emptyEntry(EntryType.Noop, time));
      if (written === undefined) return;
      this.#filler = written;
    }
  }
}
