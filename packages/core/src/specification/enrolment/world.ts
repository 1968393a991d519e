import type { BoundedModel } from '../explore.js';
import type { State, Steps } from './specification.js';

/** Bounded model for checking `formationSpecification`, in which each disk is lost at most `losses` times. */
export const formationWorld = (names: readonly string[], losses: number): BoundedModel<State, Steps> => {
  const waits = ({ founders }: State, at: string): boolean => founders[at]?.isFormed === false;
  return {
    tries: {
      answer: (state) => names.filter((to) => waits(state, to)).flatMap((to) => names.filter((at) => at !== to).map((at) => ({ at, to }))),
      form: (state) => names.filter((at) => waits(state, at)).map((at) => ({ at })),
      lose: ({ founders }) => names.filter((at) => (founders[at]?.data ?? 0) <= losses).map((at) => ({ at })),
      replace: ({ lost }) => lost.map((at) => ({ at })),
    },
  };
};
