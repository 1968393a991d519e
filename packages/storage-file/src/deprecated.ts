/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export {
  /** @deprecated Use `DiskSpaceBudget`. */
  DiskSpaceBudget as Room,
  /** @deprecated Use `Manifest`. */
  Manifest as Contents,
  /** @deprecated Use `ManifestLocation`. */
  type ManifestLocation as Place,
} from './log/index.js';
