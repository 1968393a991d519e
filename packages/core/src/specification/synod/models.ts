import type { Ballot } from '../../consensus/ballot.js';
import { configPhaseOf } from '../../consensus/membership/reconfiguration-phase-numbering.js';
import type { BoundedModel } from '../model-checker.js';
import { fingerprint } from '../state-helpers.js';
import { subsetsOf } from '../subsets.js';
import type { State as ChangingState, Steps as ChangingSteps } from './changing-specification.js';
import { acceptorOf, includes, type Proposal, type State, type Steps } from './specification.js';

/** Bounds of a finite model of the Synod, for model checking. */
export interface SynodWorld {
  readonly acceptors: readonly string[];
  readonly ballots: readonly Ballot[];
  readonly values: readonly string[];
}

/** Builds a bounded model of the Synod in which every participant may attempt every possible step. */
export const synodWorld = ({ acceptors, ballots, values }: SynodWorld): BoundedModel<State, Steps> => {
  const proposals: readonly Proposal[] = ballots.flatMap((ballot) => values.map((value) => ({ ballot, value })));
  const atEach = <Said extends object>(all: readonly Said[]) => acceptors.flatMap((at) => all.map((step) => ({ at, ...step })));
  const promise = atEach(ballots.map((ballot) => ({ ballot })));
  const accept = subsetsOf(acceptors).flatMap((by) => proposals.map((proposal) => ({ by, ...proposal })));
  const accepted = atEach(proposals);
  return {
    // Repeating a step changes nothing.
    tries: {
      promise: (state) => promise.filter((step) => !includes(acceptorOf(state, step.at).promised, step)),
      accept: ({ proposed }) => accept.filter((step) => !includes(proposed, step)),
      accepted: (state) => accepted.filter((step) => !includes(acceptorOf(state, step.at).accepted, step)),
      learn: ({ learned }) => proposals.filter((step) => !includes(learned, step)),
    },
    // Symmetry reduction: acceptors differ only in their promises and votes.
    representative: (state) => {
      const ordered = acceptors.map((at) => acceptorOf(state, at)).map((acceptor) => ({ acceptor, key: fingerprint(acceptor) }));
      const renamed: State['acceptors'] = {};
      for (const [i, { acceptor }] of ordered.sort((one, other) => one.key - other.key).entries())
        renamed[acceptors[i] as string] = acceptor;
      return { ...state, acceptors: renamed };
    },
  };
};

/**
 * Builds a bounded model of the Synod with reconfiguration. Terms (phases of a membership change) may start up to the highest one that the
 * given ballots belong to. Acceptors are not interchangeable here, so there is no symmetry reduction.
 */
export const changingSynodWorld = (world: SynodWorld): BoundedModel<ChangingState, ChangingSteps> => {
  const last = Math.max(...world.ballots.map(({ round }) => configPhaseOf(round)));
  return { tries: { ...synodWorld(world).tries, begin: ({ term }) => (term < last ? [{ term: term + 1 }] : []) } };
};
