import { type Ballot, ballotName, compareBallots } from '../../consensus/ballot.js';
import { configPhaseOf } from '../../consensus/membership/reconfiguration-phase-numbering.js';
import type { BoundedModel } from '../model-checker.js';
import { fingerprint } from '../state-copy-and-hash.js';
import { acceptorOf, EMPTY_VALUE, phase1Value, type Round, roundOf, type State, type Steps, type Value } from './specification.js';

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
  const atEach = <Step>(steps: readonly Step[]) => acceptors.flatMap((at) => steps.map((step) => ({ ...step, at })));
  const nextOf = (ballot: Ballot): Ballot | undefined =>
    ballots.find(
      (other) =>
        other.node === ballot.node && compareBallots(other, ballot) > 0 && configPhaseOf(other.round) === configPhaseOf(ballot.round),
    );
  const tombstones = ({ rounds }: State): readonly Ballot[] =>
    Object.values(rounds).flatMap(({ ballot, value }) => (value?.isEmpty ? [ballot] : []));

  return {
    tries: {
      promise: (state) =>
        atEach(ballots.filter(({ round }) => configPhaseOf(round) <= state.term).map((ballot) => ({ ballot }))).filter(
          ({ at, ballot }) => roundOf(state, ballot).promises[at] === undefined,
        ),

      // Use all promises so far. Smaller quorums are covered by the runs in which the proposal precedes the other promises.
      propose: (state) =>
        ballots.flatMap((ballot) => {
          const by = Object.keys(roundOf(state, ballot).promises);
          const of = phase1Value(state, ballot, by);
          const values: readonly Value[] = [
            { id: ballotName(ballot), of, isEmpty: false },
            { id: ballotName(ballot), of: EMPTY_VALUE, isEmpty: false },
            ...(features.includes('reads') ? [of] : []),
            ...(features.includes('deletion') ? [{ id: ballotName(ballot), of, isEmpty: true }] : []),
          ];
          return values
            .filter(({ id }) => id !== roundOf(state, ballot).value?.id)
            .map((value) => ({
              ballot,
              by,
              value: Object.freeze(value),
              next: features.includes('next ballots') ? nextOf(ballot) : undefined,
            }));
        }),

      vote: (state) =>
        atEach(ballots.map((ballot) => roundOf(state, ballot))).flatMap(({ at, ballot, value, votes }) =>
          value === undefined || votes.includes(at) ? [] : [{ at, ballot, value }],
        ),

      ...(features.includes('deletion') && {
        forget: (state: State) => tombstones(state).flatMap(({ round }) => proposers.map((node) => ({ at: node, upTo: { round, node } }))),
        erase: (state: State) => atEach(tombstones(state).map((ballot) => ({ ballot, forgotten: state.forgotten }))),
      }),

      end: (state) => (state.term > 0 ? atEach([{ term: state.term }]).filter(({ at, term }) => acceptorOf(state, at).term < term) : []),
      begin: ({ term }) => (term < last ? [{ term: term + 1 }] : []),
    },
    ...(last === 0 && { representative: (state: State) => renamed(state, acceptors) }),
  };
};

/** Symmetry reduction: returns the state with its acceptors renamed into a canonical order by history, since they are interchangeable. */
const renamed = (state: State, acceptors: readonly string[]): State => {
  const rounds = Object.values(state.rounds).sort((one, other) => compareBallots(one.ballot, other.ballot));
  const print = (at: string): number =>
    fingerprint([acceptorOf(state, at), ...rounds.flatMap(({ promises, votes }) => [promises[at], votes.includes(at)])]);
  const ordered = acceptors.map((at) => ({ at, print: print(at) })).sort((one, other) => one.print - other.print);
  if (ordered.every(({ at }, i) => at === acceptors[i])) return state;
  const names = new Map(ordered.map(({ at }, i) => [at, acceptors[i] as string]));
  const rename = <Of>(record: Readonly<Record<string, Of>>): Record<string, Of> =>
    Object.fromEntries(Object.entries(record).map(([at, of]) => [names.get(at) as string, of]));
  const inRound = (round: Round): Round => ({
    ...round,
    promises: Object.freeze(rename(round.promises)),
    votes: Object.freeze(round.votes.map((at) => names.get(at) as string).sort()),
  });
  return {
    ...state,
    acceptors: rename(state.acceptors),
    rounds: Object.fromEntries(rounds.map((round) => [ballotName(round.ballot), Object.freeze(inRound(round))])),
  };
};
