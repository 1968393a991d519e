import { decorate, type MultiPaxosSettings, multiPaxos, replicated, type WatchOptions, watch$ } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { mergeMap } from 'rxjs';
import { expect } from 'vitest';
import { WatchBudget } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/watches/watch-budget.js';
import type { MultiPaxosMessage } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import type { WatchStatus } from '../../../../../../packages/core/src/status/watch-status.js';
import { LoadedCluster, type LoadedClusterOptions, type Spend } from '../../../../../support/loaded-cluster.js';
import { record } from '../../../../../support/record.js';

/** State that the nodes share with the test, outside the replicated value. */
interface Outside {
  /** The cost in ms of the read `row`. */
  readMs: number;
  /** The cost in ms of a command, by node. */
  readonly commandMs: Record<string, number>;
  /** The keys of all runs of `row`. */
  readonly runs: number[];
  offset: number;
}

const tableOf = (spend: Spend, id: string, outside: Outside, settings?: MultiPaxosSettings) =>
  replicated({
    protocol: multiPaxos(settings),
    initial: { rows: new Map<number, number>() },
    commands: {
      put(value, [key, n]: [number, number]) {
        spend(outside.commandMs[id] ?? 0);
        value.rows.set(key, n);
      },
    },
    reads: {
      row(value, key: number) {
        spend(outside.readMs);
        outside.runs.push(key);
        return (value.rows.get(key) ?? 7) + outside.offset;
      },
      page: (value, bytes: number) => new Uint8Array(bytes).fill(value.rows.get(0) ?? 7),
    },
  });

type Table = ReturnType<typeof tableOf>;
type Options = Omit<LoadedClusterOptions<Table>, 'part'> & { readonly settings?: MultiPaxosSettings };

/** Starts members and clients that replicate a table, whose rows are 7 at first. A test can rewrite the messages that their roles receive. */
export const startTable = ({ settings, ...options }: Options = {}) => {
  const outside: Outside = { readMs: 0, commandMs: {}, runs: [], offset: 0 };
  const tables = new Map<string, Table>();
  const budgets = new Map<string, WatchBudget | undefined>();
  const received: { readonly node: string; readonly message: MultiPaxosMessage }[] = [];
  const taps = { rewrite: (message: MultiPaxosMessage, _node: string): readonly MultiPaxosMessage[] => [message] };
  const decorators = ['proposer', 'learner'].map((role) =>
    decorate(role, (actor) => (mailbox$, context) => {
      const { node } = context.self;
      budgets.set(node, context.shared?.(WatchBudget));
      const rewritten$ = mailbox$.pipe(
        mergeMap((envelope) =>
          taps.rewrite(envelope.message as MultiPaxosMessage, node).map((message) => {
            received.push({ node, message });
            return { ...envelope, message: message as Message };
          }),
        ),
      );
      return actor(rewritten$, context);
    }),
  );
  const part = (spend: Spend, id: string): Table => tables.set(id, tableOf(spend, id, outside, settings)).get(id) as Table;
  const cluster = new LoadedCluster({ clients: 1, ...options, part, parts: decorators });
  const at = (id: string) => cluster.node(id).of(tables.get(id) as Table);
  const statusOf = (id: string) => cluster.node(id).status().groups.replicated?.['synod:watches'] as WatchStatus | undefined;
  return {
    ...{ cluster, outside, taps, received, at, statusOf },
    budgetOf: (id: string) => budgets.get(id) as WatchBudget,
    watch: (id: string, key = 0, watchOptions?: WatchOptions) => record(watch$(at(id), 'row', key, watchOptions)),
    put: (key: number, n: number, id = cluster.leader()) => expect(cluster.outcome(at(id).submit$({ put: [key, n] }))).toBeUndefined(),
    count: (kind: string, node?: string) =>
      received.filter((each) => each.message.kind === kind && (node ?? each.node) === each.node).length,
    /** Returns the members that hold sessions. */
    servers: () => cluster.running.filter((id) => statusOf(id) !== undefined),
    /** Returns the virtual time in ms until a condition holds. */
    msUntil: (isReached: () => boolean): number => {
      const began = cluster.now;
      return cluster.runUntil(isReached, 20_000, 1).now - began;
    },
  };
};
