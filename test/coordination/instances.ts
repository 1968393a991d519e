import { type Coordinator, coordination } from '@synod/coordination';
import { colocated, logger, MemoryNetwork, memoryStorage, memoryTransport, type RunningNode, silentLogger, startNode } from '@synod/core';
import { expect, onTestFinished, vi } from 'vitest';

export interface Instance {
  readonly node: RunningNode;
  readonly coordinator: Coordinator;
  readonly said: readonly string[];
  /** Ends it without a word to the others. */
  kill(): Promise<void>;
}

/** Resolves once callers wait in line: all nodes have told each other then that they know how. */
export const knowLines = (all: readonly Instance[]): Promise<void> =>
  vi.waitFor(
    () => {
      for (const { node } of all) expect(node.status().groups.coordination?.version).toBe(3);
    },
    { timeout: 60_000, interval: 20 },
  );

/** Three instances of a program, each with a replica, which end with the test. */
export const instances = async (): Promise<readonly [Instance, Instance, Instance]> => {
  const network = new MemoryNetwork();
  const jobs = coordination({ patience: 5_000 });
  const start = async (self: string): Promise<Instance> => {
    const said: string[] = [];
    const say = (message: string): void => void said.push(message);
    const node = await startNode(
      { self, cluster: colocated(['a', 'b', 'c']) },
      memoryTransport(network),
      memoryStorage(),
      jobs,
      logger({ ...silentLogger, warn: say, error: say }),
    );
    const kill = (): Promise<void> => new Promise((resolve, reject) => node.stop$().subscribe({ complete: resolve, error: reject }));
    onTestFinished(kill);
    return { node, coordinator: node.of(jobs), said, kill };
  };
  return Promise.all([start('a'), start('b'), start('c')]);
};
