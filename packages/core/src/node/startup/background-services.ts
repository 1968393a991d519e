import { ContainerModule } from 'inversify';
import { catchError, concat, defer, EMPTY, finalize, ignoreElements, merge, type Observable } from 'rxjs';
import type { Logger } from '../../actor/logger.js';
import type { Node } from '../../api/node.js';
import { type CreateService, SERVICE, type Service } from '../../api/service.js';
import { closeAll$ } from '../../wiring/close-all.js';
import { LOGGER } from '../../wiring/injection-tokens.js';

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

  hasRunningTurns(): boolean {
    return this.#running.some((each) => each.hasRunningTurns?.());
  }

  stop$(): Observable<never> {
    this.#isStopped = true;
    return closeAll$(...this.#running.map((each) => () => each.stop()));
  }
}
