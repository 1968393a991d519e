/** The clock shift in ms: one day, hour, minute, second and millisecond, so that any value derived from the time changes. */
const CLOCK_SHIFT_MS = 90_061_001;

/** Calls `run` with this process's `Date` shifted into the future, and returns its result. */
export const withShiftedClock = <Result>(run: () => Result): Result => {
  const Now = globalThis.Date;
  const { now } = Now;
  const Later: DateConstructor = new Proxy(Now, {
    construct: (_, given, made) => Reflect.construct(Now, given.length === 0 ? [Now.now()] : given, made === Later ? Now : made),
    apply: () => new Later().toString(),
  });
  // Also patch the original class, for code that holds a reference to it.
  Now.now = () => now.call(Now) + CLOCK_SHIFT_MS;
  Now.prototype.constructor = Later;
  globalThis.Date = Later;
  try {
    return run();
  } finally {
    globalThis.Date = Now;
    Now.prototype.constructor = Now;
    Now.now = now;
  }
};
