/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export type {
  /** @deprecated Use `LeaseOptions`. */
  LeaseOptions as TurnOptions,
} from './coordinator.js';
export type {
  /** @deprecated Use `JobContext`. */
  JobContext as JobTurn,
  /** @deprecated Use `LockContext`. */
  LockContext as Turn,
} from './lease-keeper.js';
export type {
  /** @deprecated Use `QueueCommand`. */
  QueueCommand as LineCommand,
  /** @deprecated Use `QueueResult`. */
  QueueResult as LineResult,
} from './lock-commands.js';
