import type { Ballot } from '../../consensus/ballot.js';
import { configPhaseOf, eraOfPhase, isJointPhase } from '../../consensus/membership/reconfiguration-phase-numbering.js';
import { brokenRule, type Specification } from '../specification.js';
import { acceptorOf, type State as SynodState, type Steps as SynodSteps, synodSpecification } from './specification.js';

export interface State extends SynodState {
  /** The number of the latest term that has started. A term is a phase of a membership change, not a Raft term. */
  term: number;
}

export interface Steps extends SynodSteps {
  /** Reconfiguration: the replicated log that decides the Synod's membership starts a new term, which is a phase of a membership change. */
  readonly begin: { readonly term: number };
}

/** The quorum rules of the acceptors in one membership configuration (era). */
export interface Quorum {
  isPhase1(acceptors: ReadonlySet<string>): boolean;
  isPhase2(acceptors: ReadonlySet<string>): boolean;
}

const termAt = ({ ballot }: { readonly ballot: Ballot }): number => configPhaseOf(ballot.round);

/** Specification of the Synod (single-decree Paxos) with membership changes, which a separate replicated log decides. (`RULES.md` §3.6) */
export const changingSynodSpecification = (quorum: (era: number) => Quorum): Specification<State, Steps> => {
  const synod = synodSpecification({
    isPhase1: (acceptors, ballot) => {
      const term = termAt({ ballot });
      const era = eraOfPhase(term);
      return quorum(era).isPhase1(acceptors) && (!isJointPhase(term) || quorum(era - 1).isPhase1(acceptors));
    },
    isPhase2: (acceptors, ballot) => quorum(eraOfPhase(termAt({ ballot }))).isPhase2(acceptors),
  });
  const { accepted, learn } = synod.actions;

  return {
    ...synod,
    begin: () => ({ ...synod.begin(), term: 0 }),
    actions: {
      ...synod.actions,

      accepted: { ...accepted, when: { ...accepted.when, 'that term has begun': ({ term }, step) => termAt(step) <= term } },

      begin: {
        when: {
          'the value is chosen again, or a quorum of the acceptors before had accepted none when it promised to accept none there': (
            state,
            { term },
          ) => {
            const isChosenAgain = state.proposed.some((one) => termAt(one) === term - 1 && brokenRule(learn, state, one) === undefined);
            const hadNone = Object.keys(state.acceptors).filter((at) => {
              const { promised, accepted } = acceptorOf(state, at);
              return promised.some((one) => termAt(one) === term - 1) && accepted.every((one) => termAt(one) >= term - 1);
            });
            return isJointPhase(term) || isChosenAgain || quorum(eraOfPhase(term) - 1).isPhase1(new Set(hadNone));
          },
        },
        does: (state, { term }) => {
          state.term = term;
        },
      },
    },
  };
};
