import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { catchError, concat, defer, EMPTY, ignoreElements, merge, type Observable, type ObservableInput } from 'rxjs';
import type { Logger } from '../actor/logger.js';
import { LOGGER } from '../wiring/injection-tokens.js';
import type { Node } from './node.js';
import { closeAll$ } from './startup/close-all.js';

/** A component that runs alongside a node for the node's lifetime, such as an admin port. It uses only the node's public interface. */
export interface Service {
  /** Called before the node opens its storage, which may take a long time. If this fails, the node's start fails too. */
  start(): ObservableInput<unknown>;
  /**
   * Called first in a graceful stop (`RunningNode.stop`), while the node still serves. Use it to release resources that others are waiting
   * for. The shutdown waits for it, so it must finish quickly.
   */
  leave?(): ObservableInput<unknown>;
  /** Called when the node stops or fails, even if `start` failed or has not finished. Must close all of the service's resources. */
  stop(): ObservableInput<unknown>;
}

type CreateService = (node: Node) => Service;

/** Token under which a deployment's services are bound. */
export const SERVICE = Symbol.for('@synod/core/service') as ServiceIdentifier<CreateService>;

/** Wraps a service as a part of a node. `create` is called when the node starts. */
export const service = (create: (node: Node, logger: Logger) => Service): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(SERVICE).toResolvedValue(
      (logger): CreateService =>
        (node) =>
          create(node, logger),
      [LOGGER],
    );
  });

/** Starts and stops all services of a node. */
export class BackgroundServices {
  #running: readonly Service[] = [];

  constructor(private readonly create: readonly CreateService[]) {}

  start$(node: Node): Observable<never> {
    return defer(() => {
      this.#running = this.create.map((each) => each(node));
      return concat(...this.#running.map((each) => defer(() => each.start()))).pipe(ignoreElements());
    });
  }

  leave$(): Observable<never> {
    return merge(...this.#running.map((each) => defer(() => each.leave?.() ?? EMPTY).pipe(catchError(() => EMPTY)))).pipe(ignoreElements());
  }

  stop$(): Observable<never> {
    return closeAll$(...this.#running.map((each) => () => each.stop()));
  }
}
