import type { Container, ServiceIdentifier } from 'inversify';
import { ConfigurationError, errorFrom, SynodError } from '../errors.js';
import { type Steps, step } from './setup-steps.js';

const ANY_PART = 'a part of the deployment';

/** Returns the advice that Inversify's message lacks, as a suffix of that message. */
const remedyFor = (message: string): string => {
  if (/asynchronous/i.test(message)) return '. Async bindings need startNode, and inSingletonScope()';
  if (message.includes('missing metadata'))
    return '. Without decorators, bind the class with toResolvedValue, and pass that module or parentContainer(app), also to a client';
  return '';
};

/** Converts an error of Inversify, or of a constructor, to a `ConfigurationError`. */
const unresolvable = (subject: string, thrown: unknown): Error => {
  const cause = errorFrom(thrown);
  if (cause instanceof SynodError) return cause;
  return new ConfigurationError('MISSING_PART', `${subject} cannot be resolved: ${cause.message}${remedyFor(cause.message)}`, { cause });
};

/**
 * Runs the dependency resolution in `steps`, and converts its errors to `ConfigurationError`. `subject` names the dependency in the
 * message.
 */
export function* withConfigurationErrors<T>(subject: string, steps: Steps<T>): Steps<T> {
  try {
    return yield* steps;
  } catch (thrown) {
    throw unresolvable(subject, thrown);
  }
}

export const optional = <T>(container: Container, token: ServiceIdentifier<T>): T | undefined => container.get(token, { optional: true });

/** Gets a dependency from the container synchronously. Throws `ConfigurationError` if its binding is missing or ambiguous. */
export const get = <T>(container: Container, token: ServiceIdentifier<T>, subject = ANY_PART): T => {
  try {
    return container.get(token);
  } catch (thrown) {
    throw unresolvable(subject, thrown);
  }
};

/**
 * Resolves a dependency, and returns a promise only if the binding is async or fails. Inversify offers no such call: `get` throws on an
 * async binding and leaves its promise unhandled, and `getAsync` always returns a promise. So this resolves a temporary binding that
 * depends on the token, whose factory receives the value synchronously where possible.
 */
const getEagerly = <T>(container: Container, dependency: { serviceIdentifier: ServiceIdentifier; isMultiple?: true }): T | Promise<T> => {
  const found: T[] = [];
  const probe = Symbol('probe');
  container.bind(probe).toResolvedValue((value: unknown) => found.push(value as T), [dependency]);
  const resolving = container.getAsync(probe);
  return found.length > 0 ? (found[0] as T) : resolving.then(() => found[0] as T);
};

/** Resolves a part like `get`, but allows an async binding. */
export const resolve = <T>(container: Container, token: ServiceIdentifier<T>, subject = ANY_PART): Steps<T> =>
  withConfigurationErrors(
    subject,
    step(
      () => container.get(token),
      () => getEagerly<T>(container, { serviceIdentifier: token }),
    ),
  );

/** Resolves all bindings of a token. In synchronous mode, `sync` does that instead. */
const resolveAll = <T>(container: Container, token: ServiceIdentifier<T>, subject: string, sync: () => T[]): Steps<T[]> =>
  withConfigurationErrors(
    subject,
    step(sync, () => getEagerly<T[]>(container, { serviceIdentifier: token, isMultiple: true })),
  );

/** In asynchronous mode, resolves the async singletons behind these tokens, so that `get` finds them later. */
export function* preload(container: Container, tokens: readonly ServiceIdentifier[]): Steps<void> {
  for (const token of tokens) if (container.isBound(token)) yield* resolveAll(container, token, ANY_PART, () => []);
}

export const missing = (owner: string, partName: string, example: string): ConfigurationError =>
  new ConfigurationError('MISSING_PART', `${owner} has no ${partName}: add a part such as ${example}`);

/** Resolves the only binding of a token. Throws `ConfigurationError` (`MISSING_PART`, `OVERLAPPING_PARTS`). */
export function* one<T>(container: Container, token: ServiceIdentifier<T>, owner: string, partName: string, example = ''): Steps<T> {
  if (!container.isBound(token)) throw missing(owner, partName, example);
  const all = yield* resolveAll(container, token, `the ${partName} of ${owner}`, () => container.getAll(token));
  if (all.length > 1) throw new ConfigurationError('OVERLAPPING_PARTS', `${owner} has more than one ${partName}. Keep only one`);
  return all[0] as T;
}
