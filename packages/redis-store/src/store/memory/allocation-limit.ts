/**
 * Bounds the logical bytes that the running request may allocate. Deletions give nothing back, because the undo log keeps deleted data
 * until the request ends. Requests run synchronously, so one variable serves all replicas of a process.
 */
let remainingBytes: number | undefined;

/** Thrown in the middle of a command, so the request must run with an undo log. */
export class AllocationLimitExceeded extends Error {}

/** Throws `AllocationLimitExceeded` unless there is room for a temporary result of this size. */
export const checkAllocation = (bytes: number): void => {
  if (remainingBytes !== undefined && bytes > remainingBytes) throw new AllocationLimitExceeded();
};

/** Like `checkAllocation`, for memory that stays in use until the request ends. */
export const chargeAllocation = (bytes: number): void => {
  if (remainingBytes === undefined) return;
  checkAllocation(bytes);
  remainingBytes -= bytes;
};

/** The bytes that the running request may still allocate; undefined if there is no limit. */
export const allocationLimit = (): number | undefined => remainingBytes;

export const setAllocationLimit = (bytes: number | undefined): void => {
  remainingBytes = bytes;
};
