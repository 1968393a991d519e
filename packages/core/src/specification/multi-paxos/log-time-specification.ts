import { lowerMedian } from '../../consensus/log-clock.js';
import type { Specification } from '../specification.js';

/** An acceptor's clocks. Times are offsets from real time, so they stay constant while clocks are correct. */
export interface Acceptor {
  readonly isUp: boolean;
  /** The acceptor's wall clock. */
  readonly day: number;
  /**
   * The acceptor's estimate of log time: the time of the newest entry that it voted for, plus the time since elapsed on its monotonic
   * clock.
   */
  readonly log: number;
  /** The persisted offset of log time from the acceptor's wall clock at the time of its vote. */
  readonly ahead: number;
  /** True if the estimate is based on the last chosen entry or a later one. */
  readonly isCurrent: boolean;
}

/** The state of the log time model. All objects in it are frozen, except the `acceptors` record. */
export interface State {
  readonly acceptors: Record<string, Acceptor>;
  /** The leader's node and log time. */
  leader: { readonly at: string; readonly time: number } | undefined;
  /** The time of the last entry. */
  last: number;
  /** The latest log time that does not expire any lease granted so far early. */
  latest: number;
  /** True if no clock was ever wrong and no vote was late. */
  areRight: boolean;
  /** An entry that only a minority voted for. `isSuperseded`: a later leader has chosen an entry before it. */
  unchosen?: { readonly time: number; readonly isSuperseded: boolean } | undefined;
}

type At = { readonly at: string };

/** The steps of the log time specification, with their parameters. */
export interface Steps {
  /**
   * One tick passes. `time` is the leader's log time afterwards, if there is a leader. `stops` is a node whose clocks paused during the
   * tick.
   */
  readonly pass: { readonly time?: number | undefined; readonly stops?: string | undefined };
  /** A node's wall clock jumps. */
  readonly set: At & { readonly day: number };
  readonly crash: At;
  /** An acceptor restarts. `log` is its new estimate of log time. */
  readonly start: At & { readonly log: number };
  /** A node leads by the promises of the acceptors `by`, and goes on from that log time. */
  readonly lead: At & { readonly by: readonly string[]; readonly time: number; readonly countsUnchosen?: boolean };
  /**
   * The acceptors `by` vote for an entry stamped `time`, which is old if the leader found the entry in phase 1. `learns`: they update their
   * estimate of log time from it. `saves`: they persist its offset from their wall clock. `isLate`: the entry is a new one from the leader,
   * but was delayed in transit.
   */
  readonly vote: {
    readonly by: readonly string[];
    readonly time: number;
    readonly learns: boolean;
    readonly saves: boolean;
    readonly isLate?: boolean;
    /** True if the entry remains unchosen, so that a later leader can find it. */
    readonly remains?: boolean;
  };
}

/** Parameters of the log time specification: the acceptors and their clocks. */
export interface LogTimes {
  /** The initial wall clock of each acceptor. */
  readonly clocks: Readonly<Record<string, number>>;
  /** Quorum size, for both phase 1 and phase 2. */
  readonly quorum: number;
  readonly tick: number;
  /**
   * Max amount by which log time may gain or lose against the leader's clock in one tick: an eighth. A lease may expire early by as much.
   */
  readonly most: number;
}

/**
 * Max number of concurrent faults under which the invariants hold. Each wrong clock counts as one, and all late votes together count as
 * one.
 */
export const MAX_TIME_FAULTS = 1;

const { freeze } = Object;

export const acceptorOf = ({ acceptors }: State, at: string): Acceptor => acceptors[at] as Acceptor;

/** Returns the lower median of the log time estimates that the acceptors `by` send with their promises. */
export const medianEstimateOf = (state: State, by: readonly string[]): number =>
  lowerMedian(by.map((at) => acceptorOf(state, at).log)) as number;

/** The latest time of the entries that a new leader counts. */
const foundTime = ({ last, unchosen }: State, { countsUnchosen }: Steps['lead']): number =>
  countsUnchosen && unchosen !== undefined ? Math.max(last, unchosen.time) : last;

/** The time of day, as far as the leader knows it. */
export const timeOfDayOf = ({ acceptors }: State): number =>
  lowerMedian(Object.values(acceptors).flatMap(({ isUp, day }) => (isUp ? [day] : []))) as number;

/**
 * Specification of log time, which state machines use to expire keys (called leases here). Log time continues from leader to leader across
 * any number of restarts, given at most `MAX_TIME_FAULTS` faults. (`RULES.md` §4.6)
 *
 * This model persists `ahead` on every change. A real acceptor may skip small changes, and is then off by that much after a restart.
 */
