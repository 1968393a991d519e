import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { skippedCommandsIn } from '../../../replication/log/skipped-commands.js';
import type { Found, MultiPaxosMessage } from '../messages.js';
import type { VotedLog } from './voted-log.js';

/**
 * Feeds the decided entries of an acceptor's log to the learner of the same node, in order and exactly once. It stops at a slot where the
 * local vote is not certain to be the chosen entry. The learner fetches that entry from other nodes, and then reports where to resume.
 */
export class LearnerFeed {
  /** The next slot to hand over. Undefined until the learner has reported its position. */
  #next: number | undefined;
  #pausing = false;
  readonly #found: Found;

  constructor(
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly learner: Address,
    private readonly log: VotedLog,
  ) {
    this.#found = foundIn(log);
  }

  /** Resumes at `next`, below which the learner has all entries. */
  resume(next: number): void {
    if (this.#next === undefined) this.effects.send(this.learner, this.#found);
    if (this.#next === undefined || next > this.#next) this.#next = next;
    this.hand();
  }

  /** Hands over the next chunk when the pause timer fires. */
  resumeAfterPause(): void {
    this.#pausing = false;
    this.hand();
  }

  hand(): void {
    const { commit } = this.log;
    if (this.#next === undefined || this.#pausing || this.#next >= commit) return;
    const first = this.#next;
    const { entries, more } = this.log.decidedFrom(first);
    this.#next += entries.length;
    this.effects.send(this.learner, { kind: 'chosen', first, entries, commit });
    if (!more) return;
    // Hand over a long log in chunks with pauses, so that it does not stall the node.
    this.#pausing = true;
    this.effects.startTimer('hand', 1, { kind: 'handTimer' });
  }
}

const foundIn = ({ commit, votes }: VotedLog): Found => {
  let end = commit;
  const marked = new Map<number, number>();
  for (const { slot, entry } of votes) {
    end = Math.max(end, slot + 1);
    const passed = skippedCommandsIn(entry);
    if (passed !== undefined) marked.set(passed.slot, Math.max(slot, marked.get(passed.slot) ?? 0));
  }
  return { kind: 'found', end, marked };
};
