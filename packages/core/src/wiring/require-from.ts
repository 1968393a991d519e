import type { Require } from '../node-process.js';
import { builtin } from './state-directories.js';

declare const __filename: string | undefined;

/**
 * Returns the `require` of the module whose `import.meta.url` is given. It hides a package from bundlers, which would inline its code but
 * omit its native addon. In a CommonJS bundle, that URL is missing or names a file of the build machine, so the bundle's path is used.
 */
export const requireFrom = (moduleUrl: string | undefined): Require => {
  const exists = (): boolean => moduleUrl !== undefined && builtin('node:fs').existsSync(new URL(moduleUrl));
  return builtin('node:module').createRequire(typeof __filename === 'string' && !exists() ? __filename : moduleUrl);
};
