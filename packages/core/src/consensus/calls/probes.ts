/**
 * Support for proxies that return a function for any name. Frameworks, test libraries and loggers probe an object by calling the methods
 * that they find on it, and ignore the results.
 */
import { errorFrom } from '../../errors.js';

/** NestJS awaits these methods on each provider that has them. */
export const LIFECYCLE_HOOKS: readonly string[] = [
  'onModuleInit',
  'onApplicationBootstrap',
  'onModuleDestroy',
  'beforeApplicationShutdown',
  'onApplicationShutdown',
];

/** A promise that records whether it was awaited, or has a handler. */
class ObservedPromise extends Promise<unknown> {
  static override readonly [Symbol.species] = Promise;
  isObserved = false;

  // biome-ignore lint/suspicious/noThenProperty: this class is a promise
  override then<A = unknown, B = never>(
    onValue?: ((value: unknown) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.isObserved = true;
    return super.then(onValue, onError);
  }
}

/**
 * Returns the promise of a call that may be a probe. If the caller ignores its rejection, that is only a warning, unless `isDeclared` shows
 * by then that the method exists.
 */
export const possibleProbe = (name: string, calling: Promise<unknown>, isDeclared: () => boolean): Promise<unknown> => {
  const result = new ObservedPromise((resolve, reject) =>
    calling.then(resolve, (error) => {
      if (!isDeclared()) Promise.prototype.then.call(result, undefined, () => setTimeout(warnIfIgnored, 0, error));
      reject(error);
    }),
  );
  const warnIfIgnored = (error: unknown): void => {
    if (!result.isObserved)
      console.warn(`synod: a call of ${JSON.stringify(name)} failed, and was not awaited: ${errorFrom(error).message}`);
  };
  return result;
};
