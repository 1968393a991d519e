import { lowerMedian, majorityRange } from '../../consensus/log-clock.js';
import type { Specification } from '../specification.js';

/** An acceptor's clocks. Times are offsets from real time, so they stay constant while clocks are correct. */
export interface Acceptor {
  readonly isUp: boolean;
  /** The acceptor's wall clock. */
  readonly day: number;
  /** The acceptor's estimate of log time: the time of the newest entry that it voted for, plus the uptime that has elapsed since. */
  readonly log: number;
  /**
   * How far log time was ahead of the acceptor's wall clock when it voted, as persisted. It restores the estimate of log time after a
   * restart.
   */
  readonly ahead: number;
  /** True if the acceptor's estimate of log time is up to date: it comes from voting for the last chosen entry, or for a later entry. */
  readonly isCurrent: boolean;
}

/** The state of the log time model. All objects in it are frozen, except the `acceptors` record. */
export interface State {
  readonly acceptors: Record<string, Acceptor>;
  /** The leader's node and log time. */
  leader: { readonly at: string; readonly time: number } | undefined;
  /** The timestamp of the last chosen log entry, minus the current real time. */
  last: number;
  /** The upper bound on the current log time. Above it, a key with a time to live (a lease) that was already granted would expire early. */
  latest: number;
  /** True if no time fault has occurred so far: no clock was ever wrong, and no acceptor voted for a delayed entry within the tolerance. */
  areRight: boolean;
  /**
   * A log entry that only a minority voted for, with its timestamp. `isSuperseded` is true once an entry of a later leader is chosen in an
   * earlier slot.
   */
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
  /** The wall clock of node `at` jumps to `day`, an offset from real time. */
  readonly set: At & { readonly day: number };
  /** All machines are suspended for a tick. If `counts`, the acceptors add it to their estimates. If `resigns`, the leader steps down. */
  readonly suspend: { readonly counts: boolean; readonly resigns: boolean };
  readonly crash: At;
  /** An acceptor restarts. `log` is its new estimate of log time. */
  readonly start: At & { readonly log: number };
  /** A node becomes leader with the promises of the acceptors `by`, and continues from log time `time`. */
  readonly lead: At & { readonly by: readonly string[]; readonly time: number; readonly countsUnchosen?: boolean };
  /**
   * The acceptors `by` vote for an entry with the timestamp `time`, which is outdated if the leader recovered the entry in phase 1. If
   * `learns`, they adopt `time` as their estimate of log time. If `saves`, they persist its offset from their wall clock. If `isLate`, the
   * entry is a new one from the leader, but was delayed in transit.
   */
  readonly vote: {
    readonly by: readonly string[];
    readonly time: number;
    readonly learns: boolean;
    readonly saves: boolean;
    readonly isLate?: boolean;
    /** True if the entry voted for stays unchosen, so that a later leader can find it in phase 1. */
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
   * Max amount by which log time may run ahead of or behind the leader's clock per tick: an eighth of a tick. A key with a time to live (a
   * lease) may expire early by as much.
   */
  readonly most: number;
  /** Max amount by which a delayed entry may be behind an acceptor's clocks, and still get its vote. 0 by default. */
  readonly tolerance?: number;
}

/**
 * Max number of concurrent time faults under which the log time invariants hold. Each wrong clock counts as one fault, and all delayed
 * entries that get a vote together count as one.
 */
export const MAX_TIME_FAULTS = 1;

const { freeze } = Object;

export const acceptorOf = ({ acceptors }: State, at: string): Acceptor => acceptors[at] as Acceptor;

/** Returns the lower median of the log time estimates that the acceptors `by` send with their promises. */
export const medianEstimateOf = (state: State, by: readonly string[]): number =>
  lowerMedian(by.map((at) => acceptorOf(state, at).log)) as number;

/**
 * Returns the highest timestamp that a new leader finds in the log: that of the last chosen entry or, if the step sets `countsUnchosen`,
 * that of a later entry that is not chosen.
 */
const foundTime = ({ last, unchosen }: State, { countsUnchosen }: Steps['lead']): number =>
  countsUnchosen && unchosen !== undefined ? Math.max(last, unchosen.time) : last;

/** Returns the time nearest to `time` that a majority of the wall clocks neither precedes nor follows. Only running acceptors report theirs. */
export const targetOf = ({ acceptors }: State, time: number): number => {
  const all = Object.values(acceptors);
  const clocks = all.flatMap(({ isUp, day }) => (isUp ? [day] : []));
  const [min = time, max = time] = majorityRange(clocks, all.length) ?? [];
  return Math.max(min, Math.min(max, time));
};

