import type { Step } from '@synod/core/consensus';
import { compareSteps } from '@synod/core/internal';
import type { FastQuorumSystem } from './quorums.js';

/** An acceptor's last vote, which is also its highest. */
export interface LastVote<Value> {
  readonly at: Step;
  readonly value: Value;
}

/** The result of phase 1: the constraint on the value to propose. */
export interface PickResult<Value> {
  /** True if only `value` may be proposed, because it may have been chosen. If false, any value may be proposed. */
  readonly forced: boolean;
  /**
   * The value that must be proposed if `forced` is true. Otherwise the value with the most votes, which is the best one to propose.
   * Undefined if there were no votes.
   */
  readonly value: Value | undefined;
}

/** An equality test for values, which need not be the same object. */
export type ValueEquality<Value> = (one: Value, other: Value) => boolean;

/** The votes for one value. */
export interface VotesFor<Value> {
  readonly value: Value;
  readonly voters: ReadonlySet<string>;
}

const FREE: PickResult<never> = { forced: false, value: undefined };

/**
 * Picks the value to propose after phase 1. `replies` holds the last vote of every acceptor in a phase-1 quorum, or undefined for one that
 * had not voted. Only votes at the highest reported round (step) count. (Lamport, Fast Paxos §2.2, "O4", and §3.2, Figure 2)
 */
export const pick = <Value>(
  replies: ReadonlyMap<string, LastVote<Value> | undefined>,
  quorum: FastQuorumSystem,
  valueEquality: ValueEquality<Value>,
): PickResult<Value> => {
  const highest = highestVotes(replies);
  return highest === undefined ? FREE : pickAt(highest.at, highest.votes, new Set(replies.keys()), quorum, valueEquality);
};

/** Returns the highest step among the acceptors' last votes, and the votes at that step. Undefined if there are no votes. */
export const highestVotes = <Value>(
  replies: ReadonlyMap<string, LastVote<Value> | undefined>,
): { readonly at: Step; readonly votes: ReadonlyMap<string, Value> } | undefined => {
  let at: Step | undefined;
  for (const vote of replies.values()) if (vote !== undefined && (at === undefined || compareSteps(vote.at, at) > 0)) at = vote.at;
  if (at === undefined) return undefined;
  const votes = new Map<string, Value>();
  for (const [node, vote] of replies) if (vote !== undefined && compareSteps(vote.at, at) === 0) votes.set(node, vote.value);
  return { at, votes };
};

/**
 * Picks the value to propose from the `votes` that the acceptors in `replied` reported for their highest voting round, `at`. If that round
 * is fast, a value is mandatory only if a fast quorum may have chosen it there. Earlier rounds need no check, because a fast round starts
 * only when any value is safe.
 */
export const pickAt = <Value>(
  at: Pick<Step, 'step'>,
  votes: ReadonlyMap<string, Value>,
  replied: ReadonlySet<string>,
  quorum: FastQuorumSystem,
  valueEquality: ValueEquality<Value>,
): PickResult<Value> => {
  const values = votesByValue(votes, valueEquality);
  const [top] = values;
  if (top === undefined) return FREE;
  // A classic step has only one value, which may have been chosen even if only one acceptor reported it.
  if ((at.step ?? 0) === 0) return { forced: true, value: top.value };
  const notReplied = quorum.members.filter((node) => !replied.has(node));
  const maybeChosen = values.find(({ voters }) => quorum.isFast(new Set([...voters, ...notReplied])));
  return maybeChosen === undefined ? { forced: false, value: top.value } : { forced: true, value: maybeChosen.value };
};

/**
 * Groups votes by value, sorted by descending number of votes. Ties go to the value of the acceptor with the lowest name. The same votes
 * always give the same order, so acceptors agree in uncoordinated recovery.
 */
export const votesByValue = <Value>(votes: ReadonlyMap<string, Value>, valueEquality: ValueEquality<Value>): readonly VotesFor<Value>[] => {
  const values: { readonly value: Value; readonly voters: Set<string> }[] = [];
  for (const [node, value] of [...votes].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const known = values.find((one) => valueEquality(one.value, value));
    if (known === undefined) values.push({ value, voters: new Set([node]) });
    else known.voters.add(node);
  }
  return values.sort((a, b) => b.voters.size - a.voters.size);
};
