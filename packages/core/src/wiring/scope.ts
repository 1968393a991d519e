import {
  type BindingIdentifier,
  type BoundServiceSyntax,
  Container,
  ContainerModule,
  type ContainerModuleLoadOptions,
  type ServiceIdentifier,
} from 'inversify';
import { catchError, concat, defer, EMPTY, from, ignoreElements, type Observable, throwError } from 'rxjs';

/** Releases a resource. */
export type Cleanup = () => unknown;

/** Token for a group's scope, in that group's container. */
export const SCOPE = Symbol.for('@synod/core/scope') as ServiceIdentifier<Scope>;

/** Binding methods after which a service may have a deactivation handler or `@preDestroy`. */
const LIFECYCLE_METHODS: readonly PropertyKey[] = ['to', 'toSelf', 'onDeactivation'];

type BindingSyntax = Partial<BoundServiceSyntax> & { inSingletonScope?(): unknown };

/**
 * An Inversify container, plus the cleanup of everything that it created. `Container.unbindAllAsync` runs handlers in no particular order
 * and skips the rest after one throws, so a scope records its bindings and deactivates them one by one.
 *
 * A parent references only children that need cleanup, because a group's container takes more memory than its actors.
 */
export class Scope {
  readonly container: Container;
  /** The loaded modules in order, each with the tokens that it has bound. */
  readonly modules = new Map<ContainerModule, ServiceIdentifier[]>();
  readonly #parent: Scope | undefined;
  /** The application's container, if it is the direct parent. */
  readonly #application: Container | undefined;
  readonly #singletons: readonly ServiceIdentifier[];
  readonly #bindings = new Map<ServiceIdentifier, Set<BindingIdentifier>>();
  /** The activated services in order of creation, so that dependencies come before their dependents. */
  readonly #activated = new Set<ServiceIdentifier>();
  readonly #cleanups = new Set<Cleanup>();
  readonly #closeAsChild = (): Promise<void> => this.close();
  #hasLifecycle = false;
  #closed: Promise<void> | undefined;

