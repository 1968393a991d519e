import type { ServiceIdentifier } from 'inversify';
import type { Observable, ObservableInput } from 'rxjs';
import { errorFrom } from '../../errors.js';

/** The way to another thread. Messages are cloned, arrive in order, and none is lost. */
export interface ThreadPort {
  /** `owned`: buffers in it that the sender does not need any more. */
  post(message: object, owned: readonly ArrayBufferLike[]): void;
  /** What the other side posts. Fails if that ends without being asked to. */
  readonly messages$: Observable<object>;
  /** Ends the other side. */
  close(): ObservableInput<unknown>;
}

/** Reports a message that cannot be posted to `failed`. The node must end then: the message is lost, and the worker would never acknowledge it. */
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

/** Where a node runs its groups besides. */
export interface Threads {
  readonly count: number;
  /** Whether what decorates the actors of the node does so in the threads, too. */
  readonly decorates?: boolean;
  /** A thread that is blocked for this many ms fails the node. Without it, threads are not monitored. */
  readonly timeout?: number;
  /** The exports that the threads pass to `runGroups`, as this thread sees them. Without it, groups are matched by name. */
  exports?(): ObservableInput<ModuleExports>;
  /** Starts one, which calls `runGroups`. */
  open(index: number): ThreadPort;
}

/** Bound by parts such as `threads`. Without it a node runs all groups in the thread of its sockets, disk and callers. */
export const THREADS = Symbol.for('@synod/core/threads') as ServiceIdentifier<Threads>;
