export { type Attempt, SMALL } from './checkpoint-space-admission.js';
export {
  DiskSpaceBudget,
  /** @deprecated Use `DiskSpaceBudget`. */
  DiskSpaceBudget as Room,
} from './disk-space-budget.js';
export { adviceOn, STAYS_OUT } from './error-advice.js';
export { FileStorage } from './file-storage.js';
export {
  Manifest,
  /** @deprecated Use `Manifest`. */
  Manifest as Contents,
  type ManifestLocation,
  /** @deprecated Use `ManifestLocation`. */
  type ManifestLocation as Place,
} from './manifest.js';
export { logStorage } from './module.js';
export { type Steps, sequence, wait } from './observable-coroutines.js';
export type { FileStorageOptions } from './options.js';
export { copyOn } from './read-only-copy.js';
export { hasTooManyFiles } from './resource-errors.js';
