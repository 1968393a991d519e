import type { ServiceIdentifier } from 'inversify';
import type { Observable, ObservableInput } from 'rxjs';
import { errorFrom } from '../errors.js';

/** A channel to another thread. Messages are cloned, arrive in order, and are never lost. */
export interface ThreadPort {
  /** Posts a message. `transferList` are buffers in it that the sender no longer needs, and that may be transferred. */
  post(message: object, transferList: readonly ArrayBufferLike[]): void;
  /** The messages that the other thread posts. Emits an error if that thread exits unexpectedly. */
  readonly messages$: Observable<object>;
  /** Terminates the other thread. */
  close(): ObservableInput<unknown>;
}

/**
 * Wraps a port so that a failure to post is reported to `onFailure`. The node must then stop, because the message is lost and the worker would
 * never acknowledge it.
 */
export const reportingErrors = (port: ThreadPort, onFailure: (error: Error) => void): Pick<ThreadPort, 'post'> => ({
  post: (message, transferList) => {
    try {
      port.post(message, transferList);
    } catch (cause) {
      const remedy = 'Messages between the roles of a node with threads must be plain data';
      onFailure(new Error(`could not pass a message to a worker thread: ${errorFrom(cause).message}. ${remedy}`, { cause }));
    }
  },
});

/** The exports, by name, of the application module that defines the groups for worker threads. */
export type ModuleExports = ReadonlyMap<string, unknown>;

/** The worker threads in which a node runs its groups. */
export interface Threads {
  readonly count: number;
  /** True if the node's actor decorators also apply in the worker threads. */
  readonly decorates?: boolean;
  /** Max time in ms that a worker's event loop may be blocked; beyond it, the whole node fails. If absent, workers are not monitored. */
  readonly timeout?: number;
  /**
   * Imports, in the main thread, the module whose exports the workers pass to `runGroups`, so that groups can be matched by object
   * identity. If absent, groups are matched by name.
   */
  exports?(): ObservableInput<ModuleExports>;
  /** Starts a worker thread, which must call `runGroups`. */
  open(index: number): ThreadPort;
}

/**
 * Token for the worker threads, bound by parts such as `threads`. If it is unbound, a node runs all groups in the main thread, with its
 * sockets, disk and callers.
 */
export const THREADS = Symbol.for('@synod/core/threads') as ServiceIdentifier<Threads>;
