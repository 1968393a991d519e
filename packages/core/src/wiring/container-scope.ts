import {
  type BindingIdentifier,
  type BoundServiceSyntax,
  Container,
  ContainerModule,
  type ContainerModuleLoadOptions,
  type ServiceIdentifier,
} from 'inversify';
import { catchError, concat, defer, EMPTY, from, ignoreElements, type Observable } from 'rxjs';
import { failAfter$ } from './close-all.js';

/** Releases a resource. */
export type Cleanup = () => unknown;

/** Token for a group's scope, in that group's container. */
export const SCOPE = Symbol.for('@synod/core/scope') as ServiceIdentifier<ContainerScope>;

/**
 * The names of Inversify's binding methods whose use means that a service may need cleanup, through a deactivation handler or
 * `@preDestroy`.
 */
const LIFECYCLE_METHODS: readonly PropertyKey[] = ['to', 'toSelf', 'onDeactivation'];

type BindingSyntax = Partial<BoundServiceSyntax> & { inSingletonScope?(): unknown };

/**
 * An Inversify container, plus the cleanup of everything that it created. `Container.unbindAllAsync` runs handlers in no particular order
 * and skips the rest after one throws, so a scope records its bindings and deactivates them one by one.
 *
 * A parent references only children that need cleanup, because a group's container takes more memory than its actors.
 */
export class ContainerScope {
  readonly container: Container;
  /** The loaded modules in order, each with the tokens that it has bound. */
  readonly modules = new Map<ContainerModule, ServiceIdentifier[]>();
  readonly #parent: ContainerScope | undefined;
  /** The application's own Inversify container, if it is the direct parent of this scope's container. */
  readonly #application: Container | undefined;
  readonly #singletons: readonly ServiceIdentifier[];
  readonly #bindings = new Map<ServiceIdentifier, Set<BindingIdentifier>>();
  /** The activated services in order of creation, so that dependencies come before their dependents. */
  readonly #activated = new Set<ServiceIdentifier>();
  readonly #cleanups = new Set<Cleanup>();
  readonly #closeAsChild = (): Promise<void> => this.close();
  #hasLifecycle = false;
  #closed: Promise<void> | undefined;

