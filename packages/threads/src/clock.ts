/** One instant, read from both a thread's own clock and the process-wide clock. */
export interface ClockReading {
  readonly own: number;
  /** The process-wide high-resolution time in ns. */
  readonly process: bigint;
}

export const readClocks = (): ClockReading => ({ own: performance.now(), process: process.hrtime.bigint() });

/** Returns a clock that matches that of the thread that captured `moment`. Each thread's own clock starts when the thread does. */
export const clockOf = ({ own, process }: ClockReading): (() => number) => {
  const here = readClocks();
  const ahead = own + Number(here.process - process) / 1e6 - here.own;
  return () => performance.now() + ahead;
};
