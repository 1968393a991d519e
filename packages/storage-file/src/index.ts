export { FileStorage, type FileStorageOptions, logStorage } from './log/index.js';
export { fileStorage } from './module.js';
export { NodeDisk } from './node-disk.js';
export type { NodeFile } from './node-file.js';
export { fileCopy } from './open-stopped-node-files.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { blockBytes } from '@synod/core/storage';
/** @internal */
export {
  type Attempt,
  adviceOn,
  copyOn,
  DiskSpaceBudget,
  hasTooManyFiles,
  Manifest,
  type ManifestLocation,
  SMALL,
  STAYS_OUT,
  type Steps,
  sequence,
  wait,
} from './log/index.js';

// ── Deprecated.

export * from './deprecated.js';
