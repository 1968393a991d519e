import { ConfigurationError } from '../errors.js';
import { type Bandwidth, BYTES_PER_MS_PER_MBIT } from './link-queue.js';
import type { SeededRandom } from './seeded-random.js';

/** The capacity of a simulated cluster, and the load of callers who do not wait for each other. */
export interface Overload {
  /** The CPU time of each `apply` of the state machine. Default: 0. */
  readonly commandMs?: number;
  /** The CPU time of each `query` of the state machine. Default: 0. */
  readonly readMs?: number;
  /** Returns the bandwidth of one direction of a link. It is called for each frame. Default: unlimited. */
  readonly bandwidthOf?: (from: string, to: string) => Bandwidth | undefined;
  /** The number of client nodes that are added to make the calls. By default, all nodes that accept requests make them. */
  readonly callers?: number;
  /** The ordinary load of all callers together, which must be below the capacity. */
  readonly callsPerSecond: number;
  /** A period in which another rate replaces the ordinary one. It ends with the faults at the latest. */
  readonly surge?: { readonly startMs: number; readonly durationMs: number; readonly callsPerSecond: number };
}

/** Options of `randomOverload`. */
export interface RandomOverloadOptions {
  /** The mean size of the workload's calls. If it is given, the links are the bottleneck instead of the CPU. Use 50 kB or more. */
  readonly callBytes?: number;
}

const BURST_MS = 100;

/**
 * Returns a value for the option `overload` of `simulate`, which draws a capacity, 1 to 50 client nodes, an ordinary load of about half the
 * capacity, and a surge: either a burst of 2 to 6 s of work, or 2 to 10 times the capacity for 4 to 20 s.
 */
export const randomOverload = ({ callBytes }: RandomOverloadOptions = {}): ((random: SeededRandom) => Overload) => {
  if (callBytes !== undefined) checkPositive('callBytes', callBytes);
  return (random) => {
    const drawCostMs = (): number => (callBytes === undefined ? random.between(10, 20) : random.between(1, 10) / 10);
    const [commandMs, readMs] = [drawCostMs(), drawCostMs()];
    const minMbitPerSecond = callBytes === undefined ? random.between(100, 1000) : random.between(20, 30);
    const overtaking = random.chance(500);
    const capacity = 1000 / Math.max(commandMs, readMs, (callBytes ?? 0) / (minMbitPerSecond * BYTES_PER_MS_PER_MBIT));
    const [durationMs, factor] = random.chance(500)
      ? [BURST_MS, random.between(2000, 6000) / BURST_MS]
      : [random.between(4000, 20_000), random.between(2, 10)];
    return {
      commandMs,
      readMs,
      bandwidthOf: (from, to) => ({ mbitPerSecond: minMbitPerSecond + random.split(`${from} to ${to}`).below(5), overtaking }),
      callers: random.split('callers').pick([1, 3, 3, 10, 50]),
      callsPerSecond: (capacity * random.between(40, 50)) / 100,
      surge: { startMs: random.between(2000, 3000), durationMs, callsPerSecond: capacity * factor },
    };
  };
};

/** Throws `ConfigurationError` (`BAD_OPTION`) for a number with which a history would never end or would prove nothing. */
export const checkOverload = ({ commandMs = 0, readMs = 0, callers = 0, callsPerSecond, surge }: Overload): void => {
  checkPositive('callsPerSecond', callsPerSecond);
  for (const [name, value] of Object.entries({ commandMs, readMs, callers })) if (value !== 0) checkPositive(name, value);
  if (surge === undefined) return;
  if (surge.startMs !== 0) checkPositive('surge.startMs', surge.startMs);
  checkPositive('surge.durationMs', surge.durationMs);
  checkPositive('surge.callsPerSecond', surge.callsPerSecond);
};

const checkPositive = (name: string, value: number): void => {
  if (!Number.isFinite(value) || value <= 0)
    throw new ConfigurationError('BAD_OPTION', `overload: ${name} is ${value}. Use a finite number above 0`);
};

/** Returns the names of the client nodes that an overload adds. */
export const callerNodesOf = ({ callers = 0 }: Overload): readonly string[] => Array.from({ length: callers }, (_, i) => `caller-${i + 1}`);
