/**
 * `@synod/core/transport`: the `Transport` interface, and helpers that Synod's transports share. `docs/write-a-transport.md` shows how to
 * write a transport.
 */

export { LIMITS, TRANSPORT } from '../wiring/injection-tokens.js';
export { isPlainName } from '../wiring/name-validation.js';
export { onNetwork } from '../wiring/unique-client-name.js';
export {
  alreadyRunningError,
  /** @deprecated Use `alreadyRunningError`. */
  alreadyRunningError as runsAlready,
  badAddress,
  noResponseError,
  /** @deprecated Use `noResponseError`. */
  noResponseError as nobodyAnswers,
} from './address-errors.js';
export { certificatesOf } from './certificate-validity.js';
export {
  ControlFrames,
  /** @deprecated Use `ControlFrames`. */
  ControlFrames as Signals,
  type Signal,
} from './control-frames.js';
export {
  describeDnsError,
  /** @deprecated Use `describeDnsError`. */
  describeDnsError as whyNoAddress,
  HostNames,
} from './dns-resolver.js';
export {
  DropCounter,
  /** @deprecated Use `DropCounter`. */
  DropCounter as Tally,
} from './drop-counter.js';
export { senderOf } from './frame.js';
export {
  Lifecycle,
  /** @deprecated Use `Lifecycle`. */
  Lifecycle as Lifetime,
} from './lifecycle.js';
export { checkLimits, type LimitBounds } from './limits.js';
export {
  resolveOptionAlias,
  /** @deprecated Use `resolveOptionAlias`. */
  resolveOptionAlias as underOwnName,
} from './option-aliases.js';
export type { Certificate, Certificates, Transport, TransportCapabilities, TransportStatus } from './transport.js';
export {
  TransportStreams,
  /** @deprecated Use `TransportStreams`. */
  TransportStreams as Outlets,
} from './transport-streams.js';
