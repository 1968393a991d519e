/**
 * Names that `@synod/core` had before they had entries of their own. Programs written then still find them here; the next major version
 * deletes this file.
 */

export type {
  /** @deprecated It is in `@synod/core/consensus`. */
  ActorDecorator,
  /** @deprecated It is in `@synod/core/consensus`. */
  Pulse,
  /** @deprecated It is in `@synod/core/storage`. */
  RecoveredRole,
} from './actor/actor.js';
export {
  /** @deprecated It is in `@synod/core/consensus`. */
  AddressBook,
  /** @deprecated It is in `@synod/core/consensus`. */
  formatAddress,
} from './actor/address.js';
export {
  /** @deprecated It is in `@synod/core/consensus`. */
  type AgentOptions,
  /** @deprecated It is in `@synod/core/consensus`. */
  agent,
} from './actor/agent.js';
export {
  /** @deprecated It is in `@synod/core/consensus`. */
  Effects,
  /** @deprecated It is in `@synod/core/consensus`. */
  type Notice,
  /** @deprecated It is in `@synod/core/consensus`. */
  type TraceEvent,
} from './actor/effect.js';
export {
  /** @deprecated It is in `@synod/core/consensus`. */
  extended,
  /** @deprecated It is in `@synod/core/consensus`. */
  type Role,
} from './actor/react.js';
export type {
  /** @deprecated It is in `@synod/core/tracing`. */
  TracedEvent,
} from './actor/tracer.js';
export {
  /** @deprecated It is in `@synod/core/consensus`. */
  fields,
} from './consensus/index.js';
export {
  /** @deprecated It is in `@synod/core/tracing`. */
  multiPaxosPhrases,
} from './consensus/multi-paxos/messages/phrases.js';
export {
  /** @deprecated It is in `@synod/core/tracing`. */
  registerPhrases,
} from './consensus/register/phrases.js';
export {
  /** @deprecated It is in `@synod/core/tracing`. */
  synodPhrases,
} from './consensus/synod/phrases.js';
export {
  /** @deprecated It is in `@synod/core/consensus`. */
  ByteReader,
  /** @deprecated It is in `@synod/core/consensus`. */
  ByteWriter,
  /** @deprecated It is in `@synod/core/consensus`. */
  MalformedError,
} from './encoding/bytes.js';
export {
  /** @deprecated It is in `@synod/core/storage`. */
  crc32,
} from './encoding/crc32.js';
export type {
  /** @deprecated It is in `@synod/core/consensus`. */
  MessageCodec,
  /** @deprecated It is in `@synod/core/consensus`. */
  WireMessages,
} from './encoding/message-codec.js';
export type {
  /** @deprecated It is in `@synod/core/storage`. */
  DataCopy,
  /** @deprecated It is in `@synod/core/storage`. */
  LeftData,
} from './storage/data-copy.js';
export type {
  /** @deprecated It is in `@synod/core/storage`. */
  Disk,
  /** @deprecated It is in `@synod/core/storage`. */
  DiskFile,
} from './storage/disk.js';
export type {
  /** @deprecated It is in `@synod/core/storage`. */
  LogRecord,
  /** @deprecated It is in `@synod/core/storage`. */
  Recovered,
  /** @deprecated It is in `@synod/core/storage`. */
  Storage,
  /** @deprecated It is in `@synod/core/storage`. */
  StorageCapabilities,
  /** @deprecated It is in `@synod/core/storage`. */
  StorageIdentity,
} from './storage/storage.js';
export {
  /** @deprecated It is in `@synod/core/text`. */
  oneLine,
  /** @deprecated It is in `@synod/core/text`. */
  pemOfFile,
  /** @deprecated It is in `@synod/core/text`. */
  textOfFile,
} from './text/index.js';
export {
  /** @deprecated It is in `@synod/core/tracing`. */
  type Fields,
  /** @deprecated It is in `@synod/core/tracing`. */
  type Phrase,
  /** @deprecated It is in `@synod/core/tracing`. */
  type Phrasebook,
  /** @deprecated It is in `@synod/core/tracing`. */
  phrase,
} from './tracing/phrases.js';
export {
  /** @deprecated It is in `@synod/core/tracing`. */
  traceLine,
} from './tracing/trace-line.js';
export {
  /** @deprecated It is in `@synod/core/tracing`. */
  story,
  /** @deprecated It is in `@synod/core/tracing`. */
  Transcript,
  /** @deprecated It is in `@synod/core/tracing`. */
  type TranscriptOptions,
  /** @deprecated It is in `@synod/core/tracing`. */
  transcriptOf,
} from './tracing/transcript.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  badAddress,
  /** @deprecated It is in `@synod/core/transport`. */
  nobodyAnswers,
  /** @deprecated It is in `@synod/core/transport`. */
  runsAlready,
} from './transport/address-errors.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  certificatesOf,
} from './transport/certificates.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  senderOf,
} from './transport/frame.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  HostNames,
  /** @deprecated It is in `@synod/core/transport`. */
  whyNoAddress,
} from './transport/host-names.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  Lifetime,
} from './transport/lifetime.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  checkLimits,
  /** @deprecated It is in `@synod/core/transport`. */
  type LimitBounds,
} from './transport/limits.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  underOwnName,
} from './transport/option-names.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  Outlets,
} from './transport/outlets.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  type Signal,
  /** @deprecated It is in `@synod/core/transport`. */
  Signals,
} from './transport/signals.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  Tally,
} from './transport/tally.js';
export type {
  /** @deprecated It is in `@synod/core/transport`. */
  Certificate,
  /** @deprecated It is in `@synod/core/transport`. */
  Certificates,
  /** @deprecated It is in `@synod/core/transport`. */
  Transport,
  /** @deprecated It is in `@synod/core/transport`. */
  TransportCapabilities,
  /** @deprecated It is in `@synod/core/transport`. */
  TransportStatus,
} from './transport/transport.js';
export type {
  /** @deprecated It is in `@synod/core/consensus`. */
  GivesState,
  /** @deprecated It is in `@synod/core/consensus`. */
  StateFragment,
} from './wiring/gives-state.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  isPlainName,
} from './wiring/names.js';
export {
  /** @deprecated It is in `@synod/core/consensus`. */
  type ClientPort,
  /** @deprecated It is in `@synod/core/consensus`. */
  type Gauges,
  /** @deprecated It is in `@synod/core/consensus`. */
  PROTOCOL,
  /** @deprecated It is in `@synod/core/consensus`. */
  type Protocol,
  /** @deprecated It is in `@synod/core/consensus`. */
  type RoleDefinition,
} from './wiring/protocol.js';
export type {
  /** @deprecated It is in `@synod/core/consensus`. */
  Extract,
  /** @deprecated It is in `@synod/core/consensus`. */
  Purpose,
  /** @deprecated It is in `@synod/core/consensus`. */
  Remains,
  /** @deprecated It is in `@synod/core/consensus`. */
  Salvage,
  /** @deprecated It is in `@synod/core/consensus`. */
  Salvaged,
} from './wiring/salvage.js';
export {
  /** @deprecated It is in `@synod/core/transport`. */
  LIMITS,
  /** @deprecated It is in `@synod/core/consensus`. */
  ONE_OF_MANY,
  /** @deprecated It is in `@synod/core/consensus`. */
  QUORUMS_AT_FIRST,
  /** @deprecated It is in `@synod/core/consensus`. */
  STATE_MACHINE,
  /** @deprecated It is in `@synod/core/consensus`. */
  STATE_MACHINES,
  /** @deprecated It is in `@synod/core/storage`. */
  STORAGE,
  /** @deprecated It is in `@synod/core/consensus`. */
  type StateMachines,
  /** @deprecated It is in `@synod/core/transport`. */
  TRANSPORT,
} from './wiring/tokens.js';
