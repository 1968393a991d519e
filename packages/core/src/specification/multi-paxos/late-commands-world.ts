import type { BoundedModel } from '../explore.js';
import type { Entry, OpenSlot, State, Steps, Times } from './late-commands-specification.js';

/** Parameters of the bounded model of late requests. */
export interface LateCommandsWorld extends Times {
  /** Number of successive leaders. */
  readonly ballots: number;
  /** Max number of concurrently open slots. */
  readonly slots: number;
  /** Optional behaviours to model in addition to requests and leader changes. */
  readonly with: readonly ('failures' | 'questions')[];
}

/** Builds a bounded model in which commands arrive after their deadlines. */
export const lateCommandsWorld = ({
  deadline,
  election,
  ballots,
  slots: most,
  with: also,
}: LateCommandsWorld): BoundedModel<State, Steps> => {
  const end = deadline + 1 + (also.includes('failures') ? 2 * election : 0);
  /** True if the command has taken effect, so there is nothing left to explore. */
  const isOver = ({ happened }: State): boolean => happened !== undefined;
  const mayAppend = ({ reign, slots }: State): boolean =>
    reign.is === 'up' && slots.filter(({ proposed }) => proposed !== undefined).length < most;

  return {
    atOnce: ['conclude'],
    tries: {
      conclude: ({ late, never }) => (late > 0 && !never ? [{}] : []),

      pass: (state) => (state.now < end && !isOver(state) ? [{}] : []),

      lead: (state) =>
        state.reign.ballot < ballots && state.slots.length < most && !isOver(state) ? ways(state.slots).map((finds) => ({ finds })) : [],

      // Try a stale age, the true age, and the age measured by another node's clock.
      hear: ({ now, reign: { ballot, age, began }, never }) =>
        never || (now > deadline && !also.includes('questions'))
          ? []
          : [...new Set([0, age, now - began])].map((told) => ({ ballot, age: told })),

      send: ({ told, never }) =>
        told === undefined || never
          ? []
          : [-1, 0, 1]
              .map((more) => ({ ballot: told.ballot, until: told.age + deadline - told.at + more }))
              .filter(({ until }) => until >= 0),

      propose: (state) =>
        mayAppend(state) && !isOver(state)
          ? [
              ...Object.entries(state.sent).map(([ballot, { until }]) => ({ is: 'command', ballot: Number(ballot), until }) as const),
              ...Object.entries(state.asked).map(([ballot, until]) => ({ is: 'question', ballot: Number(ballot), until }) as const),
            ]
          : [],

      choose: ({ reign, slots, barrier }) => {
        const { is, first = 0 } = slots[0]?.proposed ?? {};
        if (reign.is !== 'up' || is === undefined) return [];
        const isLate = is === 'question' || (is === 'command' && first !== barrier);
        return isLate && also.includes('questions') ? [{ tells: first }, {}] : [{}];
      },

      ...(also.includes('failures') && {
        fail: ({ reign }: State) => (reign.is === 'up' ? (['suspended', 'down'] as const).map((how) => ({ how })) : []),
        goOn: () => [{}],
      }),

      ...(also.includes('questions') && {
        ask: ({ told, sent, never }: State) =>
          told === undefined || never
            ? []
            : [...new Set([0, sent[told.ballot]?.until ?? 0])].map((until) => ({ ballot: told.ballot, until })),
      }),
    },
    representative: (state) => forgetful(state, deadline),
  };
};

/** Returns every combination of votes that a new leader may find in these slots. */
const ways = (slots: readonly OpenSlot[]): readonly (readonly (Entry | undefined)[])[] =>
  slots.reduce<readonly (readonly (Entry | undefined)[])[]>(
    (before, { voted, proposed }) =>
      before.flatMap((finds) => [undefined, ...voted, ...(proposed === undefined ? [] : [proposed])].map((one) => [...finds, one])),
    [[]],
  );

/**
 * Normalizes the state by dropping values that are irrelevant after the deadline: when the leader started, and when the proposer learned of
 * it.
 */
const forgetful = (state: State, deadline: number): State => {
  const { now, reign, told } = state;
  if (now <= deadline) return state;
  return {
    ...state,
    reign: Object.freeze({ ...reign, began: now - reign.age }),
    told: told && Object.freeze({ ballot: told.ballot, age: 0, at: 0, isNew: false }),
  };
};
