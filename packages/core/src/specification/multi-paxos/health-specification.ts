import { type Evidence, HEALTHY, isTrusted, transition } from '../../replication/health/health-transition.js';
import type { HealthCause, HealthState } from '../../status/replica-health.js';
import type { BoundedModel } from '../model-checker.js';
import type { Specification } from '../specification.js';
import { subsetsOf } from '../subsets.js';

/** The log's verdict on a batch that threw: its commands are skipped, or it stands. */
export type Verdict = 'skipped' | 'executed';

interface ReplicaState {
  state: HealthState;
  cause: HealthCause | undefined;
  /** The replica's progress with the batch. */
  effect: Verdict | 'none';
  /** True if it has executed the log entry that holds the verdict. */
  isPast: boolean;
  /** True if it has executed a later slot wrongly. */
  isWrong: boolean;
  /** True if it has ever reported that the batch throws. A report may arrive at any later time. */
  hasThrown: boolean;
}

/** The state of the specification of replica health, for one batch whose error may be local to a replica, and one later slot. */
export interface State {
  readonly replicas: Record<string, ReplicaState>;
  /** The verdicts that a leader was asked to log. Each may be chosen at any later time. */
  readonly requested: Record<Verdict, boolean>;
  verdict: Verdict | 'none';
  /** True if a skip was requested although a replica that responded had executed the batch. */
  overrulesKnownSuccess: boolean;
  /** True if a replica has installed a state that was known to be wrong, or that the verdict does not confirm. */
  hasCopiedBadState: boolean;
}

type At = { readonly at: string };

/** The steps of the health specification, with their parameters. */
export interface Steps {
  /** A replica executes the batch. With `skips`, it has found the verdict that skips the commands. */
  readonly apply: At & { readonly skips: boolean };
  /** The batch throws on a replica, and is rolled back. */
  readonly overflow: At;
  /** A replica that waits for a verdict tries the batch again: it has restarted, or found the verdict that skips the commands. */
  readonly resume: At;
  /** A leader is asked to skip the commands. `responded` lists the replicas whose reports the requester has received. */
  readonly cancel: { readonly responded: readonly string[] };
  /** A leader is asked to let the batch stand. */
  readonly uphold: Record<never, never>;
  readonly log: { readonly verdict: Verdict };
  /** A replica on which the batch threw decides to fetch another's state. */
  readonly repair: At;
  readonly copy: At & { readonly from: string };
  /** A replica executes the entry that holds the verdict. */
  readonly advance: At;
  /** A replica stops at that entry, because it has executed the commands that the verdict skips. */
  readonly stop: At;
  /** A replica executes the later slot wrongly. */
  readonly diverge: At;
  /** The replicas `by` contradict a replica's digest of the later slot. */
  readonly outvote: At & { readonly by: readonly string[] };
}

/**
 * Specification of replica health. Replicas change their state through the `transition` function that nodes run. `origin` is the batch's
 * own node, if it may answer its callers. (`RULES.md` §4.7, §13)
 */
