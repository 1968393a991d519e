import { running } from '../replication/values/command-globals.js';

/** The clock shift in ms: one day, hour, minute, second and millisecond, so that any value derived from the time changes. */
const CLOCK_SHIFT_MS = 90_061_001;

/** Calls `run` with this process's `Date` shifted into the future, and returns its result. The log time that a value's commands see stays as it is. */
export const withShiftedClock = <Result>(run: () => Result): Result => {
  const RealDate = globalThis.Date;
  const { now } = RealDate;
  const ShiftedDate: DateConstructor = new Proxy(RealDate, {
    construct: (_, args, newTarget) =>
      Reflect.construct(RealDate, args.length === 0 ? [RealDate.now()] : args, newTarget === ShiftedDate ? RealDate : newTarget),
    apply: () => new ShiftedDate().toString(),
  });
  // Also patch the original class, for code that holds a reference to it.
  RealDate.now = () => now.call(RealDate) + (running.command === undefined ? CLOCK_SHIFT_MS : 0);
  RealDate.prototype.constructor = ShiftedDate;
  globalThis.Date = ShiftedDate;
  try {
    return run();
  } finally {
    globalThis.Date = RealDate;
    RealDate.prototype.constructor = RealDate;
    RealDate.now = now;
  }
};
