/**
 * `@synod/core/consensus`: building blocks for protocol authors. `@synod/core/multi-paxos` and `@synod/core/synod` export the components of
 * these two protocols. See `docs/write-a-protocol.md`.
 */

// ── The elements of a protocol: roles, which are actors, and their messages.

export type { Actor, ActorContext, ActorDecorator, Pulse, RecoveredRole, RoleGauges } from '../actor/actor.js';
export { type Address, AddressBook, formatAddress } from '../actor/address.js';
export { type AgentOptions, agent } from '../actor/agent.js';
export { type Effect, Effects, type Notice, type TraceEvent } from '../actor/effect.js';
export type { Envelope, Message } from '../actor/envelope.js';
export { extended, type Role, react } from '../actor/react.js';
export { knowCopies } from '../copies.js';
export { ByteReader, ByteWriter, MalformedError } from '../encoding/bytes.js';
/** Codecs for message fields. */
export * as fields from '../encoding/fields.js';
export type { MessageCodec, WireMessages } from '../encoding/message-codec.js';
export type { GivesState, StateFragment } from '../wiring/gives-state.js';
export { type ClientPort, type Gauges, PROTOCOL, type Protocol, type RoleDefinition } from '../wiring/protocol.js';
export type { Extract, Purpose, Remains, Salvage, Salvaged } from '../wiring/salvage.js';
export { ONE_OF_MANY, QUORUMS_AT_FIRST, STATE_MACHINE, STATE_MACHINES, type StateMachines } from '../wiring/tokens.js';

// ── Components shared by protocols.

export { sameBytes } from '../encoding/bytes.js';
export { digestBytes, digestText, extendDigest } from '../encoding/digest.js';
export { contextOf } from '../replication/command-context.js';
export * from '../replication/entry.js';
export {
  /** @deprecated Use `MIN_ENTRY`. */
  MIN_ENTRY as LEAST_ENTRY,
} from '../replication/entry.js';
export { plainData } from '../replication/plain-data.js';
export { checkKnown } from '../replication/versions.js';
export * from './back-off.js';
export * from './ballot.js';
export * from './calls/batched-calls.js';
export * from './calls/call.js';
export { CallClient, type CallDoor, type CallRules } from './calls/call-client.js';
export { CallSessions, type LoggedCalls } from './calls/call-sessions.js';
export { clockNow, isFresh, lastMoment, type ToldClock } from './calls/last-moment.js';
export * from './election/contact.js';
export * from './election/election-timeout.js';
export {
  Admission,
  type AdmittedAmong,
  type Admitting,
  admitted,
  type KnownMembers,
  NOT_ADMITTED,
  type TruncatedLog,
  /** @deprecated Use `TruncatedLog`. */
  type TruncatedLog as SettledLog,
} from './enrolment/admission.js';
export {
  type AdmissionState,
  noAdmission,
  readAdmission,
  replayAdmission,
  sizeOfAdmission,
  writeAdmission,
} from './enrolment/admission-log.js';
export { Enrolment } from './enrolment/enrolment.js';
export * from './enrolment/messages.js';
export * from './enrolment/upgrading-admission.js';
export * from './execution-digests.js';
export * from './log-clock.js';
export * from './log-executor.js';
export { type BatchDigest, CalledMachine, checkOf, codecsOf, ExecutionError, isReplicatedValue } from './machine-calls.js';
export { PromiseSurvey } from './promise-survey.js';
export * from './protocol-part.js';
export { meetsEveryPhase1, type QuorumSystem, type Quorums } from './quorum.js';
export { atLeast } from './quorums/counts.js';
export { QUORUMS, quorumsOf } from './quorums/part.js';
export * from './quorums/refuse.js';
export { unknownRecord } from './record.js';
export * from './round-log.js';
export * from './settings.js';
export * from './small-state.js';
export * from './state-transfer/messages.js';
export { StateReceiver, StateSender, StateTransfers } from './state-transfer/transfers.js';
export * from './stop-errors.js';
export {
  /** @deprecated Use `StopErrors`. */
  StopErrors as LastWords,
} from './stop-errors.js';
export * from './trace-events.js';
