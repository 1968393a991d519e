export { adviceOn, STAYS_OUT } from './advice.js';
export { copyOn } from './copy.js';
export {
  DiskSpaceBudget,
  /** @deprecated Use `DiskSpaceBudget`. */
  DiskSpaceBudget as Room,
} from './disk-space-budget.js';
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
export type { FileStorageOptions } from './options.js';
export { type Attempt, SMALL } from './pending-checkpoints.js';
export { hasTooManyFiles } from './resource-errors.js';
export { type Steps, sequence, wait } from './sequence.js';
