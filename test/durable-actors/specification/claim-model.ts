import type { BoundedModel } from '@synod/core/specification';
import type { State, Steps } from './claim-specification.js';

/** The bounds of a search. */
export interface ClaimBounds {
  readonly turns: number;
  readonly claims: number;
  /** How the first host may lose its session, once. */
  readonly sessionLoss?: 'lapse' | 'broken lease';
  /** True if the first call may expire. */
  readonly hasExpiry?: boolean;
  /** True if the first call may be retried. */
  readonly hasRetries?: boolean;
}

type Host = State['hosts'][number];

const hostsWhere = ({ hosts }: State, isWanted: (host: Host, index: number) => boolean): { host: number }[] =>
  hosts.flatMap((each, host) => (isWanted(each, host) ? [{ host }] : []));

const submittedCommits = ({ hosts }: State): Steps['commit'][] =>
  hosts.flatMap(({ submitted }, host) => submitted.map((_, index) => ({ host, index })));

/** Bounded model for checking `claimSpecification`. Any host may receive a call at any time. As `commitSpecification` requires, a first attempt runs at most once. */
export const claimModel = (bounds: ClaimBounds): BoundedModel<State, Steps> => {
  const { sessionLoss, hasExpiry = false, hasRetries = false } = bounds;
  const hasTurnsLeft = ({ turns }: State): boolean => turns < bounds.turns;

  function* nextTurns(state: State): Iterable<Steps['runSync']> {
    if (!hasTurnsLeft(state)) return;
    for (const host of state.hosts.keys()) {
      if (hasRetries) yield { host, call: 0, isRetry: true };
      // Calls that are not retried are interchangeable, so they run in order.
      const next = state.hasRunFirstAttempt.indexOf(false, Number(hasRetries));
      for (const call of hasRetries && !state.hasRunFirstAttempt[0] ? [0, next] : [next])
        if (call >= 0) yield { host, call, isRetry: false };
    }
  }

  /** Tries a step of the first host, during its first session, in a model with this kind of session loss. */
  const onSessionLoss =
    (kind: ClaimBounds['sessionLoss'], isWanted: (host: Host, isLive: boolean) => boolean) =>
    (state: State): { host: number }[] =>
      hostsWhere(state, (host, i) => i === 0 && sessionLoss === kind && host.session === 1 && isWanted(host, state.sessions[0] === 1));

  return {
    tries: {
      *claim(state) {
        if (state.claims >= bounds.claims || !hasTurnsLeft(state)) return;
        for (const { host } of hostsWhere(state, ({ claim }) => claim === undefined))
          for (let position = 0; position <= state.queue.length; position++) yield { host, position };
      },
      release: (state) =>
        hostsWhere(state, ({ claim }) => claim !== undefined).flatMap(({ host: owner }) => state.hosts.map((_, host) => ({ host, owner }))),
      catchUp: (state) => hostsWhere(state, () => hasTurnsLeft(state)),
      reload: (state) => hostsWhere(state, () => hasTurnsLeft(state)),
      grant: (state) =>
        hostsWhere(state, ({ claim, grant }) => claim !== undefined && grant === undefined && hasTurnsLeft(state)).flatMap(({ host }) =>
          [true, false].map((reloads) => ({ host, reloads })),
        ),
      start: (state) => [...nextTurns(state)].filter(({ host }) => state.hosts[host]?.turn === undefined),
      finish: ({ hosts }) =>
        hosts.flatMap(({ turn }, host) =>
          turn === undefined ? [] : (sessionLoss === 'broken lease' ? [true, false] : [true]).map((isLogged) => ({ host, isLogged })),
        ),
      abort: (state) => hostsWhere(state, ({ turn }) => turn !== undefined),
      runSync: nextTurns,
      commit: submittedCommits,
      commitExclusive: submittedCommits,
      reject: (state) => (hasTurnsLeft(state) ? submittedCommits(state) : []),
      confirmRead: (state) => hostsWhere(state, ({ read }) => read !== undefined),
      // A renewal changes nothing while the lease is valid.
      renew: onSessionLoss('lapse', ({ isLeaseValid }) => !isLeaseValid),
      extendLease: onSessionLoss('lapse', ({ renewal }) => renewal !== undefined),
      lapse: onSessionLoss('lapse', () => true),
      endSession: onSessionLoss('lapse', (_, isLive) => isLive),
      breakLease: onSessionLoss('broken lease', (_, isLive) => isLive),
      join: (state) => hostsWhere(state, (_, host) => state.sessions[host] === undefined),
      expire: () => (hasExpiry ? [{ call: 0 }] : []),
      forget: () => (hasExpiry ? [{ call: 0 }] : []),
    },
  };
};
