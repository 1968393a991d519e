import { type BoundedModel, fingerprint } from '@synod/core/specification';
import type { Order } from '../acceptor/log-merge.js';
import { quorumSizes } from '../quorums-and-leader-rotation.js';
import { append, commandsOf, hasPrefix, type Log, prefixOf } from './log.js';
import type { Replica, ReplicaReport, State, Steps, View } from './specification.js';

/** The parameters of a bounded model of Speculative Paxos. */
export interface SpeculativePaxosWorld {
  readonly members: readonly string[];
  readonly commands: readonly string[];
  /** For each view after the first, whether the network or the leader orders its commands. */
  readonly views: readonly Order[];
  /** For each view number, the replicas that may promise that view in a view change. Default: all. */
  readonly promising?: Readonly<Record<number, readonly string[]>>;
  /** True if replicas may restart. */
  readonly restarts?: boolean;
  /** The commands whose proposing node may stop for good, after which they are no longer sent. */
  readonly ending?: readonly string[];
}

/** Creates a bounded model of Speculative Paxos. */
export const speculativePaxosWorld = ({
  members,
  commands,
  views,
  promising,
  restarts,
  ending,
}: SpeculativePaxosWorld): BoundedModel<State, Steps> => {
  const { majority } = quorumSizes(members.length);
  const groups = subsetsOf(members).filter(({ length }) => length >= majority - 1);
  const later = views.map((order, i) => ({ view: i + 1, order }));
  const missing = (log: Log): readonly string[] => commands.filter((command) => !commandsOf(log).includes(command));
  const withAll = (log: Log, more: readonly string[]): Log =>
    more.reduce((longer, command) => (commandsOf(longer).includes(command) ? longer : append(longer, command)), log);

  return {
    atOnce: ['choose'],
    ...(promising === undefined && { representative: (state: State) => sorted(state, members) }),
    tries: {
      execute: ({ replicas, answers, ended }) =>
        members.flatMap((at) => {
          const { view, log } = replicas[at] as Replica;
          // Once a command's proposer has stopped sending it, the command can arrive only from another replica, whose log extends this one
          // by that command.
          const canArrive = (command: string): boolean =>
            ended[command] === undefined ||
            Object.values(answers[view] ?? {}).some((replies) => replies.some((one) => hasPrefix(one, append(log, command))));
          return missing(log)
            .filter(canArrive)
            .map((command) => ({ at, command }));
        }),

      order: ({ views: begun, ended }) =>
        later.flatMap(({ view, order }) => {
          const { ordered } = begun[view] ?? {};
          return ordered === undefined || order === 'network'
            ? []
            : missing(ordered)
                .filter((command) => ended[command] === undefined)
                .map((command) => ({ view, command }));
        }),

      choose: ({ answers, chosen }) =>
        Object.entries(answers).flatMap(([name, replies]) => {
          const view = Number(name);
          const logs = new Set(Object.values(replies).flatMap((each) => each.flatMap(prefixesOf)));
          const all = Object.entries(answers).flatMap(([other, of]) =>
            Object.entries(of).flatMap(([at, each]) => each.flatMap(prefixesOf).map((log) => ({ at, log, view: Number(other) }))),
          );
          return [...logs]
            .filter((log) => !chosen.some((one) => hasPrefix(one, log)))
            .flatMap((log) => {
              const like: readonly ((one: ReplicaReport) => boolean)[] = [
                (one) => one.log === log && one.view === view,
                (one) => one.log === log,
                (one) => one.log.length === log.length && one.log.last === log.last && one.view === view,
              ];
              return like.map((isLike) => ({
                ...{ view, log },
                by: Object.fromEntries(all.filter(isLike).map((one) => [one.at, { view: one.view, log: one.log }])),
              }));
            });
        }),

      learn: ({ replicas, chosen }) =>
        members.flatMap((at) => {
          const { known } = replicas[at] as Replica;
          return chosen
            .flatMap(prefixesOf)
            .filter((log) => log.length > known.length)
            .map((log) => ({ at, log }));
        }),

      promise: () => later.flatMap(({ view }) => (promising?.[view] ?? members).map((at) => ({ at, view }))),

      begin: (state) =>
        later.flatMap(({ view, order }) =>
          groups.flatMap((by) => {
            const reports = by.flatMap((at) => state.reports[view]?.[at] ?? []);
            if (reports.length < by.length || reports.length === 0) return [];
            const newest = state.views[Math.max(...reports.map((report) => report.view))] as View;
            const known = commands.filter((command) => reports.some(({ log }) => commandsOf(log).includes(command)));
            const bases = new Set([newest.beginning, ...reports.flatMap(({ log }) => prefixesOf(log))]);
            const logs = new Set([...bases].flatMap((base) => [base, withAll(base, known), withAll(base, known.toReversed())]));
            return [...logs].map((log) => ({ view, order, by, log }));
          }),
        ),

      enter: ({ views: begun, answers }) =>
        later.flatMap(({ view }) => {
          const { beginning } = begun[view] ?? {};
          if (beginning === undefined) return [];
          const logs = new Set([beginning, ...Object.values(answers[view] ?? {}).flat()]);
          return members.flatMap((at) => [...logs].map((log) => ({ at, view, log })));
        }),

      ...(ending && {
        end: ({ ended }: State) => ending.filter((command) => ended[command] === undefined).map((command) => ({ command })),
      }),

      ...(restarts && {
        restart: ({ replicas }: State) =>
          members.flatMap((at) => {
            const { log, known } = replicas[at] as Replica;
            return [...(known.length > 0 ? [log] : []), prefixOf(log, 0)].map((kept) => ({ at, log: kept }));
          }),
      }),
    },
  };
};

/** Symmetry reduction: returns the state with the replicas renamed into a canonical order, based on their histories. */
const sorted = (state: State, members: readonly string[]): State => {
  const done = members.map((at) => {
    const replies = [state.reports, state.answers].flatMap((of) =>
      Object.entries(of).map(([view, by]) => `${view} ${fingerprint(by[at])}`),
    );
    return { at, print: `${fingerprint(state.replicas[at])} ${replies}` };
  });
  done.sort(({ print: one }, { print: other }) => (one < other ? -1 : one > other ? 1 : 0));
  if (done.every(({ at }, i) => at === members[i])) return state;
  const renamed = <Of>(by: Readonly<Record<string, Of>>): Readonly<Record<string, Of>> =>
    Object.freeze(Object.fromEntries(done.flatMap(({ at }, i) => (at in by ? [[members[i], by[at] as Of]] : []))));
  const each = <Of>(of: Record<number, Readonly<Record<string, Of>>>): Record<number, Readonly<Record<string, Of>>> =>
    Object.fromEntries(Object.entries(of).map(([view, by]) => [view, renamed(by)]));
  return { ...state, replicas: { ...renamed(state.replicas) }, reports: each(state.reports), answers: each(state.answers) };
};

const prefixesOf = (log: Log): readonly Log[] => (log.before === undefined ? [log] : [...prefixesOf(log.before), log]);

const subsetsOf = (all: readonly string[]): readonly (readonly string[])[] =>
  Array.from({ length: 1 << all.length }, (_, set) => all.filter((_one, i) => (set >> i) & 1));
