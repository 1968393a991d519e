import type { Entry } from '../../../../replication/log/entry.js';
import { compareSteps, NO_BALLOT, type Step } from '../../../ballot.js';
import type { Vote } from '../../messages.js';

/** Collects the votes reported in phase 1, and decides which values the leader must propose. */
export interface Picks {
  /** Adds a vote of `node`. The same vote may be added twice. */
  add(node: string, vote: Vote): void;
  /**
   * Returns the entry to propose in each slot that has a vote: if an entry is or may still be chosen there, that entry. Slots missing from
   * the result may get any value. `promisedBy` is a phase-1 quorum whose votes have all been added.
   */
  made(promisedBy: ReadonlySet<string>): ReadonlyMap<number, Entry>;
}

/**
 * Picks the vote with the highest ballot. If an entry was chosen, its quorum intersects the phase-1 quorum, and no higher ballot can have
 * proposed another. (Paxos Made Simple §2.2, P2c)
 */
export class HighestVotes implements Picks {
  readonly #best = new Map<number, { at: Step; entry: Entry }>();

  add(_node: string, { slot, ballot: at, entry }: Vote): void {
    if (compareSteps(at, this.#best.get(slot)?.at ?? NO_BALLOT) > 0) this.#best.set(slot, { at, entry });
  }

  made(): ReadonlyMap<number, Entry> {
    const picks = new Map<number, Entry>();
    for (const [slot, { entry }] of this.#best) picks.set(slot, entry);
    return picks;
  }
}
