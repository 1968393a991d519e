import { group, multiPaxos, quorums, state, topology } from 'synod';
import type { Deployment } from './deployments.ts';

export const counter = state({
  initial: { total: 0 },
  apply: (value, command: { add: number }) => (value.total += command.add),
  read: (value, _query: 'total') => value.total,
});

/** The parts shared by every node and client: the topology, and the group with its quorums. */
export const compose = (deployment: Deployment) => ({
  cluster: topology(deployment.roles),
  counters: group('counters', multiPaxos(), counter, quorums(deployment.quorums)),
});