/**
 * Specification of log time, which state machines use to expire keys (called leases here). Log time continues from leader to leader across
 * any number of restarts, given at most `MAX_TIME_FAULTS` faults. (`RULES.md` §4.6)
 *
 * An acceptor that disagrees with an entry's timestamp cannot know whether the entry was delayed, or log time has fallen behind, as under
 * a leader whose clock paused. It does not vote until the leader's further messages show the latter. In this model, that is the vote for an
 * entry that is not late. Every vote thus sets the estimate, and no later leader steps over a lease.
 *
 * This model persists `ahead` on every change. A real acceptor may skip small changes, and is then off by that much after a restart.
 */
export const logTimeSpecification = ({ clocks, quorum, tick, most, tolerance = 0 }: LogTimes): Specification<State, Steps> => {
  /**
   * Returns the min and max drift of the leader's log time from real time during one tick. If the leader's clocks pause, it loses the whole
   * tick.
   */
  const driftRange = ({ leader }: State, { stops }: Steps['pass']): readonly [least: number, most: number] =>
    stops !== undefined && stops === leader?.at ? [-tick, -tick] : [-most, most];
  const change = (state: State, at: string, to: Partial<Acceptor>): void => {
    state.acceptors[at] = freeze({ ...acceptorOf(state, at), ...to });
  };
  const advance = (state: State): void => {
    state.last -= tick;
    state.latest += most;
    if (state.unchosen !== undefined) state.unchosen = freeze({ ...state.unchosen, time: state.unchosen.time - tick });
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
            const [lowest, highest] = driftRange(state, step);
            return leader === undefined || time === undefined || (time >= leader.time + lowest && time <= leader.time + highest);
          },
          'log time comes as near to a majority of the clocks as it may': (state, step) => {
            const { leader } = state;
            const { time } = step;
            if (leader === undefined || time === undefined) return true;
            const [lowest, highest] = driftRange(state, step);
            const target = targetOf(state, leader.time);
            const nearest = Math.max(leader.time + lowest, Math.min(leader.time + highest, target));
            return Math.abs(time - target) <= Math.abs(nearest - target);
          },
        },
        does: (state, { time, stops }) => {
          advance(state);
          if (state.leader !== undefined && time !== undefined) state.leader = freeze({ ...state.leader, time });
          if (stops === undefined) return;
          const { day, log } = acceptorOf(state, stops);
          change(state, stops, { day: day - tick, log: log - tick });
          state.areRight = false;
        },
      },

      suspend: {
        when: {
          'estimates include the time of a suspend': (_, { counts }) => counts,
          'the leader repeats phase 1 before its next command': (_, { resigns }) => resigns,
        },
        does: (state, { counts, resigns }) => {
          advance(state);
          state.leader = resigns ? undefined : state.leader && freeze({ ...state.leader, time: state.leader.time - tick });
          for (const [at, { isUp, log }] of Object.entries(state.acceptors)) if (isUp && !counts) change(state, at, { log: log - tick });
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
          // A new leader's log time must not exceed the estimate of some acceptor that voted for the last chosen entry. Every quorum has
          // one, but possibly as a minority, and the other estimates may be too high if log time has fallen behind since they were made.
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
          'not for a delayed entry that is outdated by both of their clocks': (state, { by, time, isLate }) =>
            !isLate || by.every((at) => time >= Math.min(acceptorOf(state, at).log, acceptorOf(state, at).day) - tolerance),
          // An acceptor must adopt a new entry's timestamp even if that lowers its estimate of log time. The entry may not be delayed, but
          // come from a leader whose clock paused, and that leader may grant a time to live (lease) based on it.
          'new entries tell the log time, even an earlier one than they had reckoned': ({ leader }, { time, learns }) =>
            learns || time !== leader?.time,
          'how far log time is ahead is durable before they answer, if that has changed': (state, { by, time, learns, saves }) =>
            saves || !learns || by.every((at) => time - acceptorOf(state, at).day === acceptorOf(state, at).ahead),
        },
        does: (state, { by, time, learns, saves, isLate, remains }) => {
          if (isLate === true && tick <= tolerance) state.areRight = false;
          for (const at of by)
            if (learns) change(state, at, { log: time, isCurrent: true, ...(saves && { ahead: time - acceptorOf(state, at).day }) });
          if (remains === true) state.unchosen = freeze({ time, isSuperseded: false });
          if (by.length < quorum || time !== state.leader?.time) return;
          // If the entry chosen now has an earlier timestamp than the pending unchosen entry, mark the unchosen entry as superseded: the
          // chosen one comes from a later leader that did not find it.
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
      'where the clocks are right, log time is right': ({ leader, areRight }) => leader === undefined || !areRight || leader.time === 0,
    },
  };
};
