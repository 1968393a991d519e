import type { BoundedModel } from '../explore.js';
import { subsetsOf } from '../subsets.js';
import {
  type Acceptor,
  acceptorOf,
  type LogTimes,
  medianEstimateOf,
  type State,
  type Steps,
  timeOfDayOf,
} from './log-time-specification.js';

/** Parameters of the bounded model of clocks. */
export interface LogTimeWorld extends LogTimes {
  /** The clock fault to inject at one acceptor. */
  readonly fault?: { readonly at: string; readonly is: 'jumps' | 'stands still'; readonly by: number } | undefined;
  /** True if one entry may be delayed by a tick. */
  readonly late?: boolean;
  /** The acceptors that may crash; all by default. Listing fewer keeps a five-node model tractable. */
  readonly crashing?: readonly string[];
  /** True if one entry may remain unchosen, so that later leaders can find it. */
  readonly unchosen?: boolean;
}

/** A small world in which clocks disagree. */
export const logTimeWorld = ({
  clocks,
  quorum,
  tick,
  most,
  fault,
  late = false,
  crashing,
  unchosen = false,
}: LogTimeWorld): BoundedModel<State, Steps> => {
  const acceptors = Object.keys(clocks);
  const up = (state: State): readonly string[] => acceptors.filter((at) => acceptorOf(state, at).isUp);
  const off = Math.max(tick, ...Object.values(clocks).map(Math.abs), Math.abs(fault?.by ?? 0));
  const groups = subsetsOf(acceptors);
  /** Symmetric acceptors, which differ only in name, so one ordering of them represents all. */
  const alike = acceptors.filter((at) => at !== fault?.at && clocks[at] === 0 && (crashing === undefined || !crashing.includes(at)));
  const keyOf = (state: State, at: string): string => {
    const { isUp, day, log, ahead, isCurrent } = acceptorOf(state, at);
    return `${isUp} ${day} ${log} ${ahead} ${isCurrent} ${crashing === undefined && state.leader?.at === at}`;
  };
  /** Returns the sets of running acceptors with one of the given sizes, omitting symmetric duplicates. */
  const here = (state: State, ...sizes: readonly number[]) => {
    const twins = alike.slice(1).flatMap((at, i) => (keyOf(state, at) === keyOf(state, alike[i] as string) ? [[alike[i], at]] : []));
    const isMirror = (by: readonly string[]): boolean =>
      twins.some(([first = '', second = '']) => by.includes(second) && !by.includes(first));
    return groups.filter((by) => sizes.includes(by.length) && by.every((at) => acceptorOf(state, at).isUp) && !isMirror(by));
  };
  /** Returns the nodes to try as leader. The choice matters only if the leader can crash or its clock can pause. */
  const candidates = (state: State): readonly string[] =>
    up(state).filter((at) => crashing === undefined || !alike.includes(at) || at === alike[0]);

  const isAheadOf = (state: State, by: readonly string[], time: number): boolean => by.some((at) => acceptorOf(state, at).log > time);

  /**
   * Merges states by marking more acceptors as current, which only allows more steps. Marks the acceptors that agree with a current one, or
   * all if a quorum's lower median is its lowest estimate.
   */
  const merged = (state: State): State => {
    const known = alike.map((at) => acceptorOf(state, at)).filter(({ isCurrent }) => isCurrent);
    const marked = (one: Acceptor): Acceptor =>
      !one.isCurrent && (quorum <= 2 || known.some(({ log }) => log === one.log)) ? Object.freeze({ ...one, isCurrent: true }) : one;
    return { ...state, acceptors: Object.fromEntries(acceptors.map((at) => [at, marked(acceptorOf(state, at))])) };
  };
  const sorted = (state: State): State => {
    const { leader } = state;
    const order = [...alike].sort((a, b) => (keyOf(state, a) < keyOf(state, b) ? -1 : 1));
    const leads = leader && (crashing !== undefined && alike.includes(leader.at) ? alike[0] : alike[order.indexOf(leader.at)]);
    return {
      ...state,
      acceptors: Object.fromEntries(acceptors.map((at) => [at, acceptorOf(state, order[alike.indexOf(at)] ?? at)])),
      leader: leader && Object.freeze({ ...leader, at: leads ?? leader.at }),
    };
  };

  return {
    tries: {
      pass: (state) => {
        const { leader } = state;
        const canStop = fault?.is === 'stands still' && acceptorOf(state, fault.at).isUp && acceptorOf(state, fault.at).day > -fault.by;
        return [undefined, ...(canStop ? [fault.at] : [])].flatMap((stops) => {
          if (leader === undefined) return [{ stops }];
          const { time, at } = leader;
          const times = stops === at ? [time - tick] : [time - most, time, time + most, timeOfDayOf(state)];
          return [...new Set(times)].map((each) => ({ time: each, stops }));
        });
      },
      set: (state) => (fault?.is === 'jumps' && acceptorOf(state, fault.at).day === 0 ? [{ at: fault.at, day: fault.by }] : []),
      crash: (state) =>
        up(state)
          .filter((at) => crashing?.includes(at) ?? true)
          .map((at) => ({ at })),
      start: (state) =>
        acceptors
          .filter((at) => !acceptorOf(state, at).isUp)
          .flatMap((at) => {
            const { day, ahead } = acceptorOf(state, at);
            return [...new Set([day + ahead, day])].map((log) => ({ at, log }));
          }),
      lead: (state) =>
        here(state, quorum - 1, quorum).flatMap((by) => {
          const told = by.map((one) => acceptorOf(state, one).log);
          const times = new Set([Math.max(state.last, medianEstimateOf(state, by)), medianEstimateOf(state, by), state.last, ...told]);
          const found = state.unchosen && {
            time: Math.max(state.last, state.unchosen.time, medianEstimateOf(state, by)),
            countsUnchosen: true,
          };
          const starts = [...[...times].map((time) => ({ time })), ...(found ? [found] : [])];
          return candidates(state).flatMap((at) => starts.map((start) => ({ at, by, ...start })));
        }),
      vote: (state) => {
        const { leader, last } = state;
        if (leader === undefined) return [];
        return here(state, quorum - 1, quorum).flatMap((by) => [
          ...[true, false].map((saves) => ({ by, time: leader.time, learns: true, saves })),
          { by, time: last, learns: true, saves: true },
          ...(unchosen && by.length < quorum && !state.unchosen
            ? [{ by, time: leader.time, learns: true, saves: true, remains: true }]
            : []),
          ...(isAheadOf(state, by, leader.time) ? [{ by, time: leader.time, learns: false, saves: false }] : []),
          ...(late && state.areRight && last === leader.time - tick ? [{ by, time: last, learns: true, saves: true, isLate: true }] : []),
        ]);
      },
    },
    // Clamp times in the distant past, which no longer make a difference.
    representative: (state) => ({
      ...sorted(merged(state)),
      last: Math.max(state.last, -3 * off),
      latest: Math.min(state.latest, 3 * off),
      unchosen: state.unchosen && state.unchosen.time >= -off ? state.unchosen : undefined,
    }),
  };
};
