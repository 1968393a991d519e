import type { Specification } from '../specification.js';

/** A voter's data directory: the one that the unsettled configuration lists, or another one under the same name. */
export type Directory = 'listed' | 'other';

export interface Voter {
  /** The directory that the operator must keep: the listed one, unless a replacement is requested. */
  readonly kept: Directory;
  /** The directories that have reported a snapshot of all slots below the floor. */
  readonly reported: Readonly<Record<Directory, boolean>>;
  /** True if the operator's directory was lost, or the listed one has returned after a request to replace it. */
  readonly hasFailed: boolean;
}

export interface State {
  readonly voters: Record<string, Voter>;
  isSettled: boolean;
}

type At = { readonly at: string };

export interface Steps {
  /** A snapshot becomes durable. Any machine may run under a voter's name. */
  readonly report: At & { readonly directory: Directory };
  /** The operator, or the node itself, declares the listed directory lost, and requests that the other one replace it. */
  readonly requestReplacement: At;
  /** A voter loses the directory that it must keep. The loss of any other directory is no failure, and may happen at any time. */
  readonly fail: At;
  /** The leader settles the era, and relies on the snapshots in these directories. */
  readonly settle: { readonly by: Readonly<Record<string, Directory>> };
}

const { freeze } = Object;

/** Specification of the snapshots that may complete a membership change. Fewer than `needed` voters fail. (`RULES.md` §4.5, E1 and E4) */
export const settlementSpecification = (names: readonly string[], needed: number): Specification<State, Steps> => {
  const voterOf = ({ voters }: State, at: string): Voter => voters[at] as Voter;
  const update = (state: State, at: string, change: Partial<Voter>): void => {
    state.voters[at] = freeze({ ...voterOf(state, at), ...change });
  };
  const initial: Voter = freeze({ kept: 'listed', reported: { listed: false, other: false }, hasFailed: false });

  return {
    name: 'settlement',
    begin: () => ({ voters: Object.fromEntries(names.map((at) => [at, initial])), isSettled: false }),

    actions: {
      report: {
        when: {},
        does: (state, { at, directory }) => update(state, at, { reported: { ...voterOf(state, at).reported, [directory]: true } }),
      },

      requestReplacement: {
        // After the settlement, a replacement is the next membership change.
        when: { 'the era is not settled': ({ isSettled }) => !isSettled },
        does: (state, { at }) => update(state, at, { kept: 'other' }),
      },

      fail: {
        when: { 'enough others have their data': (state) => names.filter((at) => voterOf(state, at).hasFailed).length + 1 < needed },
        does: (state, { at }) => update(state, at, { hasFailed: true }),
      },

      settle: {
        when: {
          'enough learners have reported a snapshot': (state, { by }) =>
            Object.entries(by).filter(([at, directory]) => voterOf(state, at).reported[directory]).length >= needed,
          'another directory counts only if its request to replace the listed one is pending': (state, { by }) =>
            Object.entries(by).every(([at, directory]) => directory === voterOf(state, at).kept),
        },
        does: (state) => {
          state.isSettled = true;
        },
      },
    },

    invariants: {
      'a settled era has its floor in a directory that is kept': ({ voters, isSettled }) =>
        !isSettled || Object.values(voters).some(({ kept, reported, hasFailed }) => !hasFailed && reported[kept]),
    },
  };
};
