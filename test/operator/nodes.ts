import { group, MemoryStorage, memoryStorage, memoryTransport, multiPaxos, type RunningNode, state } from '@synod/core';
import { type OperatorOptions, operator } from '@synod/operator';
import type { ContainerModule } from 'inversify';
import { RealTimeNodes } from '../support/real-time-nodes.js';

export const counter = state({
  initial: { total: 0 },
  apply: (state, add: number) => {
    state.total += add;
    return state.total;
  },
  read: ({ total }) => total,
});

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
  const counters = group('counters', multiPaxos(), counter);
  const urls = new Map<string, string>();
  const adminServerOf = (self: string) =>
    operator({
      listen: places?.[self] ?? '127.0.0.1:0',
      listening: (url) => void urls.set(self, url),
      ...options,
      ...(places && { nodes: places }),
    });
  const nodes = new RealTimeNodes({
    parts: (self, network) => [transport?.(self) ?? memoryTransport(network), counters, adminServerOf(self), ...(besides?.(self) ?? [])],
  });
  /** Starts a node. A node other than a, b and c joins the cluster. */
  const start = async (self: string, disk = storage?.(self) ?? new MemoryStorage()): Promise<void> =>
    void (await nodes.start(self, memoryStorage(disk)));
  await Promise.all(nodes.ids.map((self) => start(self)));
  const node = (id: string): RunningNode => nodes.node(id);
  await node('a').of(counters).submit(1, { deadline: 60_000 });
  const url = (id: string): string => urls.get(id) as string;
  const leader = (): string => node('a').status().groups.counters?.leader as string;
  /** Formats admin addresses for `--at`. */
  const at = (...ids: readonly string[]): string =>
    (ids.length > 0 ? ids : nodes.ids).map((id) => url(id).replace('http://', '')).join(',');
  return { counters, node, url, leader, at, start };
};
