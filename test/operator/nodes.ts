import {
  colocated,
  group,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type RunningNode,
  startNode,
  state,
} from '@synod/core';
import { type OperatorOptions, operator } from '@synod/operator';
import type { ContainerModule } from 'inversify';
import { onTestFinished } from 'vitest';

export const counter = state({
  initial: { total: 0 },
  apply: (state, add: number) => {
    state.total += add;
    return state.total;
  },
  query: ({ total }) => total,
});

const NODES = ['a', 'b', 'c'];

/** Replaces the default components of the nodes. */
export interface Surroundings {
  readonly transport?: (self: string) => ContainerModule;
  readonly storage?: (self: string) => MemoryStorage;
  /** Further parts of each node. */
  readonly besides?: (self: string) => readonly ContainerModule[];
  /** The admin address of each node. Default: any free port. */
  readonly places?: Readonly<Record<string, string>>;
}

/** Three nodes in this process, each with an admin server. */
export const threeNodes = async (options: OperatorOptions = {}, { transport, storage, besides, places }: Surroundings = {}) => {
  const network = new MemoryNetwork();
  const counters = group('counters', multiPaxos(), counter);
  const urls = new Map<string, string>();
  const nodes = new Map<string, RunningNode>();
  /** Starts a node. A node other than a, b and c joins the cluster. */
  const start = async (self: string, disk = storage?.(self) ?? new MemoryStorage()): Promise<void> => {
    const adminServer = operator({
      listen: places?.[self] ?? '127.0.0.1:0',
      listening: (url) => void urls.set(self, url),
      ...options,
      ...(places && { nodes: places }),
    });
    const transportPart = transport?.(self) ?? memoryTransport(network);
    nodes.set(
      self,
      await startNode(
        { self, cluster: colocated(NODES), joins: !NODES.includes(self) },
        ...[transportPart, memoryStorage(disk), counters, adminServer],
        ...(besides?.(self) ?? []),
      ),
    );
  };
  onTestFinished(async () => void (await Promise.all([...nodes.values()].map((node) => node.stop()))));
  await Promise.all(NODES.map((self) => start(self)));
  const node = (id: string): RunningNode => nodes.get(id) as RunningNode;
  await node('a').of(counters).submit(1, { deadline: 60_000 });
  const url = (id: string): string => urls.get(id) as string;
  const leader = (): string => node('a').status().groups.counters?.leader as string;
  /** Formats admin addresses for `--at`. */
  const at = (...ids: readonly string[]): string => (ids.length > 0 ? ids : NODES).map((id) => url(id).replace('http://', '')).join(',');
  return { counters, node, url, leader, at, start };
};
