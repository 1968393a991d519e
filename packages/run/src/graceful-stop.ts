import { type RunningNode, StorageError } from '@synod/core';
import { lastValueFrom } from 'rxjs';
import { exitWithError, killWithError } from './settings/exit.js';
import { withProgress } from './settings/with-progress.js';

/** Max time in ms to close the node after its final snapshot: 4 s for the storage to report a hung disk, and 2 s to spare. */
const CLOSE_TIMEOUT_MS = 6_000;
/** Time in ms within which SIGINTs count as one Ctrl-C. The terminal signals all processes, and npm or a watcher forwards the signal too. */
const FORWARDED_SIGNAL_MS = 500;
/** Interval in ms between progress messages during a long start or stop. */
export const PROGRESS_INTERVAL_MS = 5_000;

/**
 * Handles SIGINT, SIGTERM, Windows's SIGBREAK and the end of a parent process. Returns a function that sets the handler, which is called at
 * most once. Until then there is nothing to close, so the process just exits, which leaves the same state as a crash.
 */
export const onStopSignal = (): ((handler: () => void) => void) => {
  let handler: (() => void) | undefined = () => process.exit(0);
  const stop = (): void => {
    const current = handler;
    handler = undefined;
    current?.();
  };
  // Only a second Ctrl-C aborts the stop. Supervisors send SIGTERM to a node that may have received a signal already.
  let mayForce = false;
  process.on('SIGINT', () => {
    if (mayForce) exitWithError(new Error('a second Ctrl-C has cut the stop short. No acknowledged write is lost'));
    // If the event loop was blocked, a forwarded signal is handled before the immediate runs.
    setTimeout(() => setImmediate(() => (mayForce = true)), FORWARDED_SIGNAL_MS).unref();
    stop();
  });
  process.on('SIGTERM', stop).on('SIGBREAK', stop).on('disconnect', stop);
  return (next) => {
    handler = next;
  };
};

export interface StopSteps {
  /** Ends the service for the node's clients. */
  closeClients(): Promise<void>;
  /** Called periodically while the node saves its state. */
  onProgress(seconds: number): void;
  /** Adds the node and its directory to a storage error. */
  explain(error: StorageError): Error;
  /** The exit code after a clean stop. Default: 0. */
  readonly exitCode?: number;
}

/** Stops a node gracefully, and ends the process. */
export const stopAndExit = async (node: RunningNode, { closeClients, onProgress, explain, exitCode = 0 }: StopSteps): Promise<void> => {
  try {
    await closeClients();
    const stopped = node.stop();
    // The final snapshot needs no timeout here, because the node abandons it if it stalls. The node's events end with the snapshot.
    const saved = Promise.race([stopped, lastValueFrom(node.events$, { defaultValue: undefined })]);
    await withProgress(saved, PROGRESS_INTERVAL_MS, onProgress);
    setTimeout(() => killWithError(new Error(`node ${node.id} did not stop in ${CLOSE_TIMEOUT_MS} ms`)), CLOSE_TIMEOUT_MS).unref();
    await stopped;
    process.exit(exitCode);
  } catch (error) {
    if (error instanceof StorageError) killWithError(explain(error));
    else exitWithError(error);
  }
};
