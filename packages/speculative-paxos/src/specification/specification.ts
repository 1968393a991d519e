import type { Specification } from '@synod/core/specification';
import type { Order } from '../acceptor/log-merge.js';
import { quorumSizes } from '../view-quorums.js';
import { append, commandsOf, emptyLog, hasPrefix, type Log, longestOf, prefixOf } from './log.js';

export interface Replica {
  /** The promised view. The replica executes nothing in a lower view. */
  readonly promised: number;
  /** The replica's current view. */
  readonly view: number;
  readonly log: Log;
  /** The prefix of the log that the replica knows to be chosen. */
  readonly known: Log;
}

/** A view, which is a ballot for the whole log. */
export interface View {
  readonly order: Order;
  readonly beginning: Log;
  /** The log that the view's leader has ordered, if the view uses leader ordering. */
  readonly ordered: Log;
}

/** The view and log that a replica reported when it promised a new view. */
export type ReplicaReport = Pick<Replica, 'view' | 'log'>;

/** The model state. Steps change only the state itself and its records keyed by replica or view. */
export interface State {
  readonly replicas: Record<string, Replica>;
  readonly views: Record<number, View>;
  /** The reports that came with promises, by view and replica. */
  readonly reports: Record<number, Readonly<Record<string, ReplicaReport>>>;
  /** The logs that each replica has ever executed, by view and replica. Only maximal logs are stored; their prefixes are implied. */
  readonly answers: Record<number, Readonly<Record<string, readonly Log[]>>>;
  /** The chosen logs that are not a prefix of another chosen log. There is exactly one if the protocol is correct. */
  chosen: readonly Log[];
  /** For each command whose proposer has stopped sending it, the commands that were already in some log at that moment. */
  ended: Readonly<Record<string, readonly string[]>>;
}

export interface Steps {
  /** A replica executes a command that the network delivered, or that the view's leader ordered next. */
  readonly execute: { readonly at: string; readonly command: string };
  /** The leader of a view orders a command. */
  readonly order: { readonly view: number; readonly command: string };
  /**
   * A node finds that a quorum has executed `log` in `view`, so that log is chosen. `by` holds the view and log of each replica's reply.
   */
  readonly choose: { readonly view: number; readonly log: Log; readonly by: Readonly<Record<string, ReplicaReport>> };
  /** A replica learns a chosen log, and rolls back any commands that diverge from it. */
  readonly learn: { readonly at: string; readonly log: Log };
  readonly promise: { readonly at: string; readonly view: number };
  /** The leader of a view has the reports of the replicas in `by`, and starts the view with this log. */
  readonly begin: { readonly view: number; readonly order: Order; readonly by: readonly string[]; readonly log: Log };
  /** A replica enters a view, with the view's initial log or one that another replica has reached in it. */
  readonly enter: { readonly at: string; readonly view: number; readonly log: Log };
  /** A replica restarts with `log`, and forgets which prefix of that log is chosen. */
  readonly restart: { readonly at: string; readonly log: Log };
  /** The node that proposed `command` has stopped, and no message that carries the command is still in flight. */
  readonly end: { readonly command: string };
}

const { freeze } = Object;

/**
 * Executable specification of Speculative Paxos: replicas execute commands as the network delivers them, and a log is chosen once a quorum
 * has executed it. (Ports, Li, Liu, Sharma and Krishnamurthy, Designing Distributed Systems Using Approximate Synchrony in Data Center
 * Networks; `RULES.md` describes the differences)
 */
