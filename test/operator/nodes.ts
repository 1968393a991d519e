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

/** What the nodes run on, unless it is the usual. */
export interface Surroundings {
  readonly transport?: (self: string) => ContainerModule;
  readonly storage?: (self: string) => MemoryStorage;
  /** What runs beside each, besides its port. */
  readonly besides?: (self: string) => readonly ContainerModule[];
  /** Where each answers operators; any free port unless said. */
  readonly places?: Readonly<Record<string, string>>;
}

/** Three nodes in this process, each with a port for operators. */
export const threeNodes = async (options: OperatorOptions = {}, { transport, storage, besides, places }: Surroundings = {}) => {
  const network = new MemoryNetwork();
  const counters = group('counters', multiPaxos(), counter);
  const urls = new Map<string, string>();
  const nodes = new Map<string, RunningNode>();
  /** A node that is none of the three joins them. */
  const start = async (self: string, kept = storage?.(self) ?? new MemoryStorage()): Promise<void> => {
    const door = operator({
      listen: places?.[self] ?? '127.0.0.1:0',
      listening: (url) => void urls.set(self, url),
      ...options,
      ...(places && { nodes: places }),
    });
    const carrier = transport?.(self) ?? memoryTransport(network);
    nodes.set(
      self,
      await startNode(
        { self, cluster: colocated(NODES), joins: !NODES.includes(self) },
        ...[carrier, memoryStorage(kept), counters, door],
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
  /** As `--at` wants them. */
  const at = (...ids: readonly string[]): string => (ids.length > 0 ? ids : NODES).map((id) => url(id).replace('http://', '')).join(',');
  return { counters, node, url, leader, at, start };
};
