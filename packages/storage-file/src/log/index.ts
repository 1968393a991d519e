export { FileStorage } from './file-storage.js';
export { logStorage } from './module.js';
export type { FileStorageOptions } from './options.js';
export { copyOn } from './read-only-copy.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { type Attempt, SMALL } from './checkpoint-space-admission.js';
/** @internal */
export { DiskSpaceBudget } from './disk-space-budget.js';
/** @internal */
export { adviceOn, STAYS_OUT } from './error-advice.js';
/** @internal */
export { Manifest, type ManifestLocation } from './manifest.js';
/** @internal */
export { type Steps, sequence, wait } from './observable-coroutines.js';
/** @internal */
export { hasTooManyFiles } from './resource-errors.js';
/** @internal */
export { UnsyncedRecords } from './unsynced-records.js';

// ── Deprecated.

export * from './deprecated.js';