  /** `singletons` lists the tokens that are resolved only once in this container, regardless of the scope that their binding declares. */
  constructor(parent?: Scope | Container, singletons: readonly ServiceIdentifier[] = []) {
    const outer = parent instanceof Scope ? parent.container : parent;
    this.container = new Container(outer && { parent: outer });
    this.#parent = parent instanceof Scope ? parent : undefined;
    this.#application = parent instanceof Scope ? undefined : parent;
    this.#singletons = singletons;
    // Deactivation handlers of a container also apply to the bindings of its children.
    if (parent instanceof Scope ? parent.#hasLifecycle : parent !== undefined) this.#trackLifecycle();
  }

  /** True if `close` has anything to clean up. */
  get needsClose(): boolean {
    return this.#hasLifecycle || this.#cleanups.size > 0;
  }

  /** Like `Container.isBound`, but does not leave a new binding in a parent that has `autobind`. */
  hasBinding(id: ServiceIdentifier): boolean {
    if (this.container.isCurrentBound(id)) return true;
    if (this.#parent !== undefined) return this.#parent.hasBinding(id);
    const application = this.#application;
    if (application === undefined) return false;
    if (application.isCurrentBound(id)) return true;
    const isBound = application.isBound(id);
    if (!application.isCurrentBound(id)) return isBound;
    application.unbind(id);
    return false;
  }

  /** Loads a module, and records its bindings. Returns a promise only if the module is async. */
  load(module: ContainerModule): void | Promise<void> {
    let loading: void | Promise<void> | undefined;
    const tokens: ServiceIdentifier[] = [];
    this.modules.set(module, tokens);
    this.container.load(
      new ContainerModule((options) => {
        loading = module.load(this.#tracking(options, tokens));
      }),
    );
    return loading === undefined ? undefined : Promise.resolve(loading);
  }

  /** Runs `cleanup` at `close`, before the services are deactivated. Returns a function that unregisters it. */
  onClose(cleanup: Cleanup): () => void {
    this.#cleanups.add(cleanup);
    this.#attach();
    return () => void this.#cleanups.delete(cleanup);
  }

  /** Closes the children, then deactivates the services in reverse order of their creation. Runs every handler, and rejects with the first error. */
  close(): Promise<void> {
    return (this.#closed ??= this.#close());
  }

  /** Closes the scope when `source$` completes or fails. Synchronous if there is nothing to clean up, as virtual time requires. */
  closeAfter$(source$: Observable<never>): Observable<never> {
    const close$ = defer(() => (this.needsClose ? from(this.close()) : EMPTY)).pipe(ignoreElements());
    const fail$ = (error: unknown) =>
      concat(
        close$.pipe(catchError(() => EMPTY)),
        throwError(() => error),
      );
    return concat(source$.pipe(catchError(fail$)), close$);
  }

  /** Closes the scope after a failure. Ignores cleanup errors, because the original error is more useful. */
  async abort(): Promise<void> {
    await this.close().catch(() => {});
  }

  async #close(): Promise<void> {
    const errors: unknown[] = [];
    const attempt = async (cleanup: Cleanup): Promise<void> => {
      try {
        await cleanup();
      } catch (error) {
        errors.push(error);
      }
    };
    // Loop, because a cleanup may wait for wiring code that registers further cleanups.
    while (this.#cleanups.size > 0) {
      const cleanups = [...this.#cleanups].reverse();
      this.#cleanups.clear();
      for (const cleanup of cleanups) await attempt(cleanup);
    }
    if (this.#hasLifecycle) {
      const bindingsOf = (id: ServiceIdentifier) => [...(this.#bindings.get(id) ?? [])];
      const activated = [...this.#activated].reverse().flatMap(bindingsOf);
      // An async service may still be under construction. If that fails, the error belongs to the code that requested it.
      for (const binding of [...this.#bindings.keys()].filter((id) => !this.#activated.has(id)).flatMap(bindingsOf))
        await this.container.unbindAsync(binding).catch(() => {});
      for (const binding of activated) await attempt(() => this.container.unbindAsync(binding));
    }
    if (this.#parent !== undefined) this.#parent.#cleanups.delete(this.#closeAsChild);
    if (errors.length > 0) throw errors[0];
  }

  #attach(): void {
    this.#parent?.onClose(this.#closeAsChild);
  }

  #trackLifecycle(): void {
    if (this.#hasLifecycle) return;
    this.#hasLifecycle = true;
    this.#attach();
    for (const id of this.#bindings.keys()) this.#trackActivation(id);
  }

  #trackActivation(id: ServiceIdentifier): void {
    this.container.onActivation(id, (_context, service) => {
      this.#activated.add(id);
      return service;
    });
  }

  #tracking(options: ContainerModuleLoadOptions, tokens: ServiceIdentifier[]): ContainerModuleLoadOptions {
    const observed = <Syntax extends object>(id: ServiceIdentifier, syntax: Syntax): Syntax => {
      tokens.push(id);
      return this.#observed(id, syntax);
    };
    return {
      ...options,
      bind: (id) => observed(id, options.bind(id)),
      rebind: (id) => observed(id, options.rebind(id)),
      rebindAsync: async (id) => observed(id, await options.rebindAsync(id)),
      onDeactivation: (id, handler) => {
        this.#trackLifecycle();
        options.onDeactivation(id, handler);
      },
    };
  }

  /**
   * Wraps Inversify's fluent syntax for one binding, to track its calls. `scoped` is the step of the chain at which the binding's scope is
   * set.
   */
  #observed<Syntax extends object>(id: ServiceIdentifier, syntax: Syntax, scoped?: BindingSyntax): Syntax {
    return new Proxy(syntax, {
      get: (target, name) => {
        const method: unknown = Reflect.get(target, name);
        if (typeof method !== 'function') return method;
        return (...args: unknown[]) => {
          const next = method.apply(target, args) as BindingSyntax | undefined;
          if (LIFECYCLE_METHODS.includes(name)) this.#trackLifecycle();
          if (next?.getIdentifier === undefined) return next;
          if (scoped === undefined) this.#record(id, next.getIdentifier());
          if (this.#singletons.includes(id)) (scoped ?? next).inSingletonScope?.();
          return this.#observed(id, next, scoped ?? next);
        };
      },
    });
  }

  #record(id: ServiceIdentifier, binding: BindingIdentifier): void {
    const bindings = this.#bindings.get(id) ?? new Set();
    if (bindings.size === 0 && this.#hasLifecycle) this.#trackActivation(id);
    this.#bindings.set(id, bindings.add(binding));
  }
}
