/** Reads a node's settings for Synod's own commands, without loading the node. */

export { checkedRead } from '../settings/checked-read.js';
export { ConfigError } from '../settings/config-error.js';
export { contactsIn, joinContacts } from '../settings/contacts.js';
export { dataParentIn, defaultDataParent, type Launch } from '../settings/data-directory.js';
export { describeValue } from '../settings/describe-value.js';
export { initOptionOf } from '../settings/development-setup.js';
export { EXIT_FAILURE, EXIT_USAGE, exitWithError, logLine } from '../settings/exit.js';
export { formatHostPort, type ListenAddress, operatorAddressesOf, splitHostPort } from '../settings/host-port.js';
export { MAXMEMORY_EXPECTED, maxmemoryBytesOf, maxmemoryOf } from '../settings/maxmemory.js';
export { readPem } from '../settings/pem-file.js';
export { placementIn } from '../settings/placement.js';
export { transportsIn } from '../settings/transport-choice.js';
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
} from '../settings/variables.js';
export { withProgress } from '../settings/with-progress.js';
