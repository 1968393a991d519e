import type { ServiceIdentifier } from 'inversify';
import type { Observable, ObservableInput } from 'rxjs';
import { errorFrom } from '../../errors.js';

/** A channel to another thread. Messages are cloned, arrive in order, and are never lost. */
export interface ThreadPort {
  /** Posts a message. `owned` are buffers in it that the sender no longer needs, and that may be transferred. */
  post(message: object, owned: readonly ArrayBufferLike[]): void;
  /** The messages that the other thread posts. Emits an error if that thread exits unexpectedly. */
  readonly messages$: Observable<object>;
  /** Terminates the other thread. */
  close(): ObservableInput<unknown>;
}

/**
 * Wraps a port so that a failure to post is reported to `failed`. The node must then stop, because the message is lost and the worker would
 * never acknowledge it.
 */
export const reportingErrors = (port: ThreadPort, failed: (error: Error) => void): Pick<ThreadPort, 'post'> => ({
  post: (message, owned) => {
    try {
      port.post(message, owned);
    } catch (cause) {
      const remedy = 'Messages between the roles of a node with threads must be plain data';
      failed(new Error(`could not pass a message to a worker thread: ${errorFrom(cause).message}. ${remedy}`, { cause }));
    }
  },
});

/** The exports of the module that workers import, by name. */
export type ModuleExports = ReadonlyMap<string, unknown>;

/** The worker threads in which a node runs its groups. */
export interface Threads {
  readonly count: number;
  /** True if the node's actor decorators also apply in the worker threads. */
  readonly decorates?: boolean;
  /** Max time in ms that a worker may be blocked before it fails the node. If absent, workers are not monitored. */
  readonly timeout?: number;
  /** Returns the exports that the workers pass to `runGroups`, as this thread sees them. If absent, groups are matched by name. */
  exports?(): ObservableInput<ModuleExports>;
  /** Starts a worker thread, which must call `runGroups`. */
  open(index: number): ThreadPort;
}

/**
 * Token for the worker threads, bound by parts such as `threads`. If it is unbound, a node runs all groups in the main thread, with its
 * sockets, disk and callers.
 */
export const THREADS = Symbol.for('@synod/core/threads') as ServiceIdentifier<Threads>;
