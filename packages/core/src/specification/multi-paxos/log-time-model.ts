import type { BoundedModel } from '../model-checker.js';
import { subsetsOf } from '../subsets.js';
import { type Acceptor, acceptorOf, type LogTimes, medianEstimateOf, type State, type Steps, targetOf } from './log-time-specification.js';

/** Parameters of the bounded model of clocks. */
export interface LogTimeWorld extends LogTimes {
  /** The clock fault to inject at one acceptor. */
  readonly fault?: { readonly at: string; readonly is: 'jumps' | 'stands still'; readonly by: number } | undefined;
  /** True if the model may deliver one log entry to acceptors a tick late, so that its timestamp is outdated when they vote. */
  readonly late?: boolean;
  /** True if all machines may be suspended together. */
  readonly suspends?: boolean;
  /** The acceptors that may crash; all by default. Listing fewer keeps a five-node model tractable. */
  readonly crashing?: readonly string[];
  /** True if the model may leave one log entry with too few votes to be chosen, so that later leaders can find it in phase 1. */
  readonly unchosen?: boolean;
}

/** Builds a bounded model for checking the log time specification, in which the acceptors' wall clocks may disagree. */
export const logTimeWorld = ({
  clocks,
  quorum,
  tick,
  most,
  fault,
  late = false,
  suspends = false,
  crashing,
  unchosen = false,
}: LogTimeWorld): BoundedModel<State, Steps> => {
  const acceptors = Object.keys(clocks);
  const up = (state: State): readonly string[] => acceptors.filter((at) => acceptorOf(state, at).isUp);
  const maxOffset = Math.max(tick, ...Object.values(clocks).map(Math.abs), Math.abs(fault?.by ?? 0));
  const groups = subsetsOf(acceptors);
  /**
   * The acceptors that differ only in name: they have a correct clock and are not singled out for a fault. Symmetry reduction explores only
   * one ordering of them.
   */
  const symmetric = acceptors.filter((at) => at !== fault?.at && clocks[at] === 0 && (crashing === undefined || !crashing.includes(at)));
  const keyOf = (state: State, at: string): string => {
    const { isUp, day, log, ahead, isCurrent } = acceptorOf(state, at);
    return `${isUp} ${day} ${log} ${ahead} ${isCurrent} ${crashing === undefined && state.leader?.at === at}`;
  };
  /**
   * Returns the sets of running acceptors that have one of the given sizes. Of sets that differ only by swapping interchangeable acceptors,
   * only one is returned.
   */
  const runningSets = (state: State, ...sizes: readonly number[]) => {
    const twins = symmetric
      .slice(1)
      .flatMap((at, i) => (keyOf(state, at) === keyOf(state, symmetric[i] as string) ? [[symmetric[i], at]] : []));
    const isMirror = (by: readonly string[]): boolean =>
      twins.some(([first = '', second = '']) => by.includes(second) && !by.includes(first));
    return groups.filter((by) => sizes.includes(by.length) && by.every((at) => acceptorOf(state, at).isUp) && !isMirror(by));
  };
  /**
   * Returns the running nodes to try as leader. Interchangeable nodes may be represented by one, since it matters which node leads only if
   * it can crash or its clock can pause.
   */
  const candidates = (state: State): readonly string[] =>
    up(state).filter((at) => crashing === undefined || !symmetric.includes(at) || at === symmetric[0]);

  const isAheadOf = (state: State, by: readonly string[], time: number): boolean => by.some((at) => acceptorOf(state, at).log > time);

  /**
   * State-space reduction: marks more acceptors as having voted for the last chosen entry (`isCurrent`), so that similar states become
   * equal. This is safe, because it only allows more steps. It marks those with the same log time estimate as a marked one, or all if a
   * quorum is so small that its lower median is its lowest estimate.
   */
  const merged = (state: State): State => {
    const currentAcceptors = symmetric.map((at) => acceptorOf(state, at)).filter(({ isCurrent }) => isCurrent);
    const marked = (one: Acceptor): Acceptor =>
      !one.isCurrent && (quorum <= 2 || currentAcceptors.some(({ log }) => log === one.log))
        ? Object.freeze({ ...one, isCurrent: true })
        : one;
    return { ...state, acceptors: Object.fromEntries(acceptors.map((at) => [at, marked(acceptorOf(state, at))])) };
  };
  const sorted = (state: State): State => {
    const { leader } = state;
    const order = [...symmetric].sort((a, b) => (keyOf(state, a) < keyOf(state, b) ? -1 : 1));
    const leads = leader && (crashing !== undefined && symmetric.includes(leader.at) ? symmetric[0] : symmetric[order.indexOf(leader.at)]);
    return {
      ...state,
      acceptors: Object.fromEntries(acceptors.map((at) => [at, acceptorOf(state, order[symmetric.indexOf(at)] ?? at)])),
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
          const times = stops === at ? [time - tick] : [time - most, time, time + most, targetOf(state, time)];
          return [...new Set(times)].map((each) => ({ time: each, stops }));
        });
      },
      suspend: () => (suspends ? [true, false].flatMap((counts) => [true, false].map((resigns) => ({ counts, resigns }))) : []),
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
        runningSets(state, quorum - 1, quorum).flatMap((by) => {
          const estimates = by.map((one) => acceptorOf(state, one).log);
          const times = new Set([Math.max(state.last, medianEstimateOf(state, by)), medianEstimateOf(state, by), state.last, ...estimates]);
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
        return runningSets(state, quorum - 1, quorum).flatMap((by) => [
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
    // State-space reduction: clamp timestamps that are so far from real time that their exact values no longer affect any step.
    representative: (state) => ({
      ...sorted(merged(state)),
      last: Math.max(state.last, -3 * maxOffset),
      latest: Math.min(state.latest, 3 * maxOffset),
      unchosen: state.unchosen && state.unchosen.time >= -maxOffset ? state.unchosen : undefined,
    }),
  };
};
