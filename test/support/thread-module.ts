import { importExports } from '../../packages/threads/dist/load-module-exports.js';

/** An export of a module of `threads(…)`, in the instance that a node sees. An `import` in a test would yield Vitest's own instance. */
export const exportOf = async <T>(module: URL, name: string): Promise<T> => (await importExports(module.href)).get(name) as T;
