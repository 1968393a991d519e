/** Exports that only Synod's own packages use. */

export { onStopSignal, PROGRESS_INTERVAL_MS, stopAndExit } from '../graceful-stop.js';
export { OperatorPort } from '../operator-port.js';
export { peerTlsOf } from '../peer-tls.js';
export { restoreData, restoreIfRequested } from '../restore.js';
export { isBackup } from '../restore-sources.js';
export { completenessText } from '../restore-text.js';
export { alternateSecretOf, readSecret } from '../secrets.js';
export { transportFromVariables } from '../transport/transport-from-variables.js';
