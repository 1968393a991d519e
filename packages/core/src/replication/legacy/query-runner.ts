import { processEnvironment } from '../../node-process.js';
import type { WarnOnce } from '../values/managed-state.js';
import { deepCopy } from './deep-copy.js';
import { ReadonlyProxy } from './readonly-proxy.js';

/**
 * Runs queries on a read-only proxy, because a write would reach only this replica and make a later replay diverge. A query that tries to
 * write fails in development. Otherwise it is rerun on a copy, and the operator gets a warning.
 */
export class QueryRunner {
  readonly #view = new ReadonlyProxy();

  constructor(private readonly warnOnce: WarnOnce) {}

  run<State, Answer>(query: (state: State) => Answer, name: () => string, state: StateViews<State>): Answer {
    const view = this.#view;
    view.begin();
    try {
      const answer = view.originalOf(withProxyAwareClone(view, () => query(state.readonlyView(view))));
      if (!view.wasRefused) return answer;
    } catch (error) {
      if (!view.wasRefused && !isProxyLimitation(error)) throw error;
    }
    const answer = query(state.copy());
    if (!view.wasRefused) return answer;
    const problem = `the query ${name()} changes the value that it reads. Only this replica would have the change, and would diverge from the others. Change a copy instead: value.list.toSorted(…) or [...value.list].sort(…), and not value.list.sort(…)`;
    if (isDevelopment()) throw new TypeError(problem);
    this.warnOnce(`query ${name()}`, `${problem}. It was given a copy, so nothing has happened`);
    return answer;
  }
}

const globals = globalThis as unknown as { structuredClone: (value: unknown, options?: unknown) => unknown };

/**
 * Lets `structuredClone` accept read-only proxies while `run` executes. Otherwise a query that clones one entry would copy the whole state
 * each time.
 */
const withProxyAwareClone = <Answer>(view: ReadonlyProxy, run: () => Answer): Answer => {
  const outer = globals.structuredClone;
  globals.structuredClone = (value, options) => {
    try {
      return outer(view.originalOf(value), options);
    } catch (error) {
      // `structuredClone` rejects proxies, which may be nested in an object that the query created. Retry with a deep copy that has none.
      const { copy, lost, instance } = deepCopy(value);
      if (lost !== undefined || instance !== undefined) throw error;
      return outer(copy, options);
    }
  };
  try {
    return run();
  } finally {
    globals.structuredClone = outer;
  }
};

/**
 * Returns true if the query failed on an operation that proxies do not support, such as `Map.prototype.get.call`. Any other error, most
 * often from looking up a missing item, is the query's own and would only recur on a copy of the whole state.
 */
const isProxyLimitation = (error: unknown): boolean =>
  error instanceof Error && (error.name === 'DataCloneError' || error.message.includes('incompatible receiver'));

/** The two ways to give a query the state without letting it change the replica: a read-only proxy, or a copy. */
export interface StateViews<State> {
  /** Returns a read-only proxy of the state. */
  readonlyView(view: ReadonlyProxy): State;
  /** Returns a copy of the state that the query may mutate. */
  copy(): State;
}

/** True under the values of `NODE_ENV` that test runners and development servers set. */
const isDevelopment = (): boolean => ['development', 'test'].includes(processEnvironment().NODE_ENV ?? '');