export const healthSpecification = (names: readonly string[], origin?: string): Specification<State, Steps> => {
  const of = ({ replicas }: State, at: string): ReplicaState => replicas[at] as ReplicaState;
  const all = ({ replicas }: State): readonly ReplicaState[] => Object.values(replicas);
  const isMajority = ({ length }: readonly unknown[]): boolean => length > names.length / 2;
  const healthOf = ({ state, cause }: ReplicaState) => ({
    ...HEALTHY,
    status: { state, ...(cause && { cause }) },
  });
  const report = (replica: ReplicaState, evidence: Evidence): void => {
    const { status } = transition(healthOf(replica), evidence, { now: 0, next: 0, time: 0 });
    replica.state = status.state;
    replica.cause = status.cause;
  };
  const finding = (cause: HealthCause) => ({ cause, slot: 0, reason: '' });
  const hasExecuted = ({ effect }: ReplicaState): boolean => effect === 'executed';

  return {
    name: 'replica health',
    begin: () => ({
      replicas: Object.fromEntries(
        names.map((at) => [at, { state: 'serving', cause: undefined, effect: 'none', isPast: false, isWrong: false, hasThrown: false }]),
      ),
      requested: { skipped: false, executed: false },
      verdict: 'none',
      overrulesKnownSuccess: false,
      hasCopiedBadState: false,
    }),
    actions: {
      apply: {
        when: { 'the replica is serving': (state, { at }) => of(state, at).state === 'serving' },
        does: (state, { at, skips }) => {
          of(state, at).effect = skips ? 'skipped' : 'executed';
        },
      },
      overflow: {
        when: {},
        does: (state, { at }) => {
          of(state, at).hasThrown = true;
          report(of(state, at), { kind: 'suspected', ...finding('threw') });
        },
      },
      resume: { when: {}, does: (state, { at }) => report(of(state, at), { kind: 'cleared', cause: 'threw' }) },
      cancel: {
        when: {
          'a majority has thrown': (state, { responded }) => isMajority(responded.filter((at) => of(state, at).hasThrown)),
          "the batch's own node has thrown, if it may answer": (state, { responded }) =>
            origin === undefined || (responded.includes(origin) && of(state, origin).hasThrown),
          'no replica that responds has executed the batch': (state, { responded }) => !responded.some((at) => hasExecuted(of(state, at))),
        },
        does: (state, { responded }) => {
          state.requested.skipped = true;
          state.overrulesKnownSuccess ||= responded.some((at) => hasExecuted(of(state, at)));
        },
      },
      uphold: {
        when: { 'a replica has executed the batch': (state) => all(state).some(hasExecuted) },
        does: (state) => {
          state.requested.executed = true;
        },
      },
      log: {
        when: { 'it is the first verdict': ({ verdict }) => verdict === 'none' },
        does: (state, { verdict }) => {
          state.verdict = verdict;
        },
      },
      repair: {
        when: { 'the log has upheld the batch': ({ verdict }) => verdict === 'executed' },
        does: (state, { at }) => report(of(state, at), { kind: 'confirmed', ...finding('threw'), donors: names }),
      },
      copy: {
        when: {
          'the donor has executed the verdict, or the batch that it upholds': (state, { from }) =>
            of(state, from).isPast || (state.verdict === 'executed' && of(state, from).effect !== 'none'),
          "the donor's state is trusted": (state, { from }) => isTrusted(healthOf(of(state, from))),
        },
        does: (state, { at, from }) => {
          const { effect, isPast, isWrong, cause } = of(state, from);
          state.hasCopiedBadState ||= effect !== state.verdict || cause === 'outvoted';
          Object.assign(of(state, at), { effect, isPast, isWrong });
          report(of(state, at), { kind: 'installed' });
        },
      },
      advance: {
        when: { 'its state agrees with the verdict': (state, { at }) => of(state, at).effect === state.verdict },
        does: (state, { at }) => {
          of(state, at).isPast = true;
        },
      },
      stop: { when: {}, does: (state, { at }) => report(of(state, at), { kind: 'fatal', ...finding('executed alone'), error: undefined }) },
      diverge: {
        when: {},
        does: (state, { at }) => {
          of(state, at).isWrong = true;
        },
      },
      outvote: {
        when: { 'a majority has another digest': (_, { by }) => isMajority(by) },
        does: (state, { at, by }) => {
          report(of(state, at), { kind: 'suspected', ...finding('outvoted') });
          report(of(state, at), { kind: 'confirmed', ...finding('outvoted'), donors: by });
        },
      },
    },
    invariants: {
      'a replica that has passed the verdict agrees with it': (state) =>
        all(state).every(({ isPast, effect }) => !isPast || effect === state.verdict),
      'a skipped command threw on a majority': (state) =>
        !state.requested.skipped || isMajority(all(state).filter(({ hasThrown }) => hasThrown)),
      // A node tries the batch again only after a restart, which its callers do not survive, or after a verdict.
      'a batch that its own node has answered is never skipped': (state) =>
        origin === undefined || !state.requested.skipped || !hasExecuted(of(state, origin)) || of(state, origin).hasThrown,
      'a skip overrules only a success that its requester could not know': (state) => !state.overrulesKnownSuccess,
      'a replica that is blocked by a throw holds no effect of the batch': (state) =>
        all(state).every(({ cause, effect }) => cause !== 'threw' || effect === 'none'),
      'a replica waits only for a state that exists, and that the log confirms': (state) =>
        !all(state).some((one) => one.state === 'repairing' && one.cause === 'threw') ||
        (state.verdict === 'executed' && all(state).some(hasExecuted)),
      'no replica copies a state that is unconfirmed or known to be wrong': (state) => !state.hasCopiedBadState,
      'a correct replica is not outvoted while only a minority is wrong': (state) =>
        isMajority(all(state).filter(({ isWrong }) => isWrong)) ||
        all(state).every(({ cause, isWrong }) => cause !== 'outvoted' || isWrong),
    },
    dangers: {
      'a skip overrules a silent replica': (state) => state.verdict === 'skipped' && all(state).some(hasExecuted),
      'both verdicts are requested': ({ requested }) => requested.skipped && requested.executed,
    },
  };
};

/** Builds a bounded model that tries every step that a replica can physically take. At most one replica diverges. */
export const healthWorld = (names: readonly string[]): BoundedModel<State, Steps> => {
  const where =
    (can: (replica: ReplicaState, state: State) => boolean) =>
    (state: State): At[] =>
      names.filter((at) => can(state.replicas[at] as ReplicaState, state)).map((at) => ({ at }));
  const isServing = ({ state }: ReplicaState): boolean => state === 'serving';
  const atBatch = where(({ effect }) => effect === 'none');
  const atVerdict = (one: ReplicaState, { verdict }: State): boolean =>
    isServing(one) && one.effect !== 'none' && !one.isPast && verdict !== 'none';
  const checking = where(({ state }) => state === 'checking');
  const past = where((one) => one.isPast && isServing(one));
  return {
    tries: {
      apply: (state) => atBatch(state).flatMap(({ at }) => [false, state.verdict === 'skipped'].map((skips) => ({ at, skips }))),
      overflow: where((one) => one.effect === 'none' && isServing(one)),
      resume: checking,
      cancel: () => Array.from(subsetsOf(names), (responded) => ({ responded })),
      uphold: () => [{}],
      log: ({ requested }) => (['skipped', 'executed'] as const).filter((verdict) => requested[verdict]).map((verdict) => ({ verdict })),
      repair: checking,
      copy: (state) => where((one) => one.state === 'repairing')(state).flatMap(({ at }) => names.map((from) => ({ at, from }))),
      advance: where(atVerdict),
      stop: where((one, state) => atVerdict(one, state) && one.effect !== state.verdict),
      diverge: (state) => (Object.values(state.replicas).some(({ isWrong }) => isWrong) ? [] : past(state)),
      outvote: (state) =>
        past(state).flatMap(({ at }) => {
          const others = where((one) => one.isPast && one.isWrong !== state.replicas[at]?.isWrong)(state).map((other) => other.at);
          return others.length === 0 ? [] : [{ at, by: others }];
        }),
    },
  };
};
