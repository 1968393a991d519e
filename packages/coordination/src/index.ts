export { Coordination, type CoordinationOptions, coordination } from './coordination.js';
export {
  Coordinator,
  type Holder,
  type LeaseOptions,
  type LockOptions,
  LockTakenError,
  type ScheduleOptions,
  type Standby,
} from './coordinator.js';
export { type JobContext, LeaseLostError, type LockContext } from './lease-keeper.js';
export { type AcquireOptions, type Early, type Grant, LockClient, type LockClientOptions } from './lock-client.js';
export type { Held, LockCommand, LockResult, Next, QueueCommand, QueueResult } from './lock-commands.js';
export { lockTable } from './lock-table-module.js';
export { forNodeCron, type RunCoordinator } from './node-cron-adapter.js';
