import {
  type Evidence,
  HEALTHY,
  type Health,
  isTrusted,
  TIE_BREAK_INTERVAL_MS,
  transition,
} from '../../replication/health/health-transition.js';
import type { BoundedModel } from '../model-checker.js';
import type { Specification } from '../specification.js';

/** A log entry at which all replicas hash their state. */
export interface Mark {
  readonly time: number;
  readonly leader: string;
  /** The only replica whose state differs from the others'. Undefined if all states differ. */
  readonly outlier: string | undefined;
}

interface ReplicaState {
  health: Health;
  /** Number of marks that the replica has executed, and so reported. */
  executed: number;
  /** The log times of the marks at which it began to copy the leader's state. */
  copiedAt: number[];
}

/** The state of the specification of comparisons. */
export interface State {
  readonly marks: Mark[];
  readonly replicas: Record<string, ReplicaState>;
  /** True if a replica has begun to copy the leader's state although a majority agreed, or might have. */
  hasOverruledMajority: boolean;
}

/** A replica, and the index of a mark. */
type Conclusion = { readonly at: string; readonly mark: number };

/** The steps of the specification of comparisons, with their parameters. */
export interface Steps {
  readonly mark: Mark;
  /** A replica executes the next mark, and reports its hash. */
  readonly hash: { readonly at: string };
  /** A replica concludes that the others outvote it. */
  readonly concede: Conclusion;
  /** A replica concludes that no state has a majority, and breaks the tie. */
  readonly tie: Conclusion;
  /** A replica installs and saves the state of a donor. */
  readonly replace: { readonly at: string };
  /** A replica gives up a tie-break, because the leader does not respond. */
  readonly abandon: { readonly at: string };
}

/**
 * Specification of the part of replica health that acts on state hashes. Any mark may have any outcome, as under a nondeterministic
 * program. Replicas change their state through the `transition` function that nodes run. (`RULES.md` §13)
 */
export const comparisonSpecification = (names: readonly string[]): Specification<State, Steps> => {
  const of = ({ replicas }: State, at: string): ReplicaState => replicas[at] as ReplicaState;
  const all = ({ replicas }: State): readonly ReplicaState[] => Object.values(replicas);
  const markOf = ({ marks }: State, index: number): Mark => marks[index] as Mark;
  const report = (state: State, at: string, evidence: Evidence): void => {
    const replica = of(state, at);
    replica.health = transition(replica.health, evidence, { now: 0, next: 0, time: markOf(state, replica.executed - 1).time });
  };
  const finding = { slot: 0, reason: '' };
  const isLatest = (state: State, { at, mark }: Conclusion): boolean => of(state, at).executed === mark + 1;
  const haveAllReported = (state: State, { mark }: Conclusion): boolean => all(state).every(({ executed }) => executed > mark);

  return {
    name: 'comparing states',
    begin: () => ({
      marks: [],
      replicas: Object.fromEntries(names.map((at) => [at, { health: HEALTHY, executed: 0, copiedAt: [] }])),
      hasOverruledMajority: false,
    }),
    actions: {
      mark: { when: {}, does: (state, mark) => void state.marks.push(mark) },
      hash: { when: {}, does: (state, { at }) => void of(state, at).executed++ },
      concede: {
        when: { 'the replica has executed no later mark': isLatest },
        does: (state, { at }) =>
          report(state, at, { kind: 'confirmed', cause: 'outvoted', ...finding, donors: names.filter((name) => name !== at) }),
      },
      tie: {
        when: {
          'every learner has reported': haveAllReported,
          'no state has a majority': (state, { mark }) => markOf(state, mark).outlier === undefined,
          'the replica has executed no later mark': isLatest,
        },
        does: (state, step) => {
          const { time, leader, outlier } = markOf(state, step.mark);
          const tieBreak = { time, donor: leader === step.at ? undefined : leader };
          report(state, step.at, { kind: 'split', cause: 'tied', ...finding, tieBreak });
          if (of(state, step.at).health.status.cause !== 'tied') return;
          of(state, step.at).copiedAt.push(time);
          state.hasOverruledMajority ||= outlier !== undefined || !haveAllReported(state, step);
        },
      },
      replace: {
        when: {},
        does: (state, { at }) => {
          for (const kind of ['installed', 'saved'] as const) report(state, at, { kind });
        },
      },
      abandon: { when: {}, does: (state, { at }) => report(state, at, { kind: 'cleared', cause: 'tied' }) },
    },
    invariants: {
      "the leader's state never overrules a possible majority": (state) => !state.hasOverruledMajority,
      'a replica that waits for a state has a donor that serves': (state) =>
        all(state).every(({ health }) => health.source?.donors.some((donor) => of(state, donor).health.status.state === 'serving') ?? true),
      "a replica copies the leader's state at most once per interval": (state) =>
        all(state).every(({ copiedAt }) => copiedAt.every((time, i) => time - (copiedAt[i - 1] ?? -Infinity) >= TIE_BREAK_INTERVAL_MS)),
      'a tie stops no node, and hides no state': (state) =>
        state.marks.some(({ outlier }) => outlier !== undefined) || all(state).every(({ health }) => isTrusted(health)),
    },
    dangers: {
      'a second tie is broken': (state) => all(state).some(({ copiedAt }) => copiedAt.length > 1),
    },
  };
};

/** Builds a bounded model whose log holds one of the given `marks` at each position. The peers' hashes may arrive at any later time. */
export const comparisonWorld = (names: readonly string[], marks: readonly (readonly Mark[])[]): BoundedModel<State, Steps> => {
  const where =
    (can: (replica: ReplicaState, state: State) => boolean) =>
    (state: State): { at: string }[] =>
      names.filter((at) => can(state.replicas[at] as ReplicaState, state)).map((at) => ({ at }));
  const isServing = ({ health }: ReplicaState): boolean => health.status.state === 'serving';
  /** A replica that has been repaired has discarded its hashes, so the model lets it conclude nothing more. */
  const conclusions = (state: State): Conclusion[] =>
    where((one) => isServing(one) && one.health.repairs.count === 0)(state).flatMap(({ at }) =>
      Array.from({ length: state.replicas[at]?.executed ?? 0 }, (_, mark) => ({ at, mark })),
    );
  return {
    tries: {
      mark: (state) => marks[state.marks.length] ?? [],
      hash: where((one, state) => isServing(one) && one.executed < state.marks.length),
      concede: (state) =>
        conclusions(state).filter(
          ({ at, mark }) => state.marks[mark]?.outlier === at && Object.values(state.replicas).every(({ executed }) => executed > mark),
        ),
      tie: conclusions,
      replace: where(({ health }, { replicas }) => health.source?.donors.some((at) => isTrusted(replicas[at]?.health ?? HEALTHY)) ?? false),
      abandon: where(({ health }) => health.status.cause === 'tied'),
    },
  };
};
