import { ContainerModule, type ServiceIdentifier } from 'inversify';
import type { Logger } from '../actor/logger.js';
import type { Random } from '../actor/random.js';
import type { Tracing } from '../actor/tracer.js';
import { ConfigurationError } from '../errors.js';
import { withKind } from './inherited-parts.js';
import { LOGGER, METRICS, type Metrics, RANDOM, TRACING, WALL_CLOCK, type WallClock } from './injection-tokens.js';

// Parts for the platform services of a node: logger, clock, randomness, metrics and tracing. Each has a default.

const constantPart = <T>(token: ServiceIdentifier<T>, value: T): ContainerModule =>
  withKind({ name: String(token) }, new ContainerModule(({ bind }) => void bind(token).toConstantValue(value)));

/** Throws `ConfigurationError` (`BAD_OPTION`) unless `given`, the argument passed to the function named `part`, has all of `methods`. */
const requireMethods = (part: string, given: unknown, methods: readonly string[]): void => {
  const missing = methods.filter((method) => typeof (given as Readonly<Record<string, unknown>> | undefined)?.[method] !== 'function');
  if (missing.length > 0)
    throw new ConfigurationError(
      'BAD_OPTION',
      `${part}(…) was given ${given === null ? 'null' : typeof given} without ${missing.join(', ')}`,
    );
};

/** Sets the node's logger. `console`, pino and winston loggers work without an adapter. By default, warnings and errors go to stderr. */
export const logger = (to: Logger): ContainerModule => {
  requireMethods('logger', to, ['debug', 'info', 'warn', 'error']);
  return constantPart(LOGGER, to);
};

/**
 * Sets the wall clock, in ms since 1970, from which the timestamps of log entries (log time) and deadlines are derived. Timers do not
 * depend on it. Default: `Date.now`.
 */
export const clock = (time: WallClock | (() => number)): ContainerModule => {
  const found = typeof time === 'function' ? { now: time } : time;
  requireMethods('clock', found, ['now']);
  return constantPart(WALL_CLOCK, found);
};

/**
 * Sets the source of randomness: an RNG, or a function such as `Math.random`. Default: the platform's cryptographic RNG.
 *
 * It generates the ids of data directories and sessions. Two nodes must never draw the same numbers, nor may one node after a restart, so
 * use a seeded RNG only in tests.
 */
export const random = (source: Random | (() => number)): ContainerModule => {
  const found = typeof source === 'function' ? { uint32: () => Math.floor(source() * 0x1_0000_0000) } : source;
  requireMethods('random', found, ['uint32']);
  return constantPart(RANDOM, found);
};

/** Sets the metrics sink, which receives all of the node's counts and measurements. */
export const meter = (metrics: Metrics): ContainerModule => {
  requireMethods('meter', metrics, ['count']);
  return constantPart(METRICS, metrics);
};

/** Sets the level of detail of `node.trace$`, which is off by default. If several parts set a level, the most detailed one applies. */
export const tracing = (level: Tracing): ContainerModule => constantPart(TRACING, level);
