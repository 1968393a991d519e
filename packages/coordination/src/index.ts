export { Coordination, type CoordinationOptions, coordination } from './coordination-module.js';
export {
  Coordinator,
  type Holder,
  type LeaseOptions,
  /** @deprecated Use `LeaseOptions`. */
  type LeaseOptions as TurnOptions,
  type LockOptions,
  LockTakenError,
  type ScheduleOptions,
  type Standby,
} from './coordinator.js';
export {
  type JobContext,
  /** @deprecated Use `JobContext`. */
  type JobContext as JobTurn,
  LeaseLostError,
  type LockContext,
  /** @deprecated Use `LockContext`. */
  type LockContext as Turn,
} from './lease-keeper.js';
export { type AcquireOptions, type Early, type Grant, LockClient, type LockClientOptions } from './lock-client.js';
export type {
  Held,
  LockCommand,
  LockResult,
  Next,
  QueueCommand,
  /** @deprecated Use `QueueCommand`. */
  QueueCommand as LineCommand,
  QueueResult,
  /** @deprecated Use `QueueResult`. */
  QueueResult as LineResult,
} from './lock-commands.js';
export { lockTable } from './lock-table-module.js';
export { FirstLockTable as LockTable } from './lock-table-v1.js';
export { forNodeCron, type RunCoordinator } from './node-cron-adapter.js';
