import { type Coordinator, coordination } from '@synod/coordination';
import { logger, type RunningNode, silentLogger } from '@synod/core';
import { expect } from 'vitest';
import { clusterOnFakeTimers, eventually } from './fake-timers.js';

export interface Instance {
  readonly node: RunningNode;
  readonly coordinator: Coordinator;
  /** The warnings and errors that the instance has logged. */
  readonly log: readonly string[];
  crash(): void;
}

/** Resolves once all nodes run the version of the lock table that has wait queues. */
export const untilQueuesAreSupported = (all: readonly Instance[]): Promise<void> =>
  eventually(() => {
    for (const { node } of all) expect(node.status().groups.coordination?.version).toBe(3);
  });

/** Starts three instances of a program in virtual time, each with a replica. */
export const instances = async (): Promise<readonly [Instance, Instance, Instance]> => {
  const cluster = clusterOnFakeTimers({});
  const jobs = coordination({ timeout: 5_000 });
  const start = async (id: string): Promise<Instance> => {
    const log: string[] = [];
    const write = (message: string): void => void log.push(message);
    const node = await cluster.startAsync(id, { parts: [jobs, logger({ ...silentLogger, warn: write, error: write })] });
    return { node, coordinator: node.of(jobs), log, crash: () => void cluster.crash(id) };
  };
  return Promise.all([start('a'), start('b'), start('c')]);
};
