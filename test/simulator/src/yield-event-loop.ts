/**
 * Yields to the event loop, which a history in virtual time never does. V8 keeps the targets of weak references alive until then. The DI
 * container uses weak references, so the worlds of all earlier histories would otherwise stay in memory.
 */
export const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
