/** The former names and import paths of exports. They keep existing programs working. Only `index.ts` imports this file. */

export type {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  ActorDecorator,
  /** @deprecated Import `NodeHeartbeat` from `@synod/core/consensus` instead. */
  NodeHeartbeat as Pulse,
  /** @deprecated Import it from `@synod/core/storage` instead. */
  RecoveredRole,
} from './actor/actor.js';
export {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  AddressBook,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  formatAddress,
} from './actor/address.js';
export {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  Effects,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  type Notice,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  type TraceEvent,
} from './actor/effect.js';
export {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  extended,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  type Role,
} from './actor/role.js';
export {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  type AgentOptions,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  agent,
} from './actor/standalone-role.js';
export type {
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  TracedEvent,
} from './actor/tracer.js';
export type {
  /** @deprecated Use `ResyncLogTimeOptions`. */
  ResyncLogTimeOptions as BelieveClocksOptions,
  /** @deprecated Use `TransferLeadershipOptions`. */
  TransferLeadershipOptions as HandOverOptions,
} from './api/admin-options.js';
export {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  fields,
} from './consensus/index.js';
export {
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  multiPaxosPhrases,
} from './consensus/multi-paxos/messages/transcript-templates.js';
export {
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  registerPhrases,
} from './consensus/register/transcript-templates.js';
export {
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  synodPhrases,
} from './consensus/synod/transcript-templates.js';
export {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  ByteReader,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  ByteWriter,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  MalformedError,
} from './encoding/byte-reader-writer.js';
export {
  /** @deprecated Import it from `@synod/core/storage` instead. */
  crc32,
} from './encoding/crc32.js';
export type {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  MessageCodec,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  WireMessages,
} from './encoding/message-codec.js';
export type {
  /** @deprecated Write verification exists only for the deprecated named writes of SQLite. */
  WriteVerification,
} from './replication/divergence/write-verification.js';
export type {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  Gauges,
} from './status/role-gauges.js';
export type {
  /** @deprecated Import it from `@synod/core/storage` instead. */
  Disk,
  /** @deprecated Import it from `@synod/core/storage` instead. */
  DiskFile,
} from './storage/disk.js';
export type {
  /** @deprecated Import it from `@synod/core/storage` instead. */
  DataCopy,
  /** @deprecated Import `PersistedData` from `@synod/core/storage` instead. */
  PersistedData as LeftData,
} from './storage/offline-reader-interface.js';
export type {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  Purpose,
  /** @deprecated Import `RecoveredGroupData` from `@synod/core/consensus` instead. */
  RecoveredGroupData as Remains,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  Salvage,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  Salvaged,
  /** @deprecated Import `SalvageReport` from `@synod/core/consensus` instead. */
  SalvageReport as Extract,
} from './storage/salvage-interfaces.js';
export type {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  GivesState,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  StateFragment,
} from './storage/snapshot-stream-interface.js';
export type {
  /** @deprecated Import it from `@synod/core/storage` instead. */
  LogRecord,
  /** @deprecated Import it from `@synod/core/storage` instead. */
  Recovered,
  /** @deprecated Import it from `@synod/core/storage` instead. */
  Storage,
  /** @deprecated Import it from `@synod/core/storage` instead. */
  StorageCapabilities,
  /** @deprecated Import it from `@synod/core/storage` instead. */
  StorageIdentity,
} from './storage/storage.js';
export {
  /** @deprecated Import it from `@synod/core/text` instead. */
  oneLine,
  /** @deprecated Import it from `@synod/core/text` instead. */
  pemOfFile,
  /** @deprecated Import it from `@synod/core/text` instead. */
  textOfFile,
} from './text/index.js';
export {
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  traceLine,
} from './tracing/event-json.js';
export {
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  type Fields,
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  type Phrase,
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  type Phrasebook,
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  phrase,
} from './tracing/message-templates.js';
export {
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  story,
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  Transcript,
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  type TranscriptOptions,
  /** @deprecated Import it from `@synod/core/tracing` instead. */
  transcriptOf,
} from './tracing/transcript.js';
export {
  /** @deprecated Import `alreadyRunningError` from `@synod/core/transport` instead. */
  alreadyRunningError as runsAlready,
  /** @deprecated Import it from `@synod/core/transport` instead. */
  badAddress,
  /** @deprecated Import `noResponseError` from `@synod/core/transport` instead. */
  noResponseError as nobodyAnswers,
} from './transport/address-errors.js';
export {
  /** @deprecated Import it from `@synod/core/transport` instead. */
  certificatesOf,
} from './transport/certificate-validity.js';
export {
  /** @deprecated Import `ControlFrames` from `@synod/core/transport` instead. */
  ControlFrames as Signals,
  /** @deprecated Import it from `@synod/core/transport` instead. */
  type Signal,
} from './transport/control-frames.js';
export {
  /** @deprecated Import `DnsResolver` from `@synod/core/transport` instead. */
  DnsResolver as HostNames,
  /** @deprecated Import `describeDnsError` from `@synod/core/transport` instead. */
  describeDnsError as whyNoAddress,
} from './transport/dns-resolver.js';
export {
  /** @deprecated Import `DropCounter` from `@synod/core/transport` instead. */
  DropCounter as Tally,
} from './transport/drop-counter.js';
export {
  /** @deprecated Import it from `@synod/core/transport` instead. */
  senderOf,
} from './transport/frame-codec.js';
export {
  /** @deprecated Import `Lifecycle` from `@synod/core/transport` instead. */
  Lifecycle as Lifetime,
} from './transport/lifecycle.js';
export {
  /** @deprecated Import it from `@synod/core/transport` instead. */
  checkLimits,
  /** @deprecated Import it from `@synod/core/transport` instead. */
  type LimitBounds,
} from './transport/limits.js';
export {
  /** @deprecated Import `resolveOptionAlias` from `@synod/core/transport` instead. */
  resolveOptionAlias as underOwnName,
} from './transport/option-aliases.js';
export type {
  /** @deprecated Import it from `@synod/core/transport` instead. */
  Certificate,
  /** @deprecated Import it from `@synod/core/transport` instead. */
  Certificates,
  /** @deprecated Import it from `@synod/core/transport` instead. */
  Transport,
  /** @deprecated Import it from `@synod/core/transport` instead. */
  TransportCapabilities,
  /** @deprecated Import it from `@synod/core/transport` instead. */
  TransportStatus,
} from './transport/transport.js';
export {
  /** @deprecated Import `TransportStreams` from `@synod/core/transport` instead. */
  TransportStreams as Outlets,
} from './transport/transport-streams.js';
export {
  /** @deprecated Use `initialMembers`. */
  initialMembers as beginsWith,
} from './wiring/initial-members.js';
export {
  /** @deprecated Import it from `@synod/core/transport` instead. */
  LIMITS,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  ONE_OF_MANY,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  QUORUMS_AT_FIRST,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  STATE_MACHINE,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  STATE_MACHINES,
  /** @deprecated Import it from `@synod/core/storage` instead. */
  STORAGE,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  type StateMachines,
  /** @deprecated Import it from `@synod/core/transport` instead. */
  TRANSPORT,
} from './wiring/injection-tokens.js';
export type {
  /** @deprecated Use `MachineContext`. */
  MachineContext as MachinePlace,
} from './wiring/instantiate-state-machine.js';
export {
  /** @deprecated Import it from `@synod/core/transport` instead. */
  isPlainName,
} from './wiring/name-validation.js';
export {
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  type ClientPort,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  PROTOCOL,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  type Protocol,
  /** @deprecated Import it from `@synod/core/consensus` instead. */
  type RoleDefinition,
} from './wiring/protocol.js';