  /**
   * Creates a dependency-injection container below `parent`. Each token in `singletons` gets only one instance in it, even if its binding
   * is transient.
   */
  constructor(parent?: ContainerScope | Container, singletons: readonly ServiceIdentifier[] = []) {
    const outer = parent instanceof ContainerScope ? parent.container : parent;
    this.container = new Container(outer && { parent: outer });
    this.#parent = parent instanceof ContainerScope ? parent : undefined;
    this.#application = parent instanceof ContainerScope ? undefined : parent;
    this.#singletons = singletons;
    // Track this container's services for cleanup if the parent may have deactivation handlers, because Inversify also runs those for a
    // child container's services.
    if (parent instanceof ContainerScope ? parent.#hasLifecycle : parent !== undefined) this.#trackLifecycle();
  }

  /** True if `close` has anything to clean up. */
  get needsClose(): boolean {
    return this.#hasLifecycle || this.#cleanups.size > 0;
  }

  /**
   * Returns true if the token is bound here or in a parent. Unlike `Container.isBound`, it does not leave a new binding behind in a parent
   * that has `autobind`.
   */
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

  /** Loads a module into the container, and records its bindings for later cleanup. Returns a promise only if the module is async. */
  load(module: ContainerModule): void | Promise<void> {
    let loading: void | Promise<void> | undefined;
    const tokens: ServiceIdentifier[] = [];
    this.modules.set(module, tokens);
    this.container.load(
      new ContainerModule((options) => {
        loading = module.load(this.#trackedOptions(options, tokens));
      }),
    );
    return loading === undefined ? undefined : Promise.resolve(loading);
  }

  /**
   * Registers `cleanup` to run when this scope closes, before the container's services are deactivated. Returns a function that unregisters
   * it.
   */
  onClose(cleanup: Cleanup): () => void {
    this.#cleanups.add(cleanup);
    this.#attachToParent();
    return () => void this.#cleanups.delete(cleanup);
  }

  /** Closes the children, then deactivates the services in reverse order of their creation. Runs every handler, and rejects with the first error. */
  close(): Promise<void> {
    return (this.#closed ??= this.#close());
  }

  /**
   * Closes the scope when `source$` completes or fails. Does so synchronously if there is nothing to clean up, because a simulation in
   * virtual time cannot wait for promises.
   */
  closeAfter$(source$: Observable<never>): Observable<never> {
    const close$ = defer(() => (this.needsClose ? from(this.close()) : EMPTY)).pipe(ignoreElements());
    const fail$ = (error: unknown) => failAfter$(close$, () => error);
    return concat(source$.pipe(catchError(fail$)), close$);
  }

  /** Releases the container's services after a failure. Ignores errors from the cleanup, so that they do not hide the original error. */
  async abort(): Promise<void> {
    await this.close().catch(() => {});
  }

  readonly abortWith = async (error: unknown): Promise<never> => {
    await this.abort();
    throw error;
  };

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
      // First unbind the services that have no instance yet, such as async ones still under construction. Ignore their errors, which reach
      // the code that requested these services.
      for (const binding of [...this.#bindings.keys()].filter((id) => !this.#activated.has(id)).flatMap(bindingsOf))
        await this.container.unbindAsync(binding).catch(() => {});
      for (const binding of activated) await attempt(() => this.container.unbindAsync(binding));
    }
    if (this.#parent !== undefined) this.#parent.#cleanups.delete(this.#closeAsChild);
    if (errors.length > 0) throw errors[0];
  }

  #attachToParent(): void {
    this.#parent?.onClose(this.#closeAsChild);
  }

  #trackLifecycle(): void {
    if (this.#hasLifecycle) return;
    this.#hasLifecycle = true;
    this.#attachToParent();
    for (const id of this.#bindings.keys()) this.#trackActivation(id);
  }

  #trackActivation(id: ServiceIdentifier): void {
    this.container.onActivation(id, (_context, service) => {
      this.#activated.add(id);
      return service;
    });
  }

  #trackedOptions(options: ContainerModuleLoadOptions, tokens: ServiceIdentifier[]): ContainerModuleLoadOptions {
    const track = <Syntax extends object>(id: ServiceIdentifier, syntax: Syntax): Syntax => {
      tokens.push(id);
      return this.#proxySyntax(id, syntax);
    };
    return {
      ...options,
      bind: (id) => track(id, options.bind(id)),
      rebind: (id) => track(id, options.rebind(id)),
      rebindAsync: async (id) => track(id, await options.rebindAsync(id)),
      onDeactivation: (id, handler) => {
        this.#trackLifecycle();
        options.onDeactivation(id, handler);
      },
    };
  }

  /**
   * Wraps Inversify's fluent `bind(…)` chain in a proxy that records the binding, detects whether it may need cleanup, and enforces
   * `singletons`. `scoped` is the step of the chain at which the binding's scope is set.
   */
  #proxySyntax<Syntax extends object>(id: ServiceIdentifier, syntax: Syntax, scoped?: BindingSyntax): Syntax {
    return new Proxy(syntax, {
      get: (target, name) => {
        const method: unknown = Reflect.get(target, name);
        if (typeof method !== 'function') return method;
        return (...args: unknown[]) => {
          const next = method.apply(target, args) as BindingSyntax | undefined;
          if (LIFECYCLE_METHODS.includes(name)) this.#trackLifecycle();
          if (next?.getIdentifier === undefined) return next;
          if (scoped === undefined) this.#recordBinding(id, next.getIdentifier());
          if (this.#singletons.includes(id)) (scoped ?? next).inSingletonScope?.();
          return this.#proxySyntax(id, next, scoped ?? next);
        };
      },
    });
  }

  #recordBinding(id: ServiceIdentifier, binding: BindingIdentifier): void {
    const bindings = this.#bindings.get(id) ?? new Set();
    if (bindings.size === 0 && this.#hasLifecycle) this.#trackActivation(id);
    this.#bindings.set(id, bindings.add(binding));
  }
}
