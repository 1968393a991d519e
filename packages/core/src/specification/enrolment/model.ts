import type { BoundedModel } from '../model-checker.js';
import type { State, Steps } from './specification.js';

/** Builds a bounded model for checking cluster bootstrap (`formationSpecification`), in which each disk is lost at most `losses` times. */
export const formationWorld = (names: readonly string[], losses: number): BoundedModel<State, Steps> => {
  const isUnformed = ({ founders }: State, at: string): boolean => founders[at]?.isFormed === false;
  const answers = names.flatMap((to) => names.filter((at) => at !== to).map((at) => ({ at, to })));
  return {
    tries: {
      answer: (state) => answers.filter(({ to }) => isUnformed(state, to)),
      form: (state) => names.filter((at) => isUnformed(state, at)).map((at) => ({ at })),
      lose: ({ founders }) => names.filter((at) => (founders[at]?.data ?? 0) <= losses).map((at) => ({ at })),
      replace: ({ lost }) => lost.map((at) => ({ at })),
    },
  };
};
