import { setTimeout as sleep } from 'node:timers/promises';

/** An open-loop load: writes to random keys arrive at a fixed rate, whether or not earlier ones are answered. */
export interface SteadyLoad {
  readonly keys: number;
  readonly perSecond: number;
  readonly seconds: number;
}

export type Write = (key: string) => Promise<unknown>;

export const keyOf = (index: number): string => `key:${index}`;

/** Runs a load. A latency starts when the write was due, so a pause counts for every write that it delays. */
export const openLoop = async ({ keys, perSecond, seconds }: SteadyLoad, write: Write) => {
  const latencies = new Float64Array(Math.ceil(perSecond * seconds));
  const start = performance.now();
  const dueTimeOf = (index: number): number => start + (1000 * index) / perSecond;
  let [sent, ended, failed] = [0, 0, 0];
  const send = async (due: number): Promise<void> => {
    await write(keyOf(Math.floor(Math.random() * keys))).catch(() => failed++);
    latencies[ended++] = performance.now() - due;
  };
  while (ended < latencies.length) {
    while (sent < latencies.length && dueTimeOf(sent) <= performance.now()) void send(dueTimeOf(sent++));
    await sleep(1);
  }
  latencies.sort();
  const at = (quantile: number): number => latencies[Math.floor((latencies.length - 1) * quantile)] ?? Number.NaN;
  return { p50ms: at(0.5), p99ms: at(0.99), p999ms: at(0.999), longestMs: at(1), failed };
};

/** Spreads writes over connections that take one at a time. Further writes wait in order. */
export const pooled = (connections: readonly { put: Write }[]): Write => {
  const idle = [...connections];
  const waiting: ((connection: { put: Write }) => void)[] = [];
  return async (key) => {
    const connection = idle.pop() ?? (await new Promise<{ put: Write }>((resolve) => waiting.push(resolve)));
    try {
      await connection.put(key);
    } finally {
      const next = waiting.shift();
      if (next === undefined) idle.push(connection);
      else next(connection);
    }
  };
};
