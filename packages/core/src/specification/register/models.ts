import { type Ballot, ballotName, compareBallots } from '../../consensus/ballot.js';
import { configPhaseOf } from '../../consensus/membership/reconfiguration-phase-numbering.js';
import type { BoundedModel } from '../model-checker.js';
import { renameKeys } from '../rename-keys.js';
import { fingerprint } from '../state-helpers.js';
import { acceptorOf, EMPTY_VALUE, phase1Value, roundOf, type State, type Steps, type Value } from './specification.js';

/** Bounds of a finite model of one register, for model checking. */
export interface RegisterWorld {
  readonly acceptors: readonly string[];
  /** The ballots that may be used, in ascending order. */
  readonly ballots: readonly Ballot[];
  /**
   * Optional behaviors to explore in addition to promises, votes and changes: votes that also promise the proposer's next ballot, reads,
   * and key deletion.
   */
  readonly with?: readonly ('next ballots' | 'reads' | 'deletion')[];
}

/** Builds a bounded model of a register with the given acceptors and ballots, for model checking. */
export const registerWorld = ({ acceptors, ballots, with: features = [] }: RegisterWorld): BoundedModel<State, Steps> => {
  const proposers = [...new Set(ballots.map(({ node }) => node))];
  const last = Math.max(...ballots.map(({ round }) => configPhaseOf(round)));
  const promises = acceptors.flatMap((at) => ballots.map((ballot) => ({ at, ballot })));
  const nextOf = (ballot: Ballot): Ballot | undefined =>
    ballots.find(
      (other) =>
        other.node === ballot.node && compareBallots(other, ballot) > 0 && configPhaseOf(other.round) === configPhaseOf(ballot.round),
    );
  const tombstones = ({ rounds }: State): readonly Ballot[] =>
    Object.values(rounds)
      .filter(({ value }) => value?.isEmpty)
      .map(({ ballot }) => ballot);

  return {
    tries: {
      promise: (state) =>
        promises.filter(({ at, ballot }) => configPhaseOf(ballot.round) <= state.term && roundOf(state, ballot).promises[at] === undefined),

      // Use all promises so far. Smaller quorums are covered by the runs in which the proposal precedes the other promises.
      propose: (state) => {
        const steps: Steps['propose'][] = [];
        for (const ballot of ballots) {
          const round = roundOf(state, ballot);
          const by = Object.keys(round.promises);
          const of = phase1Value(state, ballot, by);
          const id = ballotName(ballot);
          const values: Value[] = [
            { id, of, isEmpty: false },
            { id, of: EMPTY_VALUE, isEmpty: false },
          ];
          if (features.includes('reads')) values.push(of);
          if (features.includes('deletion')) values.push({ id, of, isEmpty: true });
          const next = features.includes('next ballots') ? nextOf(ballot) : undefined;
          for (const value of values) if (value.id !== round.value?.id) steps.push({ ballot, by, value: Object.freeze(value), next });
        }
        return steps;
      },

      vote: (state) => {
        const steps: Steps['vote'][] = [];
        for (const { at, ballot } of promises) {
          const { value, votes } = roundOf(state, ballot);
          if (value !== undefined && !votes.includes(at)) steps.push({ at, ballot, value });
        }
        return steps;
      },

      ...(features.includes('deletion') && {
        forget: (state: State) => tombstones(state).flatMap(({ round }) => proposers.map((node) => ({ at: node, upTo: { round, node } }))),
        erase: (state: State) => tombstones(state).flatMap((ballot) => acceptors.map((at) => ({ at, ballot, forgotten: state.forgotten }))),
      }),

      end: (state) => acceptors.filter((at) => acceptorOf(state, at).term < state.term).map((at) => ({ at, term: state.term })),
      begin: ({ term }) => (term < last ? [{ term: term + 1 }] : []),
    },
    ...(last === 0 && { representative: (state: State) => renamed(state, acceptors) }),
  };
};

/** Symmetry reduction: returns the state with its acceptors renamed into a canonical order by history, since they are interchangeable. */
const renamed = (state: State, acceptors: readonly string[]): State => {
  const rounds = Object.values(state.rounds).sort((one, other) => compareBallots(one.ballot, other.ballot));
  const compareData = (one: unknown, other: unknown): number => (one === other ? 0 : fingerprint(one) - fingerprint(other));
  const ordered = acceptors.toSorted((one, other) => {
    let order = compareData(acceptorOf(state, one), acceptorOf(state, other));
    for (const { promises, votes } of rounds)
      order ||= compareData(promises[one], promises[other]) || Number(votes.includes(one)) - Number(votes.includes(other));
    return order;
  });
  if (ordered.every((at, i) => at === acceptors[i])) return state;
  const renamedRounds: State['rounds'] = {};
  for (const round of rounds)
    renamedRounds[ballotName(round.ballot)] = Object.freeze({
      ...round,
      promises: Object.freeze(renameKeys(round.promises, ordered, acceptors)),
      votes: acceptors.filter((_, i) => round.votes.includes(ordered[i] as string)).sort(),
    });
  return { ...state, acceptors: renameKeys(state.acceptors, ordered, acceptors), rounds: renamedRounds };
};
