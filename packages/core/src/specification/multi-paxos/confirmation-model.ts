import type { BoundedModel } from '../model-checker.js';
import { fingerprint } from '../state-helpers.js';
import type { State, Steps, Voter } from './confirmation-specification.js';

/** The bounds of a model of confirmation. */
export interface ConfirmationBounds {
  readonly slots: number;
  /** The highest round. */
  readonly rounds: number;
  /** Max number of replays that give another state. */
  readonly replays: number;
}

const OUTCOMES = ['x', 'y'];

const prefixesOf = (writes = ''): string[] => [...writes].map((_, i) => writes.slice(0, i + 1));
const statesOfLength = (length: number): string[] =>
  length === 0 ? [''] : statesOfLength(length - 1).flatMap((writes) => OUTCOMES.map((outcome) => writes + outcome));

/** Voters are interchangeable, because each carries its roles. */
const sorted = (voters: readonly Voter[]): Voter[] =>
  voters
    .map((voter) => ({ voter, key: fingerprint(voter) }))
    .sort((a, b) => Number(a.voter.isWitness) - Number(b.voter.isWitness) || a.key - b.key)
    .map(({ voter }) => voter);

/** Builds a bounded model in which each slot has two possible outcomes, and replicas vote as soon as they may. */
export const confirmationModel = ({ slots, rounds, replays }: ConfirmationBounds): BoundedModel<State, Steps> => {
  /** Returns the steps that `stepsOf` gives for each voter that satisfies `can`. */
  const each =
    <Step>(can: (voter: Voter) => boolean, stepsOf: (voter: Voter, state: State) => readonly Step[]) =>
    (state: State) =>
      state.voters.flatMap((voter, at) => (can(voter) ? stepsOf(voter, state).map((step) => ({ ...step, at })) : []));
  const isReplica = ({ isWitness }: Voter): boolean => !isWitness;
  const hasState = ({ state }: Voter): boolean => state !== undefined;
  const all = (states: readonly string[]) => states.map((writes) => ({ writes }));
  const sources = ({ voters }: State, can: (voter: Voter) => boolean) => voters.flatMap((voter, from) => (can(voter) ? [{ from }] : []));
  return {
    tries: {
      show: each(hasState, ({ state }, { shown }) => all(prefixesOf(state).filter((one) => !shown.some((other) => other.startsWith(one))))),
      execute: each(hasState, ({ state = '' }) => (state.length < slots ? all(OUTCOMES.map((outcome) => state + outcome)) : [])),
      recover: each(hasState, ({ state = '' }, { changedReplays }) =>
        (changedReplays < replays ? statesOfLength(state.length) : []).flatMap((writes) =>
          [false, true].map((losesVote) => ({ writes, losesVote })),
        ),
      ),
      vouch: each(hasState, ({ state = '', vote }) => (state.length >= vote.length && state !== vote ? [{}] : [])),
      witness: each(
        ({ isWitness }) => isWitness,
        ({ vote }, state) => sources(state, (voter) => isReplica(voter) && voter.vote !== vote && voter.vote !== ''),
      ),
      confirm: each(hasState, ({ state, confirmed }) => all(prefixesOf(state).slice(confirmed.length))),
      adopt: each(isReplica, ({ confirmed }, { voters }) =>
        [...new Set(voters.flatMap((voter) => prefixesOf(voter.confirmed).slice(confirmed.length)))].flatMap((writes) =>
          [false, true].map((retractsVote) => ({ writes, retractsVote })),
        ),
      ),
      transfer: each(isReplica, (voter, state) => sources(state, (donor) => donor !== voter && hasState(donor))),
      join: each(hasState, (voter, state) => sources(state, (other) => other !== voter && isReplica(other))),
      yield: each(isReplica, ({ promised }) => (promised < rounds ? [{ round: promised + 1 }] : [])),
      settle: ({ isSettled }) => (isSettled ? [] : [{}]),
      win: each(hasState, ({ promised, round }) => (promised > round ? [{}] : [])),
    },
    atOnce: ['show', 'vouch'],
    representative: (state) => ({ ...state, voters: sorted(state.voters) }),
  };
};
