/** Exports that only Synod's own packages use. */

export { type Attempt, SMALL } from '../log/checkpoint-space-admission.js';
export { DiskSpaceBudget } from '../log/disk-space-budget.js';
export { adviceOn, STAYS_OUT } from '../log/error-advice.js';
export { Manifest, type ManifestLocation } from '../log/manifest.js';
export { type Steps, sequence, wait } from '../log/observable-coroutines.js';
export { hasTooManyFiles } from '../log/resource-errors.js';
export { UnsyncedRecords } from '../log/unsynced-records.js';
