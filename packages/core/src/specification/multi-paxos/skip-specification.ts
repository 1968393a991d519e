import type { BoundedModel } from '../model-checker.js';
import type { Specification } from '../specification.js';
import { subsetsOf } from '../subsets.js';

/**
 * A replica's durable status for a chosen batch that may crash it. It is executing the batch, has stopped at it (`quarantined`), has
 * pledged not to retry it so that it can be skipped (`promised`), or has executed it.
 */
export type Stance = 'running' | 'quarantined' | 'promised' | 'executed';

/** The state of the specification of skipping a poison batch, a chosen batch that replicas cannot finish executing. */
export interface State {
  readonly stances: Record<string, Stance>;
  /**
   * The replicas that have ever announced that they will not retry the batch that they cannot execute. An announcement may arrive at any
   * later time.
   */
  announced: readonly string[];
  /** True if a leader was asked to log the entry that skips the batch. That entry may be chosen at any later time. */
  isRequested: boolean;
  /** The replicas that had not responded when the operator forced the cluster to skip the batch that cannot be executed. */
  ignored: readonly string[];
}

type At = { readonly at: string };

/** The steps of the skip specification, with their parameters. */
export interface Steps {
  /**
   * A replica executes the batch successfully, because its program was fixed, it has more memory, or its earlier crash had another cause.
   */
  readonly finish: At;
  /**
   * A replica stops executing the log at the failing batch (quarantine). It does so after two replays have crashed in the batch, or
   * when the batch throws after a crash and too few replicas qualify to cancel it with a log entry.
   */
  readonly quarantine: At;
  /**
   * A replica that had stopped at the failing batch tries to execute it again: after a restart, after a timeout, or because another replica
   * has executed it.
   */
  readonly retry: At;
  readonly pledge: At;
  /**
   * A leader is asked to log an entry that skips the batch that cannot be executed. `answered` lists the replicas that have responded about
   * the skip; with `force`, some may be missing.
   */
  readonly skip: { readonly answered: readonly string[]; readonly force: boolean };
}

const union = (a: readonly string[], b: readonly string[]): readonly string[] => Object.freeze([...new Set([...a, ...b])].sort());

/**
 * Specification of when an operator may skip a chosen batch that never finishes (a poison batch). The skip itself is recorded by an
 * ordinary log entry, called a mark. (`RULES.md` §4.9)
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
