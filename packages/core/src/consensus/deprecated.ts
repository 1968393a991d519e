/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export type {
  /** @deprecated Use `NodeHeartbeat`. */
  NodeHeartbeat as Pulse,
} from '../actor/actor.js';
export {
  /** @deprecated Use `brandClass`. */
  brandClass as knowCopies,
} from '../duplicate-package-support.js';
export {
  /** @deprecated Use `MIN_ENTRY`. */
  MIN_ENTRY as LEAST_ENTRY,
} from '../replication/log/entry.js';
export type {
  /** @deprecated Use `RecoveredGroupData`. */
  RecoveredGroupData as Remains,
  /** @deprecated Use `SalvageReport`. */
  SalvageReport as Extract,
} from '../wiring/salvage-interfaces.js';
export type {
  /** @deprecated Use `NodePort`. */
  NodePort as CallDoor,
} from './calls/call-client.js';
export {
  /** @deprecated Use `failedOutcome`. */
  failedOutcome as because,
  /** @deprecated Use `LocalRead`. */
  type LocalRead as Look,
} from './calls/call-messages.js';
export {
  /** @deprecated Use `RemoteClock`. */
  type RemoteClock as ToldClock,
  /** @deprecated Use `remoteDeadline`. */
  remoteDeadline as lastMoment,
} from './calls/remote-deadline.js';
export {
  /** @deprecated Use `CommandExecutor`. */
  CommandExecutor as CalledMachine,
} from './command-executor.js';
export {
  /** @deprecated Use `EagerCheckpointer`. */
  EagerCheckpointer as SmallState,
} from './eager-checkpointer.js';
export type {
  /** @deprecated Use `TimeoutPolicy`. */
  TimeoutPolicy as Patience,
} from './election/election-timeout.js';
export {
  /** @deprecated Use `LastSeen`. */
  LastSeen as Contact,
} from './election/last-seen.js';
export type {
  /** @deprecated Use `TruncatedLog`. */
  TruncatedLog as SettledLog,
} from './enrolment/voter-admission.js';
export {
  /** @deprecated Use `VoterAdmission`. */
  VoterAdmission as Admission,
} from './enrolment/voter-admission.js';
export {
  /** @deprecated Use `LogClock`. */
  LeastLogTime,
} from './least-log-time.js';
export {
  /** @deprecated Use `StopErrors`. */
  StopErrors as LastWords,
  /** @deprecated Use `withUnavailableReason`. */
  withUnavailableReason as withObstacle,
} from './stop-errors.js';
