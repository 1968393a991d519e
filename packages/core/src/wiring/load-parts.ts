import type { ContainerModule } from 'inversify';
import { ConfigurationError, errorFrom, SynodError } from '../errors.js';
import { formatThrown } from '../replication/apply-errors.js';
import type { ContainerScope } from './container-scope.js';
import { type Steps, step } from './setup-steps.js';

/**
 * Loads the parts of a node or a group. Throws `ConfigurationError` (`BAD_PART`), which describes any value that is not a part, such as
 * `multiPaxos` instead of `multiPaxos()`.
 */
export function* loadParts(scope: ContainerScope, owner: string, parts: readonly unknown[]): Steps<void> {
  const partLabel = (i: number): string => `part ${i + 1} of ${owner}`;
  // Report values that are not parts before anything is created.
  checkParts(owner, parts);
  for (const [i, part] of parts.entries())
    try {
      const loading = scope.load(part as ContainerModule);
      if (loading === undefined) continue;
      const refuseAsync = (): void => {
        loading.catch(() => {});
        refuse(`${partLabel(i)} is async, and createNode is synchronous; use startNode`);
      };
      yield* step(refuseAsync, () => loading);
    } catch (thrown) {
      const cause = errorFrom(thrown);
      if (cause instanceof SynodError) throw cause;
      refuse(`${partLabel(i)} cannot be loaded: ${formatThrown(cause)}`, cause);
    }
}

/** Throws `ConfigurationError` (`BAD_PART`) for the first value that is not a part. */
export const checkParts = (owner: string, parts: readonly unknown[]): void => {
  for (const [i, part] of parts.entries())
    if (!isPart(part)) refuse(`part ${i + 1} of ${owner} is not a part: found ${describeNonPart(part)}`);
};

const refuse = (message: string, cause?: Error): never => {
  throw new ConfigurationError('BAD_PART', message, { cause });
};

/** Returns true for a container module. Excludes a `Container`, which also has a `load` method. */
const isPart = (part: unknown): boolean => isObject(part) && typeof part.load === 'function' && typeof part.get !== 'function';

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> => typeof value === 'object' && value !== null;

const describeNonPart = (part: unknown): string => {
  if (typeof part === 'function') return `the function ${part.name || 'without a name'}, which must be called to make one`;
  if (!isObject(part)) return String(part);
  if (Array.isArray(part)) return 'an array. Spread it, as in ...parts';
  if (typeof part.then === 'function') return 'a Promise; await it first';
  if (typeof part.registry === 'function')
    return 'a ContainerModule of Inversify 6 or older. Create it with Inversify 7 or 8, as new ContainerModule(({ bind }) => …); for a logger, a clock, randomness or metrics, use logger(…), clock(…), random(…) and meter(…)';
  if (typeof part.load === 'function')
    return 'a Container. Pass the ContainerModules that it was built from, or parentContainer(container)';
  return `an object with ${Object.keys(part).join(', ') || 'no properties'}`;
};
