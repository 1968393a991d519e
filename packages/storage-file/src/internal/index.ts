/** Exports that only Synod's own packages use. */

export { type Attempt, SMALL } from '../log/checkpoint-space-admission.js';
export { DiskSpaceBudget } from '../log/disk-space-budget.js';
export { STAYS_OUT } from '../log/error-advice.js';
export {
  batchTooLargeError,
  checkOwner,
  DATA_LOSS_ADVICE,
  invalidCheckpointError,
  notOpenError,
  otherStorageError,
  storageFailed,
  unknownFormatError,
  withCloseTimeout,
} from '../log/errors.js';
export { Lifecycle } from '../log/lifecycle.js';
export { Manifest, type ManifestLocation } from '../log/manifest.js';
export { type Steps, sequence, wait } from '../log/observable-coroutines.js';
export { hasTooManyFiles, isDiskFull } from '../log/resource-errors.js';
export { UnsyncedRecords } from '../log/unsynced-records.js';
export { refusePermissionModel } from '../refuse-permission-model.js';
