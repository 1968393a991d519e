/**
 * `@synod/core/transport`: the `Transport` interface, and helpers that Synod's transports share. `docs/write-a-transport.md` shows how to
 * write a transport.
 */

export { onNetwork } from '../wiring/client-names.js';
export { isPlainName } from '../wiring/names.js';
export { LIMITS, TRANSPORT } from '../wiring/tokens.js';
export { badAddress, nobodyAnswers, runsAlready } from './address-errors.js';
export { certificatesOf } from './certificates.js';
export { senderOf } from './frame.js';
export { HostNames, whyNoAddress } from './host-names.js';
export { Lifetime } from './lifetime.js';
export { checkLimits, type LimitBounds } from './limits.js';
export { underOwnName } from './option-names.js';
export { Outlets } from './outlets.js';
export { type Signal, Signals } from './signals.js';
export { Tally } from './tally.js';
export type { Certificate, Certificates, Transport, TransportCapabilities, TransportStatus } from './transport.js';
