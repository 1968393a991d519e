import type { FileSystemModel } from './file-system-model.js';

/** A use of the product, and the promises that must hold if the power fails during it. The checks throw if a promise is broken. */
export interface Workload<Acknowledgment = unknown, State = unknown> {
  /** Runs under strace, in a process of its own. Calls `acknowledge` whenever the product has reported something as durable. */
  run(directory: string, acknowledge: (acknowledgment: Acknowledgment) => void): Promise<void>;
  /** Opens the files that a power failure left, as the product does after a restart. */
  recover(directory: string): Promise<State>;
  /** Checks the recovered state against the acknowledgments that preceded the power failure. */
  check(state: State, acknowledged: readonly Acknowledgment[]): void;
  /** Checks the order of writes and syncs. Called after every change, and with each acknowledgment. */
  checkOrder?(model: FileSystemModel, acknowledgment: Acknowledgment | undefined): void;
  /** True if recovery is slow, so that only a sample of the possible power failures is tried. */
  readonly isSampled?: boolean;
}
