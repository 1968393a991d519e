import v8 from 'node:v8';
import { callSites, isAwaitAfter } from './call-sites.js';

/** Max number of async functions between a write and the transaction that awaits it. */
const MAX_AWAIT_DEPTH = 200;

/** The scope in which each promise was created, and the scope that the code which awaits a promise enters. */
const createdIn = new WeakMap<object, TransactionScope>();
const entrances = new WeakMap<object, { readonly scope: TransactionScope; readonly isWrapped: boolean }>();
/** The scope of the next `await`, which is that of a wrapper's caller. */
let next: TransactionScope | undefined;
let current: TransactionScope | undefined;
let openScopes = 0;
let stopHooks: (() => void) | undefined;

const startHooks = (): (() => void) | undefined => {
  try {
    return v8.promiseHooks.createHook({
      init: (promise, parent) => {
        const entrance = entrances.get(parent);
        const scope = entrance?.scope ?? (parent === undefined ? undefined : next) ?? current;
        if (parent !== undefined) next = entrance?.isWrapped ? entrance.scope : undefined;
        if (scope !== undefined) createdIn.set(promise, scope);
      },
      before: (promise) => {
        current = createdIn.get(promise);
        next = undefined;
      },
      after: () => {
        current = next = undefined;
      },
    }) as () => void;
  } catch {
    // This runtime has no promise hooks. A write from inside a transaction then waits until that transaction times out.
    return undefined;
  }
};

/**
 * Marks the code that runs inside a transaction, across its `await`s, so that a write through the database can be recognized there.
 * `AsyncLocalStorage` cannot do that for an ORM, which calls the application's callback itself, after it has awaited the transaction.
 */
export class TransactionScope {
  #isOpen = true;
  /** The innermost transaction that was open around this one's start. */
  readonly #outer: TransactionScope | undefined;
  /** The call that began the transaction, in the function that later awaits the application's callback. */
  #beginning: NodeJS.CallSite | undefined;

  /** `client` is the database client that the transaction belongs to. */
  constructor(private readonly client: object) {
    this.#outer = TransactionScope.#innermost();
    if (openScopes++ === 0) stopHooks = startHooks();
  }

  static #innermost(): TransactionScope | undefined {
    let scope = current;
    while (scope !== undefined && !scope.#isOpen) scope = scope.#outer;
    return scope;
  }

  /** Returns the innermost open transaction that the running code was started from, if it belongs to this client. */
  static enclosing(client: object): TransactionScope | undefined {
    const scope = TransactionScope.#innermost();
    return scope?.client === client ? scope : undefined;
  }

  /** True if the transaction is known to await the running async function, as opposed to having only started it. */
  isAwaitingCurrentFunction(): boolean {
    const beginning = this.#beginning;
    return beginning !== undefined && callSites(MAX_AWAIT_DEPTH).some((site) => isAwaitAfter(site, beginning));
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /**
   * Makes the code that awaits `started` part of the transaction. `isWrapped` extends that to the caller of an async function which awaits
   * it. The scope closes if `started` rejects. `depth` is the number of stack frames up to the function that will await the application's
   * callback, where 1 is the caller.
   */
  enterWhenAwaited<T>(started: Promise<T>, depth: number, isWrapped = false): Promise<T> {
    this.#beginning = callSites(depth + 1)[depth];
    // Chain the handler, because a second reaction to `started` would hide its caller from an outer transaction's
    // `isAwaitingCurrentFunction`.
    const entrance = started.catch((error: unknown) => {
      this.close();
      throw error;
    });
    entrances.set(entrance, { scope: this, isWrapped });
    return entrance;
  }

  readonly close = (): void => {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    if (--openScopes > 0) return;
    stopHooks?.();
    current = next = undefined;
  };
}
