import { AsyncLocalStorage } from 'node:async_hooks';
import v8 from 'node:v8';

const storage = new AsyncLocalStorage<TransactionScope>();

/** The scope that the code which awaits a promise enters, and the scope that the reaction of each such `await` enters. */
const entrances = new WeakMap<object, { readonly scope: TransactionScope; readonly isWrapped: boolean }>();
const reactions = new WeakMap<object, TransactionScope>();
/** The scope of the next `await`, which is that of a wrapper's caller. */
let next: TransactionScope | undefined;
let hookedScopes = 0;
let stopHooks: (() => void) | undefined;

const startHooks = (): (() => void) | undefined => {
  try {
    return v8.promiseHooks.createHook({
      init: (promise, parent) => {
        if (parent === undefined) return;
        const entrance = entrances.get(parent);
        const scope = entrance?.scope ?? next;
        next = entrance?.isWrapped ? entrance.scope : undefined;
        if (scope !== undefined) reactions.set(promise, scope);
      },
      before: (promise) => {
        next = undefined;
        const scope = reactions.get(promise);
        if (scope !== undefined) storage.enterWith(scope);
      },
      after: () => {
        next = undefined;
      },
    }) as () => void;
  } catch {
    // This runtime has no promise hooks. A write from inside an ORM's transaction then waits until that transaction times out.
    return undefined;
  }
};

/** Marks the code that runs inside a transaction, across its `await`s, so that a write through the database can be recognized there. */
export class TransactionScope {
  #isOpen = true;
  #isHooked = false;
  /** The innermost transaction that was open around this one's start. */
  readonly #outer = TransactionScope.#innermost();

  /** `client` is the database client that the transaction belongs to. */
  constructor(private readonly client: object) {}

  static #innermost(): TransactionScope | undefined {
    let scope = storage.getStore();
    while (scope !== undefined && !scope.#isOpen) scope = scope.#outer;
    return scope;
  }

  /** True if the running code was started from an open transaction of this client. */
  static isInside(client: object): boolean {
    for (let scope = storage.getStore(); scope !== undefined; scope = scope.#outer)
      if (scope.#isOpen && scope.client === client) return true;
    return false;
  }

  run<T>(work: () => T): T {
    return storage.run(this, work);
  }

  /**
   * Makes the code that awaits `started` part of the transaction, for an ORM, which calls the application's callback itself. `isWrapped`
   * extends that to the caller of an async function which awaits it. The scope closes if `started` rejects.
   */
  enterWhenAwaited<T>(started: Promise<T>, isWrapped = false): Promise<T> {
    this.#isHooked = true;
    if (hookedScopes++ === 0) stopHooks = startHooks();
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
    if (!this.#isHooked || --hookedScopes > 0) return;
    stopHooks?.();
    next = undefined;
  };
}
