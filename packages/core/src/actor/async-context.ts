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
export const captureContext = (): RunInContext => runnerOf(asyncHooks && new asyncHooks.AsyncResource('Synod'));

const runnerOf = (resource: { runInAsyncScope: RunInContext } | undefined): RunInContext =>
  resource === undefined ? (work) => work() : (work) => resource.runInAsyncScope(work);

/** A request may be what loads this module. Node.js has no API for an empty context, so this erases the one that the resource has captured. */
const emptyContext = (): RunInContext => {
  const resource = asyncHooks && new asyncHooks.AsyncResource('Synod');
  const frame = Object.getOwnPropertySymbols(resource ?? {}).find(({ description }) => description === 'context_frame');
  if (resource !== undefined && frame !== undefined) Reflect.set(resource, frame, undefined);
  return runnerOf(resource);
};

/** Runs a node's shared work without the context of any caller. */
export const runDetached = emptyContext();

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
