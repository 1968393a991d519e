// Internal: only Synod's own packages and tests need these. This entry point loads no node, so that commands start quickly.

/** @internal */
export { checkedRead } from './checked-read.js';
/** @internal */
export { ConfigError } from './config-error.js';
/** @internal */
export { contactsIn, joinContacts, seedsIn } from './contacts.js';
/** @internal */
export { dataParentIn, defaultDataParent, hasEntries, type Launch } from './data-directory.js';
/** @internal */
export { describeValue } from './describe-value.js';
/** @internal */
export { EXIT_FAILURE, EXIT_USAGE, exitWithError, killWithError, logLine } from './exit.js';
/** @internal */
export { formatHostPort, type ListenAddress, type OperatorNode, operatorAddressesOf, splitHostPort } from './host-port.js';
/** @internal */
export { MAXMEMORY_EXPECTED, maxmemoryBytesOf, maxmemoryOf } from './maxmemory.js';
/** @internal */
export { readPem } from './pem-file.js';
/** @internal */
export { placementIn } from './placement.js';
/** @internal */
export {
  type Environment,
  flagIn,
  NODE_VARIABLES,
  nonEmpty,
  type PeerTls,
  PLACEMENT_VARIABLES,
  pathsIn,
  peerTlsIn,
  refuseMisspelledVariables,
  TLS_VARIABLES,
} from './variables.js';
/** @internal */
export { withProgress } from './with-progress.js';
