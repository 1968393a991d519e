import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { catchError, concat, defer, EMPTY, finalize, ignoreElements, merge, type Observable, type ObservableInput } from 'rxjs';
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
  /** @internal Describes the work that `leave` waits for. */
  readonly leaveWaitsFor?: string;
  /** @internal Replaces the entries of `Node.pendingCalls` for the groups that the program calls through this service's part. */
  pendingCalls?(): Readonly<Record<string, number>>;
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
  readonly #leaving = new Set<Service>();
  #isStopped = false;

  constructor(private readonly create: readonly CreateService[]) {}

  start$(node: Node): Observable<never> {
    return defer(() => {
      this.#running = this.create.map((each) => each(node));
      // Nothing would stop a service that starts after its `stop`.
      return concat(...this.#running.map((each) => defer(() => (this.#isStopped ? EMPTY : each.start())))).pipe(ignoreElements());
    });
  }

  leave$(): Observable<never> {
    const leave$ = (each: Service) =>
      defer(() => {
        this.#leaving.add(each);
        return each.leave?.() ?? EMPTY;
      }).pipe(
        catchError(() => EMPTY),
        finalize(() => this.#leaving.delete(each)),
      );
    return merge(...this.#running.map(leave$)).pipe(ignoreElements());
  }

  stillLeaving(): readonly string[] {
    return [...this.#leaving].map(({ leaveWaitsFor = 'the leave() of a service' }) => leaveWaitsFor);
  }

  pendingCalls(): Readonly<Record<string, number>> {
    return Object.assign({}, ...this.#running.map((each) => each.pendingCalls?.()));
  }

  stop$(): Observable<never> {
    this.#isStopped = true;
    return closeAll$(...this.#running.map((each) => () => each.stop()));
  }
}
