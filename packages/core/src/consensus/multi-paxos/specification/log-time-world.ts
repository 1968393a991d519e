import type { World } from '../../../specification/explore.js';
import { subsetsOf } from '../../../specification/subsets.js';
import { acceptorOf, dayOf, type LogTimes, type State, type Steps, toldBy } from './log-time-specification.js';

/** What there is in a small world of clocks. */
export interface LogTimeWorld extends LogTimes {
  /** What happens to the clocks of one acceptor. */
  readonly fault?: { readonly at: string; readonly is: 'jumps' | 'stands still'; readonly by: number } | undefined;
  /** One entry may be under way for a tick. */
  readonly late?: boolean;
}

/** A small world in which clocks disagree. */
export const logTimeWorld = ({ clocks, quorum, tick, most, fault, late = false }: LogTimeWorld): World<State, Steps> => {
  const acceptors = Object.keys(clocks);
  const up = (state: State): readonly string[] => acceptors.filter((at) => acceptorOf(state, at).isUp);
  const off = Math.max(tick, ...Object.values(clocks).map(Math.abs), Math.abs(fault?.by ?? 0));
  const groups = subsetsOf(acceptors);
  const here = (state: State, ...sizes: readonly number[]) =>
    groups.filter((by) => sizes.includes(by.length) && by.every((at) => acceptorOf(state, at).isUp));

  const isAheadOf = (state: State, by: readonly string[], time: number): boolean => by.some((at) => acceptorOf(state, at).log > time);

  return {
    tries: {
      pass: (state) => {
        const { leader } = state;
        const canStop = fault?.is === 'stands still' && acceptorOf(state, fault.at).isUp && acceptorOf(state, fault.at).day > -fault.by;
        return [undefined, ...(canStop ? [fault.at] : [])].flatMap((stops) => {
          if (leader === undefined) return [{ stops }];
          const { time, at } = leader;
          const times = stops === at ? [time - tick] : [time - most, time, time + most, dayOf(state)];
          return [...new Set(times)].map((each) => ({ time: each, stops }));
        });
      },
      set: (state) => (fault?.is === 'jumps' && acceptorOf(state, fault.at).day === 0 ? [{ at: fault.at, day: fault.by }] : []),
      crash: (state) => up(state).map((at) => ({ at })),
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
          const times = new Set([Math.max(state.last, toldBy(state, by)), toldBy(state, by), Math.max(...told), state.last]);
          return up(state).flatMap((at) => [...times].map((time) => ({ at, by, time })));
        }),
      vote: (state) => {
        const { leader, last } = state;
        if (leader === undefined) return [];
        return here(state, quorum - 1, quorum).flatMap((by) => [
          ...[true, false].map((saves) => ({ by, time: leader.time, learns: true, saves })),
          { by, time: last, learns: true, saves: true },
          ...(isAheadOf(state, by, leader.time) ? [{ by, time: leader.time, learns: false, saves: false }] : []),
          ...(late && state.areRight && last === leader.time - tick ? [{ by, time: last, learns: true, saves: true, isLate: true }] : []),
        ]);
      },
    },
    // What is long ago makes no difference any more.
    representative: (state) => ({
      ...state,
      last: Math.max(state.last, -3 * off),
      latest: Math.min(state.latest, 3 * off),
    }),
  };
};
