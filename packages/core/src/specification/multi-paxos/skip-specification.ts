import type { BoundedModel } from '../explore.js';
import type { Specification } from '../specification.js';
import { subsetsOf } from '../subsets.js';

/**
 * A replica's durable status with respect to one chosen batch. `promised` means that it will not retry the batch, so that the batch can be
 * skipped.
 */
export type Stance = 'running' | 'quarantined' | 'promised' | 'executed';

/** The state of the skip specification. */
export interface State {
  readonly stances: Record<string, Stance>;
  /** The replicas that have ever announced a promise. An announcement may arrive at any later time. */
  announced: readonly string[];
  /** True if the mark was requested from a leader. It may be chosen at any later time. */
  isRequested: boolean;
  /** The unresponsive replicas that the operator overrode by forcing the skip. */
  ignored: readonly string[];
}

type At = { readonly at: string };

/** The steps of the skip specification, with their parameters. */
export interface Steps {
  /** The batch finishes at a replica, because its program was fixed, it has more memory, or it had died for another reason. */
  readonly finish: At;
  /**
   * A replica quarantines the batch: it starts after dying in the batch twice, or the batch throws after a crash and too few replicas count
   * for a mark.
   */
  readonly quarantine: At;
  /** A quarantined replica retries the batch: after a restart, after a timeout, or because another replica has executed it. */
  readonly retry: At;
  readonly pledge: At;
  /** The mark is requested based on the responses of the replicas in `answered`. */
  readonly skip: { readonly answered: readonly string[]; readonly force: boolean };
}

const union = (a: readonly string[], b: readonly string[]): readonly string[] => Object.freeze([...new Set([...a, ...b])].sort());

/**
 * Specification of when an operator may skip a chosen batch that never finishes (a poison batch). The mark itself is an ordinary log entry.
 * (`RULES.md` §4.9)
 */
export const skipSpecification = (replicas: readonly string[]): Specification<State, Steps> => {
  const becomes =
    (stance: Stance) =>
    (state: State, { at }: At): void => {
      state.stances[at] = stance;
    };
  const executed = ({ stances }: State): readonly string[] => replicas.filter((at) => stances[at] === 'executed');

  return {
    name: 'skipping a batch',
    begin: () => ({
      stances: Object.fromEntries(replicas.map((at) => [at, 'running'])),
      announced: Object.freeze([]),
      isRequested: false,
      ignored: Object.freeze([]),
    }),
    actions: {
      finish: {
        when: { 'the batch is not quarantined here': ({ stances }, { at }) => stances[at] === 'running' },
        does: becomes('executed'),
      },
      quarantine: {
        when: { 'it has no promise, and has not executed the batch': ({ stances }, { at }) => stances[at] === 'running' },
        does: becomes('quarantined'),
      },
      retry: {
        when: {
          'it has not promised, or another replica has executed the batch': (state, { at }) =>
            state.stances[at] === 'quarantined' || (state.stances[at] === 'promised' && executed(state).length > 0),
        },
        does: becomes('running'),
      },
      pledge: {
        when: { 'it has quarantined the batch': ({ stances }, { at }) => stances[at] === 'quarantined' },
        does: (state, { at }) => {
          state.stances[at] = 'promised';
          state.announced = union(state.announced, [at]);
        },
      },
      skip: {
        when: {
          'every replica that answers has promised': ({ announced }, { answered }) => answered.every((at) => announced.includes(at)),
          'all replicas answer, or the operator forces it': (_, { answered, force }) => force || answered.length === replicas.length,
        },
        does: (state, { answered, force }) => {
          state.isRequested = true;
          const silent = replicas.filter((at) => !answered.includes(at));
          if (force) state.ignored = union(state.ignored, silent);
        },
      },
    },
    invariants: {
      'nobody executes a skipped batch, unless a replica did whose silence was overridden': (state) =>
        !state.isRequested || executed(state).length === 0 || executed(state).some((at) => state.ignored.includes(at)),
      'a promise holds as long as nobody has executed the batch': (state) =>
        executed(state).length > 0 || state.announced.every((at) => state.stances[at] === 'promised'),
    },
    dangers: { 'the batch is skipped without force': ({ isRequested, ignored }) => isRequested && ignored.length === 0 },
  };
};

/** Builds a bounded model that tries every step of every replica, and every set of responders. */
export const skipWorld = (replicas: readonly string[]): BoundedModel<State, Steps> => {
  const each = () => replicas.map((at) => ({ at }));
  const skip = () => [...subsetsOf(replicas)].flatMap((answered) => [false, true].map((force) => ({ answered, force })));
  return { tries: { finish: each, quarantine: each, retry: each, pledge: each, skip } };
};
