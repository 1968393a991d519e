/** One instant, read from both a thread's own clock and the process-wide clock. */
export interface ClockReading {
  readonly own: number;
  /** The process-wide high-resolution time in ns. */
  readonly process: bigint;
}

export const readClocks = (): ClockReading => ({ own: performance.now(), process: process.hrtime.bigint() });

/**
 * Returns a function that gives the `performance.now()` of the thread that took this reading. It is needed because each thread's own clock
 * starts when the thread does.
 */
export const clockOf = ({ own, process }: ClockReading): (() => number) => {
  const local = readClocks();
  const offsetMs = own + Number(local.process - process) / 1e6 - local.own;
  return () => performance.now() + offsetMs;
};
