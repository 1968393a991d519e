import { renameKeys, subsetsOf } from '@synod/core/internal/simulation';
import { type BoundedModel, fingerprint } from '@synod/core/specification';
import type { Order } from '../acceptor/log-merge.js';
import { quorumSizes } from '../view-quorums.js';
import { append, hasPrefix, type Log, prefixOf } from './log.js';
import type { Replica, ReplicaReport, State, Steps, View } from './specification.js';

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

/** Ways to count a reply towards a quorum for a log. Only the first is correct; the rules of `choose` must reject the others. */
const REPLY_MATCHERS: readonly ((reply: ReplicaReport, wanted: ReplicaReport) => boolean)[] = [
  (reply, { view, log }) => reply.log === log && reply.view === view,
  (reply, { log }) => reply.log === log,
  (reply, { view, log }) => reply.log.length === log.length && reply.log.last === log.last && reply.view === view,
];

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
  const promises = later.flatMap(({ view }) => (promising?.[view] ?? members).map((at) => ({ at, view })));
  const missing = (log: Log): readonly string[] => commands.filter((command) => !contains(log, command));
  const withAll = (log: Log, more: readonly string[]): Log =>
    more.reduce((longer, command) => (contains(longer, command) ? longer : append(longer, command)), log);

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

      choose: ({ answers, chosen }) => {
        const unchosen: ReplicaReport[] = [];
        const replies: { readonly at: string; readonly report: ReplicaReport }[] = [];
        for (const [name, byReplica] of Object.entries(answers))
          for (const at in byReplica)
            for (const longest of byReplica[at] ?? [])
              for (const log of prefixesOf(longest)) {
                const report = { view: Number(name), log };
                replies.push({ at, report });
                const isListed = unchosen.some((one) => one.log === log && one.view === report.view);
                if (!isListed && !chosen.some((one) => hasPrefix(one, log))) unchosen.push(report);
              }
        const steps: Steps['choose'][] = [];
        for (const wanted of unchosen)
          for (const matches of REPLY_MATCHERS) {
            const by: Record<string, ReplicaReport> = {};
            for (const { at, report } of replies) if (matches(report, wanted)) by[at] = report;
            steps.push({ view: wanted.view, log: wanted.log, by });
          }
        return steps;
      },

      learn: ({ replicas, chosen }) => {
        const steps: Steps['learn'][] = [];
        for (const at of members)
          for (const longest of chosen)
            for (const log of prefixesOf(longest)) if (log.length > (replicas[at] as Replica).known.length) steps.push({ at, log });
        return steps;
      },

      promise: () => promises,

      begin: (state) => {
        const steps: Steps['begin'][] = [];
        for (const { view, order } of later)
          for (const by of groups) {
            const promised = state.reports[view] ?? {};
            if (by.length === 0 || !by.every((at) => at in promised)) continue;
            const reports = by.map((at) => promised[at] as ReplicaReport);
            const newest = state.views[Math.max(...reports.map((report) => report.view))] as View;
            const known = commands.filter((command) => reports.some(({ log }) => contains(log, command)));
            const logs = new Set<Log>();
            const tryFrom = (base: Log) => logs.add(base).add(withAll(base, known)).add(withAll(base, known.toReversed()));
            tryFrom(newest.beginning);
            for (const { log } of reports) for (const prefix of prefixesOf(log)) tryFrom(prefix);
            for (const log of logs) steps.push({ view, order, by, log });
          }
        return steps;
      },

      enter: ({ views: begun, answers }) => {
        const steps: Steps['enter'][] = [];
        for (const { view } of later) {
          const { beginning } = begun[view] ?? {};
          if (beginning === undefined) continue;
          const logs = new Set([beginning].concat(...Object.values(answers[view] ?? {})));
          for (const at of members) for (const log of logs) steps.push({ at, view, log });
        }
        return steps;
      },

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
  const records = [state.replicas, ...Object.values(state.reports), ...Object.values(state.answers)];
  const ordered = members.toSorted((one, other) => {
    let order = 0;
    for (const record of records) if (record[one] !== record[other]) order ||= fingerprint(record[one]) - fingerprint(record[other]);
    return order;
  });
  if (ordered.every((at, i) => at === members[i])) return state;
  const renamedInViews = <Of>(byView: Record<number, Readonly<Record<string, Of>>>): typeof byView => {
    const result: typeof byView = {};
    for (const view in byView) result[view] = Object.freeze(renameKeys(byView[view] ?? {}, ordered, members));
    return result;
  };
  return {
    ...state,
    replicas: renameKeys(state.replicas, ordered, members),
    reports: renamedInViews(state.reports),
    answers: renamedInViews(state.answers),
  };
};

const contains = ({ last, before }: Log, command: string): boolean =>
  before !== undefined && (last === command || contains(before, command));

/** Returns all prefixes of a log, from the empty log to the log itself. */
const prefixesOf = (log: Log): Log[] => {
  const prefixes = log.before === undefined ? [] : prefixesOf(log.before);
  prefixes.push(log);
  return prefixes;
};
