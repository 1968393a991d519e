import {
  colocated,
  type Group,
  type LogClient,
  logger,
  MemoryNetwork,
  memoryTransport,
  multiPaxos,
  type Node,
  type Part,
  type RunningNode,
  silentLogger,
  startNode,
} from '@synod/core';
import { expect, onTestFinished } from 'vitest';

export const ALONE = { self: 'a', cluster: colocated(['a']) };
export const LONG_DEADLINE = { deadline: 60_000 };

/** Multi-Paxos that elects a leader quickly. */
export const quickPaxos = () => multiPaxos({ election: { min: 150, max: 500 } });

/**
 * Starts a cluster of one node in real time, for tests of real disks or threads. It stops at the end of the test. `parts` must include a
 * storage. Other tests use `startSingleNode`, which runs in virtual time.
 */
export const startAlone = async (...parts: readonly Part[]): Promise<RunningNode> => {
  const node = await startNode(ALONE, memoryTransport(new MemoryNetwork()), logger(silentLogger), ...parts);
  onTestFinished(() => node.stop().catch(() => {}));
  return node;
};

/** Switches a group to version 2 of its state machine, which is possible once the node has tried the migration. */
export const upgradeToVersion2 = (node: Node, group: Group<Pick<LogClient, 'upgrade'>>): Promise<void> =>
  expect
    .poll(() =>
      node
        .of(group)
        .upgrade(LONG_DEADLINE)
        .then(() => node.status().groups[group.name]?.version),
    )
    .toBe(2);

export { backupOf } from './backup.js';
