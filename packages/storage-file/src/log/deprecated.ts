/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export {
  /** @deprecated Use `DiskSpaceBudget`. */
  DiskSpaceBudget as Room,
} from './disk-space-budget.js';
export {
  /** @deprecated Use `Manifest`. */
  Manifest as Contents,
  /** @deprecated Use `ManifestLocation`. */
  type ManifestLocation as Place,
} from './manifest.js';
