/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export type {
  /** @deprecated Use `PersistedData`. */
  PersistedData as LeftData,
} from './offline-reader-interface.js';
