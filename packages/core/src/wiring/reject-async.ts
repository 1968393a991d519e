import { ConfigurationError } from '../errors.js';
import { codeOf } from '../replication/values/source-text.js';

/** The message that the compiler shows for a command that returns a promise. */
export type NoAsyncCommand = 'a command must not be async: await in the caller, and pass the result to the command';

/** The message that the compiler shows for a read that returns a promise. */
export type NoAsyncRead = 'a read must not be async: compute the result from the value, and await in the caller';

/** The return types of async functions and async generators. */
type AsyncResult = PromiseLike<unknown> | AsyncIterable<unknown>;

/** Resolves to `never` if `Result` is or may be a promise. */
type SyncResult<Result, Promises = Extract<Result, AsyncResult>> = [Promises] extends [never]
  ? unknown
  : Promises extends AsyncResult
    ? never
    : unknown;

/**
 * Maps `Run` to a function type that returns `never` if `Run` returns a promise. The check is placed in a function's return type because
 * the compiler evaluates that eagerly, treating a type parameter as `any`. It would defer a check on the result type itself, and so reject
 * valid definitions inside generic functions.
 */
type SyncFunction<Run> = Run extends (...given: never) => infer Result ? () => SyncResult<Result> : unknown;

export type IfNever<Returning, Then> = Returning extends () => never ? Then : unknown;

/** When intersected with `Run`, rejects a function that returns a promise, with `Why` as the compiler message. */
export type NoPromise<Run, Why> = IfNever<SyncFunction<Run>, Why>;

const ASYNC_ADVICE = {
  command:
    'it is never awaited, and each replica would run the code after its first await at a different time. Remove "async", await its inputs before you submit it, and pass them as arguments',
  read: 'it is never awaited, so its caller would get no result. Remove "async", compute the result from the value alone, and do asynchronous work in the caller',
};

/** Match the keywords by what follows them, and so not properties, variables or alternatives in a regular expression. */
const ASYNC_KEYWORDS = [/(?<![\w$.#])async(?:\s*[(*]|\s+[\w$])/, /(?<![\w$.#])await(?:\s*[([]|\s+[\w$"])/];

/**
 * Throws `ConfigurationError` (`BAD_STATE_MACHINE`) for an async function, a generator, or a command that contains an `await`, before any
 * replica calls it. `name` identifies the function to its author, such as `replicated({ … }): commands.add`.
 */
export const refuseAsync = (name: string, run: unknown, kind: 'command' | 'read'): void => {
  // Compare the string tag, because the function may come from another realm, as in Jest.
  const type = typeof run === 'function' ? Object.prototype.toString.call(run) : '';
  if (type.startsWith('[object Async')) throw new ConfigurationError('BAD_STATE_MACHINE', `${name} is async: ${ASYNC_ADVICE[kind]}`);
  if (type === '[object GeneratorFunction]')
    throw new ConfigurationError('BAD_STATE_MACHINE', `${name} is a generator, which does nothing when it is called. Write it without "*"`);
  const code = kind === 'command' ? codeOf(run) : '';
  if (ASYNC_KEYWORDS.every((keyword) => keyword.test(code)))
    throw new ConfigurationError('BAD_STATE_MACHINE', `${name} contains an async function: ${ASYNC_ADVICE.command}`);
};

/**
 * Returns the answer of a read. Throws if it is a promise, which would reach the caller as an empty object. `name` identifies the read
 * function, as in `refuseAsync`.
 */
export const noPromise = (name: string, answer: unknown): unknown => {
  if (typeof (answer as Partial<PromiseLike<unknown>> | null | undefined)?.then !== 'function') return answer;
  // Ignore a rejection of the returned promise, because an unhandled rejection would end the process.
  Promise.resolve(answer).catch(() => {});
  throw new TypeError(
    `${name} returned a promise, which is never awaited. Compute the result from the value alone, and do asynchronous work in the caller`,
  );
};
