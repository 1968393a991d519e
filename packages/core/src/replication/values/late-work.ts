import { nodeProcess } from '../../node-process.js';

/** Counts the `await`s and the calls of `then` while `countContinuations` is in effect. */
export const continuations = { count: 0 };

const onPromise = (_promise: unknown, parent: unknown): void => {
  if (parent !== undefined) continuations.count++;
};

const process = nodeProcess();
// Bun and Deno do not implement the hooks.
const hasHooks = process?.versions?.bun === undefined && process?.versions?.deno === undefined;

/** Starts to count. Returns the function that stops it. */
export const countContinuations = (): (() => void) | undefined =>
  hasHooks ? process?.getBuiltinModule?.('node:v8').promiseHooks.onInit(onPromise) : undefined;

export const lateWorkError = (): TypeError =>
  new TypeError(
    'it started asynchronous work, as an async helper does, whose changes would come too late. Await in the caller, and pass the result to the command',
  );
