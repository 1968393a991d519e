import { openSync, readSync } from 'node:fs';

/** The sampling interval. */
const RESOLUTION_MS = 2;

/** Returns a function that reads how many ms this thread has waited for a CPU. It returns 0 except on Linux. */
const waitedFor = (): (() => number) => {
  if (process.platform !== 'linux') return () => 0;
  const file = openSync('/proc/thread-self/schedstat', 'r');
  const text = Buffer.alloc(64);
  return () => Number(text.toString('latin1', 0, readSync(file, text, 0, text.length, 0)).split(' ')[1]) / 1e6;
};

/** Measures the event loop pauses that this process causes, excluding the time that it waits for a CPU. */
export class Pauses {
  readonly #waited = waitedFor();
  #longest = 0;

  constructor() {
    let [at, waited] = [performance.now(), this.#waited()];
    setInterval(() => {
      const [now, nowWaited] = [performance.now(), this.#waited()];
      this.#longest = Math.max(this.#longest, now - at - RESOLUTION_MS - (nowWaited - waited));
      [at, waited] = [now, nowWaited];
    }, RESOLUTION_MS).unref();
  }

  /** Returns the longest pause in ms since the previous call. */
  takeLongest(): number {
    const longest = this.#longest;
    this.#longest = 0;
    return longest;
  }
}
