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
  /** True if the first call may be a suspect. */
  readonly hasSuspects?: boolean;
}

type Host = State['hosts'][number];

const hostsWhere = ({ hosts }: State, isWanted: (host: Host, index: number) => boolean): { host: number }[] =>
  hosts.flatMap((each, host) => (isWanted(each, host) ? [{ host }] : []));

const submittedCommits = ({ hosts }: State): Steps['commit'][] =>
  hosts.flatMap(({ submitted }, host) => submitted.map((_, index) => ({ host, index })));

/** Bounded model for checking `claimSpecification`. Any host may receive any call at any time, also again. */
export const claimModel = (bounds: ClaimBounds): BoundedModel<State, Steps> => {
  const { sessionLoss, hasExpiry = false, hasSuspects = false } = bounds;
  const hasTurnsLeft = ({ turns }: State): boolean => turns < bounds.turns;

  function* nextTurns(state: State): Iterable<Steps['runSync']> {
    if (!hasTurnsLeft(state)) return;
    for (const [host, { version, replica }] of state.hosts.entries())
      for (const call of state.calls.keys()) {
        // Calls that neither expire nor are suspects are interchangeable.
        if (call > state.turns && !hasExpiry && !hasSuspects) continue;
        for (const reloads of version === replica.version ? [true] : [true, false]) yield { host, call, reloads };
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
          for (const suspect of hasSuspects ? [undefined, 0] : [undefined])
            for (let position = 0; position <= state.queue.length; position++) yield { host, suspect, position };
      },
      release: (state) =>
        hostsWhere(state, ({ claim }) => claim !== undefined).flatMap(({ host: owner }) => state.hosts.map((_, host) => ({ host, owner }))),
      catchUp: (state) => hostsWhere(state, () => hasTurnsLeft(state)),
      *start(state) {
        for (const step of nextTurns(state))
          if (state.hosts[step.host]?.turn === undefined)
            for (const isRetry of hasSuspects && step.call === 0 ? [false, true] : [false]) yield { ...step, isRetry };
      },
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
