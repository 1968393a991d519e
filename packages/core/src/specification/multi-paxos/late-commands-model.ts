import type { BoundedModel } from '../model-checker.js';
import type { Entry, OpenSlot, State, Steps, Times } from './late-commands-specification.js';

/** Parameters of the bounded model in which a command may reach the leader after its deadline. */
export interface LateCommandsWorld extends Times {
  /** Number of successive leaders. */
  readonly ballots: number;
  /** Max number of log slots that may be proposed but not yet chosen at the same time. */
  readonly slots: number;
  /** Optional behaviours to model in addition to requests and leader changes. */
  readonly with: readonly ('failures' | 'questions')[];
}

/** Builds a bounded model in which commands arrive after their deadlines. */
export const lateCommandsWorld = ({
  deadline,
  election,
  ballots,
  slots: maxSlots,
  with: features,
}: LateCommandsWorld): BoundedModel<State, Steps> => {
  const end = deadline + 1 + (features.includes('failures') ? 2 * election : 0);
  /** True if the command has taken effect, so there is nothing left to explore. */
  const isOver = ({ happened }: State): boolean => happened !== undefined;
  const mayAppend = ({ reign, slots }: State): boolean =>
    reign.is === 'up' && slots.filter(({ proposed }) => proposed !== undefined).length < maxSlots;

  return {
    atOnce: ['conclude'],
    tries: {
      conclude: ({ late, never }) => (late > 0 && !never ? [{}] : []),

      pass: (state) => (state.now < end && !isOver(state) ? [{}] : []),

      lead: (state) =>
        state.reign.ballot < ballots && state.slots.length < maxSlots && !isOver(state)
          ? possibleFinds(state.slots).map((finds) => ({ finds }))
          : [],

      // Try three reports to the proposer of how long the leader has led: a stale one (0), the leader's own count, and one measured by
      // another node's clock.
      hear: ({ now, reign: { ballot, age, began }, never }) =>
        never || (now > deadline && !features.includes('questions'))
          ? []
          : [...new Set([0, age, now - began])].map((told) => ({ ballot, age: told })),

      send: ({ told, never }) =>
        told === undefined || never
          ? []
          : [-1, 0, 1]
              .map((offset) => ({ ballot: told.ballot, until: told.age + deadline - told.at + offset }))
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
        return isLate && features.includes('questions') ? [{ tells: first }, {}] : [{}];
      },

      ...(features.includes('failures') && {
        fail: ({ reign }: State) => (reign.is === 'up' ? (['suspended', 'down'] as const).map((how) => ({ how })) : []),
        goOn: () => [{}],
      }),

      ...(features.includes('questions') && {
        ask: ({ told, sent, never }: State) =>
          told === undefined || never
            ? []
            : [...new Set([0, sent[told.ballot]?.until ?? 0])].map((until) => ({ ballot: told.ballot, until })),
      }),
    },
    representative: (state) => normalize(state, deadline),
  };
};

/** Returns every possible result of a new leader's phase 1: for each unchosen slot, one of the entries proposed there, or none. */
const possibleFinds = (slots: readonly OpenSlot[]): readonly (readonly (Entry | undefined)[])[] =>
  slots.reduce<readonly (readonly (Entry | undefined)[])[]>(
    (before, { voted, proposed }) =>
      before.flatMap((finds) => [undefined, ...voted, ...(proposed === undefined ? [] : [proposed])].map((one) => [...finds, one])),
    [[]],
  );

/**
 * State-space reduction: once the command's deadline has passed, resets values that no longer matter: when the leader started, and when the
 * proposer learned of that leader.
 */
const normalize = (state: State, deadline: number): State => {
  const { now, reign, told } = state;
  if (now <= deadline) return state;
  return {
    ...state,
    reign: Object.freeze({ ...reign, began: now - reign.age }),
    told: told && Object.freeze({ ballot: told.ballot, age: 0, at: 0, isNew: false }),
  };
};
