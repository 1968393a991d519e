import type { Specification } from '../../../specification/specification.js';
import { lowerMedian } from '../../log-clock.js';

/** Times are told less the real time, so they stay the same as long as clocks are right. */
export interface Acceptor {
  readonly isUp: boolean;
  /** Its time of day. */
  readonly day: number;
  /** What log time should be now: the time of the newest entry that it voted for, and what its monotonic clock has counted since. */
  readonly log: number;
  /** On its disk: by how much log time was ahead of its time of day when it voted. */
  readonly ahead: number;
  /** It has taken its log time from the last chosen entry, or from a later one. */
  readonly isCurrent: boolean;
}

/** All objects in it are frozen, but for the record. */
export interface State {
  readonly acceptors: Record<string, Acceptor>;
  /** Its node, and its log time. */
  leader: { readonly at: string; readonly time: number } | undefined;
  /** The time of the last entry. */
  last: number;
  /** If log time is later than that, it ends one of the leases early that were granted so far. */
  latest: number;
  /** No clock was ever wrong, and no vote late. */
  areRight: boolean;
  /** An entry that only a minority voted for. `isSuperseded`: a later leader has chosen an entry before it. */
  unchosen?: { readonly time: number; readonly isSuperseded: boolean } | undefined;
}

type At = { readonly at: string };

export interface Steps {
  /** A tick. `time`: that of the leader after it, if there is one. `stops`: a node whose clocks have stood still. */
  readonly pass: { readonly time?: number | undefined; readonly stops?: string | undefined };
  /** A time of day jumps. */
  readonly set: At & { readonly day: number };
  readonly crash: At;
  /** `log`: what it now takes log time for. */
  readonly start: At & { readonly log: number };
  /** A node leads by the promises of the acceptors `by`, and goes on from that log time. */
  readonly lead: At & { readonly by: readonly string[]; readonly time: number; readonly countsUnchosen?: boolean };
  /**
   * Acceptors vote for an entry of that time, which is an old one if the leader has found it. `learns`: whether that tells them the log time; `saves`: whether
   * it is durable then how far that is ahead. `isLate`: the entry is a new one of the leader, but was long under way.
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

/** Who there is, and how they count time. */
export interface LogTimes {
  /** The time of day of each acceptor in the beginning. */
  readonly clocks: Readonly<Record<string, number>>;
  /** So many acceptors, in phase 1 as in phase 2. */
  readonly quorum: number;
  readonly tick: number;
  /** In a tick, log time gains or loses at most that much on the clock of the leader: an eighth. A lease may end earlier by as much. */
  readonly most: number;
}

/** The invariants hold under this many faults at a time. Each wrong clock is one; late votes together are one. */
export const MAX_TIME_FAULTS = 1;

const { freeze } = Object;

export const acceptorOf = ({ acceptors }: State, at: string): Acceptor => acceptors[at] as Acceptor;

/** What the promises of these tell. */
export const toldBy = (state: State, by: readonly string[]): number => lowerMedian(by.map((at) => acceptorOf(state, at).log)) as number;

/** The latest time of the entries that a new leader counts. */
const foundTime = ({ last, unchosen }: State, { countsUnchosen }: Steps['lead']): number =>
  countsUnchosen && unchosen !== undefined ? Math.max(last, unchosen.time) : last;

/** The time of day, as far as the leader knows it. */
export const dayOf = ({ acceptors }: State): number =>
  lowerMedian(Object.values(acceptors).flatMap(({ isUp, day }) => (isUp ? [day] : []))) as number;

/**
 * Log time: state machines expire keys by it, which are called leases here. It continues from leader to leader, however often nodes restart, under
 * `MAX_TIME_FAULTS`. (`RULES.md` §4.6)
 *
 * Here `ahead` is written at every change. An acceptor may leave out small ones: after a restart, it is wrong by as much.
 */
export const logTimeSpecification = ({ clocks, quorum, tick, most }: LogTimes): Specification<State, Steps> => {
  /** By how much the leader's log time can change in a tick, less the real time. */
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
            const median = dayOf(state);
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
            step.time <= Math.max(foundTime(state, step), toldBy(state, step.by)),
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
          // To an acceptor, an entry that was long under way looks like one of a leader whose clock has stood still, and that one may grant a lease.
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