export const speculativePaxosSpecification = (members: readonly string[]): Specification<State, Steps> => {
  const { majority, fast } = quorumSizes(members.length);

  const replicaOf = ({ replicas }: State, at: string): Replica => replicas[at] as Replica;
  const change = (state: State, at: string, changed: Partial<Replica>): Replica => {
    const before = replicaOf(state, at);
    const { promised = before.promised, view = before.view, log = before.log, known = before.known } = changed;
    return (state.replicas[at] = freeze({ promised, view, log, known }));
  };

  /** Records that a replica has executed its log in its view, and so may reply with that log. */
  const answer = ({ answers }: State, at: string, { view, log }: Replica): void => {
    const replies = answers[view] ?? {};
    if (replies[at]?.some((one) => hasPrefix(one, log))) return;
    answers[view] = freeze({ ...replies, [at]: longestOf([...(replies[at] ?? []), log]) });
  };

  const hasPromised = ({ reports }: State, view: number, by: readonly string[]): boolean =>
    by.every((at) => reports[view]?.[at] !== undefined);

  /**
   * For a view change, returns the newest view that any replica in `by` reported being in, with the logs of the replicas that were in it.
   */
  const newestOf = ({ reports, views }: State, { view, by }: Steps['begin']): View & { readonly logs: readonly Log[] } => {
    const all = by.flatMap((at) => reports[view]?.[at] ?? []);
    const newest = Math.max(...all.map((one) => one.view));
    return { ...(views[newest] as View), logs: all.filter((one) => one.view === newest).map(({ log }) => log) };
  };

  /** Returns the longest prefix of `log` that may be chosen under network ordering, because enough of the reported `logs` contain it. */
  const longestChosen = (log: Log, logs: readonly Log[], by: readonly string[]): Log =>
    log.before === undefined || logs.filter((one) => hasPrefix(one, log)).length >= fast + by.length - members.length
      ? log
      : longestChosen(log.before, logs, by);

  return {
    name: 'speculative-paxos',
    begin: () => {
      const none = emptyLog();
      return {
        replicas: Object.fromEntries(members.map((at) => [at, freeze({ promised: 0, view: 0, log: none, known: none })])),
        views: { 0: freeze({ order: 'network', beginning: none, ordered: none }) },
        ...{ reports: {}, answers: {}, chosen: [none], ended: freeze({}) },
      };
    },

    actions: {
      execute: {
        when: {
          'it has promised no other view': (state, { at }) => replicaOf(state, at).promised === replicaOf(state, at).view,
          'what the leader has ordered, if that orders': (state, { at, command }) => {
            const { view, log } = replicaOf(state, at);
            const { order, ordered } = state.views[view] as View;
            return order === 'network' || hasPrefix(ordered, append(log, command));
          },
        },
        does: (state, { at, command }) => answer(state, at, change(state, at, { log: append(replicaOf(state, at).log, command) })),
      },

      order: {
        when: { 'its leader orders': ({ views }, { view }) => views[view]?.order === 'leader' },
        does: ({ views }, { view, command }) => {
          const leaderView = views[view] as View;
          views[view] = freeze({ ...leaderView, ordered: append(leaderView.ordered, command) });
        },
      },

      choose: {
        when: {
          'each has said that': ({ answers }, { by }) =>
            Object.entries(by).every(([at, { view, log }]) => answers[view]?.[at]?.some((replies) => hasPrefix(replies, log)) === true),
          'of the same log, not of its last command': (_, { log, by }) => Object.values(by).every((one) => one.log === log),
          'in the same view': (_, { view, by }) => Object.values(by).every((one) => one.view === view),
          'they are a majority': (_, { by }) => Object.keys(by).length >= majority,
          'they are a fast quorum for what the network has ordered': ({ views }, { view, log, by }) => {
            const { order, beginning } = views[view] as View;
            return order === 'leader' || hasPrefix(beginning, log) || Object.keys(by).length >= fast;
          },
        },
        does: (state, { log }) => {
          state.chosen = longestOf([...state.chosen, log]);
        },
      },

      learn: {
        when: { 'that is chosen': ({ chosen }, { log }) => chosen.some((one) => hasPrefix(one, log)) },
        does: (state, { at, log: known }) => {
          const { log } = replicaOf(state, at);
          answer(state, at, change(state, at, { known, log: hasPrefix(log, known) ? log : known }));
        },
      },

      promise: {
        when: { 'it has promised no view as high': (state, { at, view }) => replicaOf(state, at).promised < view },
        does: (state, { at, view }) => {
          const { view: last, log } = change(state, at, { promised: view });
          state.reports[view] = freeze({ ...state.reports[view], [at]: freeze({ view: last, log }) });
        },
      },

      begin: {
        when: {
          'a majority has promised it': (state, { view, by }) => by.length >= majority && hasPromised(state, view, by),
          'it has not begun': ({ views }, { view }) => views[view] === undefined,
          'with all that their newest view began with': (state, step) => hasPrefix(step.log, newestOf(state, step).beginning),
          'with what may be chosen there, if the network ordered': (state, step) => {
            const { order, logs } = newestOf(state, step);
            return order === 'leader' || logs.every((log) => hasPrefix(step.log, longestChosen(log, logs, step.by)));
          },
          'with the longest log from there, if its leader ordered': (state, step) => {
            const { order, logs } = newestOf(state, step);
            const length = Math.max(...logs.map((log) => log.length));
            return order === 'network' || logs.some((log) => log.length === length && hasPrefix(step.log, log));
          },
          // The new view starts with no commands beyond those that may have been chosen. Proposers that still need other commands resend
          // them.
          'with nothing else': (state, step) => {
            const { order, beginning, logs } = newestOf(state, step);
            const known = order === 'leader' ? logs : logs.map((log) => longestChosen(log, logs, step.by));
            return [beginning, ...known].includes(step.log);
          },
        },
        does: ({ views }, { view, order, log }) => {
          views[view] = freeze({ order, beginning: log, ordered: log });
        },
      },

      enter: {
        when: {
          'it has promised no later view': (state, { at, view }) => replicaOf(state, at).promised <= view,
          'it was in none as late': (state, { at, view }) => replicaOf(state, at).view < view,
          'with what the view began with, or somebody has there': ({ views, answers }, { view, log }) =>
            views[view]?.beginning === log ||
            Object.values(answers[view] ?? {}).some((replies) => replies.some((one) => hasPrefix(one, log))),
          'with as many commands as it knows to be chosen': (state, { at, log }) => log.length >= replicaOf(state, at).known.length,
          'and with the same ones': (state, { at, log }) => {
            const { known } = replicaOf(state, at);
            return log.length < known.length || hasPrefix(log, known);
          },
        },
        does: (state, { at, view, log }) => answer(state, at, change(state, at, { promised: view, view, log })),
      },

      restart: {
        when: { 'with all that it has executed': (state, { at, log }) => replicaOf(state, at).log === log },
        does: (state, { at, log }) => {
          change(state, at, { log, known: prefixOf(log, 0) });
        },
      },

      end: {
        when: {},
        does: (state, { command }) => {
          const { answers, views, ended } = state;
          const logs = [
            ...Object.values(answers).flatMap((replies) => Object.values(replies).flat()),
            ...Object.values(views).map(({ ordered }) => ordered),
          ];
          state.ended = freeze({ ...ended, [command]: freeze([...new Set(logs.flatMap(commandsOf))].sort()) });
        },
      },
    },

    invariants: {
      'one log is chosen': ({ chosen }) => chosen.length === 1,
      'no replica rolls back a command that it knows to be chosen': ({ replicas }) =>
        Object.values(replicas).every(({ log, known }) => hasPrefix(log, known)),
      'an abandoned command is not ordered after a later one': ({ chosen, ended }) =>
        chosen.every((log) => {
          const commands = commandsOf(log);
          return Object.entries(ended).every(([command, begun]) =>
            commands.slice(0, Math.max(0, commands.indexOf(command))).every((before) => begun.includes(before)),
          );
        }),
    },
  };
};
