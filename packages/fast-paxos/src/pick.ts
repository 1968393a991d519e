import { compareSteps, type Step } from '@synod/core/consensus';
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
  /** The forced value, or else the value with the most votes, which is the best one to propose. Undefined if there were no votes. */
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
 * Picks the value after phase 1. `told` holds the reply of every acceptor in a phase-1 quorum, which is undefined if that acceptor had not
 * voted. Only votes at the highest reported step count. (Lamport, Fast Paxos §2.2, "O4", and §3.2, Figure 2)
 */
export const pick = <Value>(
  told: ReadonlyMap<string, LastVote<Value> | undefined>,
  quorum: FastQuorumSystem,
  valueEquality: ValueEquality<Value>,
): PickResult<Value> => {
  let highest: Step | undefined;
  for (const vote of told.values())
    if (vote !== undefined && (highest === undefined || compareSteps(vote.at, highest) > 0)) highest = vote.at;
  if (highest === undefined) return FREE;
  const votes = new Map<string, Value>();
  for (const [node, vote] of told) if (vote !== undefined && compareSteps(vote.at, highest) === 0) votes.set(node, vote.value);
  return pickAt(highest, votes, new Set(told.keys()), quorum, valueEquality);
};

/**
 * Like `pick`, given the `votes` at the highest step `at` that the acceptors in `told` reported. At a fast step, any value was safe before
 * the first vote there: that is the precondition for opening such a step, or for moving to it from another.
 */
export const pickAt = <Value>(
  at: Pick<Step, 'step'>,
  votes: ReadonlyMap<string, Value>,
  told: ReadonlySet<string>,
  quorum: FastQuorumSystem,
  valueEquality: ValueEquality<Value>,
): PickResult<Value> => {
  const values = votesByValue(votes, valueEquality);
  const [most] = values;
  if (most === undefined) return FREE;
  // A classic step has only one value, which may have been chosen even if only one acceptor reported it.
  if ((at.step ?? 0) === 0) return { forced: true, value: most.value };
  const untold = quorum.members.filter((node) => !told.has(node));
  const may = values.find(({ voters }) => quorum.isFast(new Set([...voters, ...untold])));
  return may === undefined ? { forced: false, value: most.value } : { forced: true, value: may.value };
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