export const logTimeSpecification = ({ clocks, quorum, tick, most }: LogTimes): Specification<State, Steps> => {
  /** Returns the range by which the leader's log time can change in one tick, relative to real time. */
  const gains = ({ leader }: State, { stops }: Steps['pass']): readonly [least: number, most: number] =>
    stops !== undefined && stops === leader?.at ? [-tick, -tick] : [-most, most];
  const change = (state: State, at: string, to: Partial<Acceptor>): void => {
    state.acceptors[at] = freeze({ ...acceptorOf(state, at), ...to });
  };

  return {
    name: 'log time',
    begin: () => ({
      acceptors: Object.fromEntries(
        Object.entries(clocks).map(([at, day]) => [at, freeze({ isUp: true, day, log: 0, ahead: -day, isCurrent: true })]),
      ),
      ...{ leader: undefined, last: 0, latest: 0, areRight: Object.values(clocks).every((day) => day === 0) },
    }),

    actions: {
      pass: {
        when: {
          'log time gains or loses little on the clock of the leader': (state, step) => {
            const { leader } = state;
            const { time } = step;
            const [lowest, highest] = gains(state, step);
            return leader === undefined || time === undefined || (time >= leader.time + lowest && time <= leader.time + highest);
          },
          'log time comes as near to the lower median of the clocks as it may': (state, step) => {
            const { leader } = state;
            const { time } = step;
            if (leader === undefined || time === undefined) return true;
            const [lowest, highest] = gains(state, step);
            const median = timeOfDayOf(state);
            const nearest = Math.max(leader.time + lowest, Math.min(leader.time + highest, median));
            return Math.abs(time - median) <= Math.abs(nearest - median);
          },
        },
        does: (state, { time, stops }) => {
          state.last -= tick;
          state.latest += most;
          if (state.unchosen !== undefined) state.unchosen = freeze({ ...state.unchosen, time: state.unchosen.time - tick });
          if (state.leader !== undefined && time !== undefined) state.leader = freeze({ ...state.leader, time });
          if (stops === undefined) return;
          const { day, log } = acceptorOf(state, stops);
          change(state, stops, { day: day - tick, log: log - tick });
          state.areRight = false;
        },
      },

      set: {
        when: {},
        does: (state, { at, day }) => {
          change(state, at, { day });
          state.areRight = false;
        },
      },

      crash: {
        when: {},
        does: (state, { at }) => {
          change(state, at, { isUp: false, log: 0 });
          if (state.leader?.at === at) state.leader = undefined;
        },
      },

      start: {
        when: {
          'by its time of day, and how far log time was ahead of that': (state, { at, log }) => {
            const { day, ahead } = acceptorOf(state, at);
            return log === day + ahead;
          },
        },
        does: (state, { at, log }) => change(state, at, { isUp: true, log }),
      },

      lead: {
        when: {
          'they are a quorum': (_, { by }) => by.length >= quorum,
          'from the last entry on': ({ last }, { time }) => time >= last,
          'superseded entries carry no log time': ({ unchosen }, { countsUnchosen }) => !countsUnchosen || unchosen?.isSuperseded === false,
          'no later than the lower median of what they tell': (state, step) =>
            step.time <= Math.max(foundTime(state, step), medianEstimateOf(state, step.by)),
          // Every quorum has one, but it may be a minority there. The others do not know whether log time has fallen back since they voted.
          'no later than the estimate of a voter of the last entry': (state, step) =>
            step.time <= foundTime(state, step) ||
            step.by.some((at) => acceptorOf(state, at).isCurrent && step.time <= acceptorOf(state, at).log),
          'no earlier than the lowest estimate': (state, { by, time }) => by.some((at) => time >= acceptorOf(state, at).log),
        },
        does: (state, { at, time }) => {
          state.leader = freeze({ at, time });
        },
      },

      vote: {
        when: {
          'old entries tell no log time': ({ leader }, { time, learns, isLate }) => !learns || isLate === true || time === leader?.time,
          // An acceptor cannot distinguish a delayed entry from one of a leader whose clock paused, and such a leader may grant a lease.
          'new entries tell the log time, even an earlier one than they had reckoned': ({ leader }, { time, learns }) =>
            learns || time !== leader?.time,
          'how far log time is ahead is durable before they answer, if that has changed': (state, { by, time, learns, saves }) =>
            saves || !learns || by.every((at) => time - acceptorOf(state, at).day === acceptorOf(state, at).ahead),
        },
        does: (state, { by, time, learns, saves, isLate, remains }) => {
          if (isLate === true) state.areRight = false;
          for (const at of by)
            if (learns) change(state, at, { log: time, isCurrent: true, ...(saves && { ahead: time - acceptorOf(state, at).day }) });
          if (remains === true) state.unchosen = freeze({ time, isSuperseded: false });
          if (by.length < quorum || time !== state.leader?.time) return;
          // An entry with an earlier time is that of a later leader, which began without the unchosen one.
          const { unchosen } = state;
          if (unchosen !== undefined) state.unchosen = time < unchosen.time ? freeze({ ...unchosen, isSuperseded: true }) : undefined;
          for (const at of Object.keys(state.acceptors)) change(state, at, { isCurrent: by.includes(at) });
          state.last = time;
          state.latest = Math.min(state.latest, time);
        },
      },
    },

    invariants: {
      'log time never goes back': ({ leader, last }) => leader === undefined || leader.time >= last,
      'no lease ends early': ({ leader, latest }) => leader === undefined || leader.time <= latest,
      'where the clocks are right and no vote is late, log time is right': ({ leader, areRight }) =>
        leader === undefined || !areRight || leader.time === 0,
    },
  };
};
