import { colocated } from '@synod/core';
import type { LogProtocol, MultiPaxosOptions } from '@synod/core/multi-paxos';
import type { FastOptions } from '@synod/fast-paxos';
import type { FastStrategies } from '../../../packages/fast-paxos/src/log/strategies.js';
import { ScriptedCluster } from '../../core/consensus/scripted-cluster.js';
import { fastPaxosLog } from '../../simulator/src/fixed-limit-fast-paxos.js';

export const FIVE = ['A', 'B', 'C', 'D', 'E'];

/** Returns a cluster in which A leads with an open ballot, all nodes are up to date, and each of `clients` has a session. */
export const opened = (
  clients: readonly string[] = ['A', 'B', 'C'],
  fast: Partial<FastOptions> = {},
  nodes = FIVE,
  options: Partial<MultiPaxosOptions> = {},
  strategies?: FastStrategies,
): ScriptedCluster => {
  const log = fastPaxosLog(fast);
  const protocol: LogProtocol = {
    ...log,
    leader: (context, effects, placement, given) => log.leader(context, effects, placement, given, strategies),
    acceptor: (context, effects, placement, given) => log.acceptor(context, effects, placement, given, strategies),
  };
  const t = ScriptedCluster.withLeader('A', clients, { topology: colocated(nodes), protocol, options }).runFor(200);
  t.traced.length = 0;
  return t;
};

/** Returns the commands that each node has executed after the sessions were opened. */
export const executed = (t: ScriptedCluster, clients = 3): Record<string, readonly string[]> =>
  Object.fromEntries(FIVE.map((node) => [node, t.applied(node).slice(clients)]));

export const everywhere = (...commands: readonly string[]): Record<string, readonly string[]> =>
  Object.fromEntries(FIVE.map((node) => [node, commands]));

/** Returns the slots that the coordinator recovered after a collision, and whether the value was forced. */
export const collisions = (t: ScriptedCluster): readonly unknown[] =>
  t.traced.filter(({ event }) => event === 'collided').map(({ slot, forced }) => ({ slot, forced }));

export const happened = (t: ScriptedCluster, event: string): boolean => t.traced.some((traced) => traced.event === event);
