import { Observable } from 'rxjs';
import { nodeProcess } from '../node-process.js';

/*
 * A node handles the work of many callers in one callback, which inherits the `AsyncLocalStorage` of whichever caller scheduled it.
 * Application code must not see that context, and the timers and sockets that the callback creates must not keep it.
 */

/** Runs `work` in one async context. */
export type RunInContext = <Result>(work: () => Result) => Result;

/** Undefined in browsers, which have no async context. */
const asyncHooks = nodeProcess()?.getBuiltinModule?.('node:async_hooks');

/** Returns a function that runs work in the current async context, whichever context it is called from. */
export const captureContext = (): RunInContext => {
  if (asyncHooks === undefined) return (work) => work();
  const resource = new asyncHooks.AsyncResource('Synod');
  return (work) => resource.runInAsyncScope(work);
};

/** Runs a node's shared work in the context in which this module was loaded. Node.js has no way to create an empty one. */
export const runDetached = captureContext();

/** Delivers the notifications of `source$` in the context in which each subscriber subscribed. */
export const inSubscriberContext = <Value>(source$: Observable<Value>): Observable<Value> =>
  new Observable((subscriber) => {
    const run = captureContext();
    return source$.subscribe({
      next: (value) => run(() => subscriber.next(value)),
      error: (error) => run(() => subscriber.error(error)),
      complete: () => run(() => subscriber.complete()),
    });
  });
