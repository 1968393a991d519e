/**
 * Counts the work that commands do, in the unit of a script's step limit (about 20 ns per step), so that the elements they touch count
 * against their script or transaction. The count decides when those are aborted, so it must be equal on all replicas.
 *
 * Charge only for work that depends on the command and the logical state: elements and bytes. Never charge for tree nodes or cache misses,
 * which differ on a replica that was restored from a snapshot.
 */
let steps = 0;

const READ_STEPS = 5;
const WRITE_STEPS = 20;
const BYTES_PER_STEP = 8;

export const chargeSteps = (count: number): void => {
  steps += count;
};

export const chargeReads = (elements: number): void => {
  steps += READ_STEPS * elements;
};

/** Adds the cost of hashing, comparing or copying this many bytes to the work counter. */
export const chargeBytes = (bytes: number): void => {
  steps += Math.floor(bytes / BYTES_PER_STEP);
};

/** Adds the cost of inserting or removing one element of this size to the work counter. */
export const chargeWrite = (bytes: number): void => {
  steps += WRITE_STEPS;
  chargeBytes(bytes);
};

/** Returns the work that commands have done since the counter was last reset by `takeChargedSteps`, in steps of about 20 ns. */
export const chargedSteps = (): number => steps;

/**
 * Returns the work that commands have done since the last call, in steps of about 20 ns, and resets the counter. Commands run
 * synchronously, so one counter serves all replicas of a process.
 */
export const takeChargedSteps = (): number => {
  const charged = steps;
  steps = 0;
  return charged;
};
