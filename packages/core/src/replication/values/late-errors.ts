import { type NodeProcess, nodeProcess } from '../../node-process.js';

const process = nodeProcess() as NodeProcess;

/** The errors of work that has outlived its command, method or task. Synod has reported them, or failed their turn. */
export const lateErrors = new WeakSet<object>();

/** RxJS wraps the errors of a teardown, and `Promise.any` those of its promises. */
const isLate = (thrown: unknown): boolean => {
  const { cause, errors } = (thrown ?? {}) as { cause?: unknown; errors?: unknown };
  return [thrown, cause, ...(Array.isArray(errors) ? errors : [])].some((each) => lateErrors.has(each as object));
};

const onUnhandledRejection = (reason: unknown): void => {
  if (isLate(reason)) return;
  process.off('unhandledRejection', onUnhandledRejection);
  // Without a listener, Node.js handles the rejection as it would have.
  if (process.listenerCount('unhandledRejection') === 0) void Promise.reject(reason);
};

const onUncaughtException = (thrown: unknown): void => {
  if (isLate(thrown)) return;
  process.off('uncaughtException', onUncaughtException);
  if (process.listenerCount('uncaughtException') > 0) return;
  process.nextTick(() => {
    throw thrown;
  });
};

/**
 * Keeps late errors from ending the process. They are thrown in callbacks and promises of the application, which only these events expose.
 * Each listener runs first, and removes itself at any other error, so that other listeners do not count on it.
 */
export const ignoreUnhandledLateErrors = (): void => {
  // A browser only logs such errors.
  if (nodeProcess()?.prependListener === undefined) return;
  process.off('unhandledRejection', onUnhandledRejection).prependListener('unhandledRejection', onUnhandledRejection);
  process.off('uncaughtException', onUncaughtException).prependListener('uncaughtException', onUncaughtException);
};
