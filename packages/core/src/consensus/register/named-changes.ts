import type { Closures } from './client/register-call.js';
import { type Rejected, reject, UNCHANGED } from './operation.js';

/** The prefix of built-in change names. User-defined names must not start with it. */
export const BUILT_IN = '#';
export const READ = '#read';
export const SET_ONCE = '#setOnce';
export const COMPARE_AND_SET = '#compareAndSet';
export const DELETE = '#delete';

/** A registered change. It must be pure, and identical at every proposer. `version` is the version of `state`. */
export type NamedChange<State> = (state: State | undefined, argument: never, version: number) => State | undefined | Rejected;
/** A registered query. It must be pure. `version` is the version of `state`. */
export type NamedQuery<State> = (state: State | undefined, argument: never, version: number) => unknown;

/** The default query, which returns the value and version. */
export const versionedValue: Closures['query'] = (value, version) => ({ value, version });

/** The built-in changes, which clients offer in addition to user-defined ones. */
export const BUILT_IN_CHANGES: Readonly<Record<string, (value: unknown, argument: never, version: number) => unknown>> = {
  [READ]: () => UNCHANGED,
  /** Write-once: the first value wins, even if it is null. */
  [SET_ONCE]: (value, first: unknown) => (value === undefined ? first : UNCHANGED),
  [COMPARE_AND_SET]: (_value, { version: expected, value }: { readonly version: number; readonly value: unknown }, version) =>
    version === expected ? value : reject(`version ${version} is there, and not ${expected}`),
  [DELETE]: () => undefined,
};
