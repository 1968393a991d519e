import type { Address } from '../../../actor/address.js';
import { EntryType, emptyEntry } from '../../../replication/log/entry.js';
import { skippedCommandsEntry } from '../../../replication/log/skipped-commands.js';
import type { NoopFillRequest, SkipThrowingCommandsRequest, WriteSkipMark } from '../messages.js';
import type { LeaderContext } from './leader-feature.js';

/** The leader's side of `ApplyErrorHandler`: writes the log entry (mark) that cancels the commands at which the state machine throws. */
export class SkipMarkWriter {
  /** The slots of the last mark and no-op that this leader wrote. Learners repeat their requests, which are ignored until these are chosen. */
  #lastMarkSlot = -1;
  #lastNoopSlot = -1;

  constructor(private readonly leader: Pick<LeaderContext, 'context' | 'membershipView' | 'options' | 'commit' | 'write'>) {}

  /** Handles a learner's request to cancel the commands at which the state machine throws. */
  onSkipThrowingCommandsRequest({ slot, commands }: SkipThrowingCommandsRequest, { node }: Address): void {
    const { context, membershipView } = this.leader;
    // If the leader's node has a learner, accept the request only from it. That learner replies to callers, so only its failure proves that
    // it gave no caller a result.
    const own = context.self.node;
    if (node === own || !membershipView.runsRole(own, 'learner')) this.onWriteSkipMark({ slot, commands });
  }

  /** Writes the mark that cancels these commands of the batch in `slot`. The log may get duplicates. */
  onWriteSkipMark({ slot, commands }: Omit<WriteSkipMark, 'kind'>): void {
    if (this.#lastMarkSlot >= this.leader.commit) return;
    this.#lastMarkSlot =
      this.leader.write((time, firstBallot) => skippedCommandsEntry(time, firstBallot, { slot, commands })) ?? this.#lastMarkSlot;
  }

  /**
   * Fills the log with no-ops up to `slot`, for a learner that cannot continue until that slot is chosen. Writes at most `window.slots` at
   * a time; the learner repeats its request.
   */
  onNoopFillRequest({ slot }: NoopFillRequest): void {
    const { commit, options } = this.leader;
    if (slot < commit || this.#lastNoopSlot >= commit) return;
    const last = Math.min(slot, commit + options.window.slots - 1);
    while (this.#lastNoopSlot < last) {
      const written = this.leader.write((time) => emptyEntry(EntryType.Noop, time));
      if (written === undefined) return;
      this.#lastNoopSlot = written;
    }
  }
}
