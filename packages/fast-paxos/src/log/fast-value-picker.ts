import { compareSteps, type Entry, eraOf, type Step } from '@synod/core/consensus';
import type { JointQuorum, Picks, Vote } from '@synod/core/multi-paxos';
import { type LastVote, pickAt, votesByValue } from '../pick.js';
import type { FastQuorumSystem } from '../quorums.js';
import { sameValue } from './value.js';

/** The acceptors of one era, and their quorum system. */
interface EraQuorums {
  readonly quorum: FastQuorumSystem;
  /**
   * Returns the names of the era's acceptors that are in `counted`. `keyOf` maps a name to the key under which that acceptor is counted.
   */
  among(counted: ReadonlySet<string>): ReadonlySet<string>;
  keyOf(node: string): string;
}

/**
 * Picks the values to propose after phase 1, when acceptors may have voted for different entries at one step. (Fast Paxos §2.2, "O4")
 *
 * Whether a value may have been chosen at a step is determined by the quorums of that step's era, and only from the replies of that era's
 * acceptors. (`RULES.md` of core, §4.5, P3)
 */
export class FastValuePicker implements Picks {
  /** The last vote of each acceptor, by slot. */
  readonly #slots = new Map<number, Map<string, LastVote<Entry>>>();

  /** `askedIn` returns undefined for an era in which nothing more can be chosen in the slots that phase 1 covers. */
  constructor(private readonly askedIn: (era: number) => EraQuorums | undefined) {}

  /** Creates the picks for the phase 1 of a ballot that the acceptors in `electorate` promise. */
  static after(electorate: Pick<JointQuorum, 'of'>): FastValuePicker {
    // The cast is safe, because the protocol's `quorumsOf` created these quorum systems.
    return new FastValuePicker((era) => electorate.of(era) as EraQuorums | undefined);
  }

  add(node: string, { slot, ballot: at, entry: value }: Vote): void {
    let votes = this.#slots.get(slot);
    if (votes === undefined) this.#slots.set(slot, (votes = new Map()));
    const before = votes.get(node);
    if (before === undefined || compareSteps(at, before.at) > 0) votes.set(node, { at, value });
  }

  made(told: ReadonlySet<string>): ReadonlyMap<number, Entry> {
    const picks = new Map<number, Entry>();
    for (const [slot, votes] of this.#slots) {
      // Count only acceptors whose reply is complete. For the others it is unknown whether they voted.
      const answers = new Map([...votes].filter(([node]) => told.has(node)));
      const value = this.#pick(answers, told);
      if (value !== undefined) picks.set(slot, value);
    }
    return picks;
  }

  #pick(votes: ReadonlyMap<string, LastVote<Entry>>, told: ReadonlySet<string>): Entry | undefined {
    const highest = highestOf(votes.values());
    if (highest === undefined) return undefined;
    const last = new Map<string, Entry>();
    for (const [node, { at, value }] of votes) if (compareSteps(at, highest) === 0) last.set(node, value);
    const asked = this.askedIn(eraOf(highest));
    if (asked === undefined) return votesByValue(last, sameValue)[0]?.value;
    const names = asked.among(told);
    const named = new Map<string, Entry>();
    for (const node of names) {
      const value = last.get(asked.keyOf(node));
      if (value !== undefined) named.set(node, value);
    }
    return pickAt(highest, named, names, asked.quorum, sameValue).value;
  }
}

const highestOf = (votes: Iterable<LastVote<Entry>>): Step | undefined => {
  let highest: Step | undefined;
  for (const { at } of votes) if (highest === undefined || compareSteps(at, highest) > 0) highest = at;
  return highest;
};
