import { ConfigurationError } from '@synod/core';
import type { Coordinator } from './coordinator.js';

/** The argument of `setRunCoordinator` in node-cron 4 and later. */
export interface RunCoordinator {
  shouldRun(key: string, ttlMs: number): Promise<boolean>;
}

/**
 * Adapts a `Coordinator` to node-cron, so that `distributed` tasks run on one instance: `cron.setRunCoordinator(forNodeCron(coordinator))`.
 * Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const forNodeCron = (coordinator: Coordinator): RunCoordinator => {
  // Fail at setup. Otherwise the mistake would surface only when a task runs.
  if (typeof coordinator?.claim !== 'function')
    throw new ConfigurationError(
      'BAD_OPTION',
      'forNodeCron was called without a coordinator. Pass node.of(jobs), where jobs is coordination()',
    );
  return { shouldRun: (key, ttlMs) => coordinator.claim(key, ttlMs) };
};
