import v8 from 'node:v8';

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

  /** `client` is the database client that the transaction belongs to. */
  constructor(private readonly client: object) {
    let outer = current;
    while (outer !== undefined && !outer.#isOpen) outer = outer.#outer;
    this.#outer = outer;
    if (openScopes++ === 0) stopHooks = startHooks();
  }

  /** Returns the open transaction of this client that the running code is part of, if there is one. */
  static enclosing(client: object): TransactionScope | undefined {
    let scope = current;
    while (scope !== undefined && !(scope.#isOpen && scope.client === client)) scope = scope.#outer;
    return scope;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /**
   * Makes the code that awaits `started` part of the transaction. `isWrapped` extends that to the caller of an async function which awaits
   * it. The scope closes if `started` rejects.
   */
  enterAfter<T>(started: Promise<T>, isWrapped = false): Promise<T> {
    started.catch(this.close);
    entrances.set(started, { scope: this, isWrapped });
    return started;
  }

  readonly close = (): void => {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    if (--openScopes > 0) return;
    stopHooks?.();
    current = next = undefined;
  };
}
