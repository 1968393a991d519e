/**
 * Counts the work of commands in script steps (about 20 ns each), so that a script or a transaction pays for the elements that its commands
 * touch. The count decides whether they are stopped, so it must be equal on all replicas.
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

/** Charges for bytes that are hashed, compared or copied. */
export const chargeBytes = (bytes: number): void => {
  steps += Math.floor(bytes / BYTES_PER_STEP);
};

/** Charges for adding or removing one element. */
export const chargeWrite = (bytes: number): void => {
  steps += WRITE_STEPS;
  chargeBytes(bytes);
};

/** Returns the steps charged since the last call of `takeChargedSteps`. */
export const chargedSteps = (): number => steps;

/**
 * Returns the steps charged since the last call, and resets the counter. Commands run synchronously, so one counter serves all replicas of
 * a process.
 */
export const takeChargedSteps = (): number => {
  const charged = steps;
  steps = 0;
  return charged;
};
