export { type Attempt, SMALL } from './checkpoint-space-admission.js';
export { DiskSpaceBudget } from './disk-space-budget.js';
export { adviceOn, STAYS_OUT } from './error-advice.js';
export { FileStorage } from './file-storage.js';
export { Manifest, type ManifestLocation } from './manifest.js';
export { logStorage } from './module.js';
export { type Steps, sequence, wait } from './observable-coroutines.js';
export type { FileStorageOptions } from './options.js';
export { copyOn } from './read-only-copy.js';
export { hasTooManyFiles } from './resource-errors.js';

// ── Deprecated.

export * from './deprecated.js';
