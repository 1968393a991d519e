import type { Ballot } from '../../consensus/ballot.js';
import { configPhaseOf, eraOfPhase, isJointPhase } from '../../consensus/membership/config-phase.js';
import { brokenRule, type Specification } from '../specification.js';
import { acceptorOf, type State as SynodState, type Steps as SynodSteps, synodSpecification } from './specification.js';

export interface State extends SynodState {
  /** The latest term that has started. */
  term: number;
}

export interface Steps extends SynodSteps {
  /** The log that decides the membership starts a new term. */
  readonly begin: { readonly term: number };
}

/** The quorum rules of an era's acceptors. */
export interface Quorum {
  isPhase1(acceptors: ReadonlySet<string>): boolean;
  isPhase2(acceptors: ReadonlySet<string>): boolean;
}

const termAt = ({ ballot }: { readonly ballot: Ballot }): number => configPhaseOf(ballot.round);

/** Specification of the Synod with reconfiguration: its membership follows a log's. (`RULES.md` §3.6) */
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
