/** A closed-loop load: each client sends its next command when the previous one is answered. */
export interface Load {
  readonly clients: number;
  readonly seconds: number;
  /** The run ends early after this many commands. Default: unlimited. */
  readonly commands?: number;
  /** The size of a value. */
  readonly bytes: number;
  /** The fraction of commands that are reads, from 0 to 1. */
  readonly reads: number;
  /** The key of all commands. Default: a thousand keys in turn. */
  readonly key?: string;
  /** The number of keys that are used in turn, if `key` is not given. */
  readonly keys?: number;
}

export interface Measured {
  readonly operations: number;
  readonly seconds: number;
  readonly p50ms: number;
  readonly p99ms: number;
  readonly longestMs: number;
}

/** The system under test. Each call completes when its command is answered. */
export interface Target {
  put(key: string): Promise<unknown>;
  get(key: string): Promise<unknown>;
}

export const KEYS = 1_000;

/** Runs a load, each client on its own target, and times every command. `workerd` runs its source, so it may use only `KEYS` and globals. */
export const closedLoop = async (load: Load, targets: readonly Target[]): Promise<Measured> => {
  const times: number[] = [];
  let sent = 0;
  // Every k-th command is a read, so that measurements involve no randomness.
  const reading = (n: number): boolean => Math.floor((n + 1) * load.reads) > Math.floor(n * load.reads);
  const start = performance.now();
  const end = start + load.seconds * 1000;
  const { commands = Number.POSITIVE_INFINITY } = load;
  const client = async (target: Target): Promise<void> => {
    for (let now = performance.now(); now < end && sent < commands;) {
      const n = sent++;
      const key = load.key ?? `k${n % (load.keys ?? KEYS)}`;
      await (reading(n) ? target.get(key) : target.put(key));
      const done = performance.now();
      times.push(done - now);
      now = done;
    }
  };
  await Promise.all(targets.map(client));
  const seconds = (performance.now() - start) / 1000;
  const sorted = Float64Array.from(times).sort();
  const at = (quantile: number): number => sorted[Math.floor((sorted.length - 1) * quantile)] ?? Number.NaN;
  return { operations: times.length, seconds, p50ms: at(0.5), p99ms: at(0.99), longestMs: at(1) };
};
