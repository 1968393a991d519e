import type { Entry } from '@synod/core/consensus';
import { compareSteps, eraOf, refuseFastVote } from '@synod/core/internal';
import type { JointQuorum, Picks, Vote } from '@synod/core/multi-paxos';
import { type FastQuorumSystem, isFastSystem } from '../quorums.js';
import { highestVotes, type LastVote, pickAt, votesByValue } from '../safe-value-selection.js';
import { sameValue } from './entry-helpers.js';

/** The acceptors of one membership configuration (era), and their quorum system. */
interface EraQuorums {
  readonly quorum: FastQuorumSystem;
  /** Returns the names of this configuration's acceptors that are in `counted`, a set of voter keys (node name and data directory id). */
  among(counted: ReadonlySet<string>): ReadonlySet<string>;
  keyOf(node: string): string;
}

/**
 * Picks the values to propose after phase 1, when acceptors may have voted for different entries in one fast round (step). (Fast Paxos
 * §2.2, "O4")
 *
 * Whether a value may have been chosen at a step is judged by the membership configuration (era) that the step belongs to: by its quorums,
 * and only from the replies of its acceptors. (`RULES.md` of core, §4.5, P3)
 */
export class FastValuePicker implements Picks {
  /** The last vote of each acceptor, by slot. */
  readonly #slots = new Map<number, Map<string, LastVote<Entry>>>();

  /**
   * `quorumsOfEra` returns the acceptors and quorums of the membership configuration with the given number. It returns undefined for an old
   * configuration that can no longer choose a value in the slots that this phase 1 asks about.
   */
  constructor(private readonly quorumsOfEra: (era: number) => EraQuorums | undefined) {}

  /**
   * Creates the picker for one phase 1. `electorate` provides the acceptors and quorums of each membership configuration that takes part in
   * it.
   */
  static forPhase1(electorate: Pick<JointQuorum, 'of'>): FastValuePicker {
    // The cast is safe: only fast votes are judged by fast quorums, and `add` refuses them in a configuration that has none.
    return new FastValuePicker((era) => electorate.of(era) as EraQuorums | undefined);
  }

  add(node: string, vote: Vote): void {
    const { slot, ballot: at, entry: value } = vote;
    // A restore meets such a vote if the program has the wrong `startedAs`.
    const quorum = at.step === undefined ? undefined : this.quorumsOfEra(eraOf(at))?.quorum;
    if (quorum !== undefined && !isFastSystem(quorum)) refuseFastVote(node, vote);
    const votes = this.#slots.getOrInsertComputed(slot, () => new Map());
    const before = votes.get(node);
    if (before === undefined || compareSteps(at, before.at) > 0) votes.set(node, { at, value });
  }

  made(replied: ReadonlySet<string>): ReadonlyMap<number, Entry> {
    const picks = new Map<number, Entry>();
    for (const [slot, votes] of this.#slots) {
      // Use only the votes of the quorum, whose replies also show in which slots their senders did not vote.
      const answers = new Map([...votes].filter(([node]) => replied.has(node)));
      const value = this.#pick(answers, replied);
      if (value !== undefined) picks.set(slot, value);
    }
    return picks;
  }

  #pick(votes: ReadonlyMap<string, LastVote<Entry>>, replied: ReadonlySet<string>): Entry | undefined {
    const highest = highestVotes(votes);
    if (highest === undefined) return undefined;
    const { at, votes: last } = highest;
    // Spec rule "campaign: it judges fast votes by the quorums of their own era"
    const eraQuorums = this.quorumsOfEra(eraOf(at));
    if (eraQuorums === undefined) return votesByValue(last, sameValue)[0]?.value;
    const names = eraQuorums.among(replied);
    const votesByName = new Map<string, Entry>();
    for (const node of names) {
      const value = last.get(eraQuorums.keyOf(node));
      if (value !== undefined) votesByName.set(node, value);
    }
    return pickAt(at, votesByName, names, eraQuorums.quorum, sameValue).value;
  }
}
