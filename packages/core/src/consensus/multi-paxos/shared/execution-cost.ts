import type { ExecutionReport } from '../messages.js';

/** Max time in ms that one batch should keep a replica busy. Heartbeats and other groups wait for that long. */
export const MAX_BATCH_MS = 50;
/** Allows for the error of estimates, and for differences between calls with the same timeout. */
export const MARGIN_FACTOR = 1.25;

/** The time that a replica has needed for its recent batches. */
export type ExecutionCost = Pick<ExecutionReport, 'msPerBatch' | 'msPerByte'>;

/**
 * Estimates the execution time of a batch. The size reflects the number of commands, but a large command may be cheap. So the estimate is
 * the mean of both measures, and the size alone cannot make it much longer than a usual batch.
 */
export const estimateExecutionMs = ({ msPerBatch, msPerByte }: ExecutionCost, bytes: number): number =>
  bytes === 0 ? 0 : (msPerBatch + Math.min(bytes * msPerByte, 4 * Math.max(msPerBatch, MAX_BATCH_MS))) / 2;
