export { Coordination, type CoordinationOptions, coordination } from './coordination.js';
export {
  Coordinator,
  type Holder,
  type LockOptions,
  LockTakenError,
  type ScheduleOptions,
  type Standby,
  type TurnOptions,
} from './coordinator.js';
export { FirstLockTable as LockTable } from './first-lock-table.js';
export { type JobTurn, LeaseLostError, type Turn } from './lease-keeper.js';
export { type AcquireOptions, type Early, type Grant, LockClient, type LockClientOptions } from './lock-client.js';
export type { Held, LineCommand, LineResult, LockCommand, LockResult, Next } from './lock-commands.js';
export { lockTable } from './lock-table-part.js';
export { forNodeCron, type RunCoordinator } from './node-cron.js';
