import type { WarnOnce } from './managed-state.js';

/** The values of `NODE_ENV` that test runners and development servers set. */
const DEVELOPMENT = ['development', 'test'];

export const isDevelopment = (): boolean => {
  const { process } = globalThis as { readonly process?: { readonly env?: Readonly<Record<string, string | undefined>> } };
  return DEVELOPMENT.includes(process?.env?.NODE_ENV ?? '');
};

/** Builds the warning for a query that wrote to the state. */
export const writingReadMessage = (name: string): string =>
  `the query ${name} changes the value that it reads. The change was rolled back. Change a copy instead: value.list.toSorted(…) or [...value.list].sort(…), not value.list.sort(…)`;

const MAX_METHODS_NAMED = 3;

/** Lists the first few methods and getters that an instance loses when it is copied. Returns '' if it has none. */
export const lostMethodsOf = (instance: object): string =>
  Object.getOwnPropertyNames(Object.getPrototypeOf(instance))
    .filter((method) => method !== 'constructor')
    .slice(0, MAX_METHODS_NAMED)
    .join(', ');

/** Returns a function that warns once for each class whose instances a command stores. */
export const instanceWarner = (warnOnce: WarnOnce, pathTo: (part: object) => string): ((instance: object) => void) => {
  const seen = new WeakSet<object>();
  return (instance) => {
    const prototype: object | null = Object.getPrototypeOf(instance);
    if (prototype === null || seen.has(prototype)) return;
    seen.add(prototype);
    const [name, methods] = [instance.constructor?.name, lostMethodsOf(instance)];
    if (methods === '') return;
    warnOnce(
      name,
      `a command has put an instance of ${name} into the value, at value${pathTo(instance)}. It is kept as plain data, without ${methods}. Turn its methods into functions that take the data`,
    );
  };
};
