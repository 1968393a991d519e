import type { ServiceIdentifier } from 'inversify';
import type { ObservableInput } from 'rxjs';
import type { Node } from './node.js';

/** A component that runs alongside a node for the node's lifetime, such as an admin port. It uses only the node's public interface. */
export interface Service {
  /** Called before the node opens its storage, which may take a long time. If this fails, the node's start fails too. */
  start(): ObservableInput<unknown>;
  /**
   * Called first in a graceful stop (`RunningNode.stop`), while the node still serves. Use it to release resources that others are waiting
   * for. The shutdown waits for it, so it must finish quickly.
   */
  leave?(): ObservableInput<unknown>;
  /** @internal Describes the work that `leave` waits for. */
  readonly leaveWaitsFor?: string;
  /** @internal Replaces the entries of `Node.pendingCalls` for the groups that the program calls through this service's part. */
  pendingCalls?(): Readonly<Record<string, number>>;
  /** @internal Implements `Node.hasRunningTurns`. */
  hasRunningTurns?(): boolean;
  /** Called when the node stops or fails, even if `start` failed or has not finished. Must close all of the service's resources. */
  stop(): ObservableInput<unknown>;
}

export type CreateService = (node: Node) => Service;

/** Token under which a deployment's services are bound. */
export const SERVICE = Symbol.for('@synod/core/service') as ServiceIdentifier<CreateService>;
