/** Exports that only Synod's own packages use, and that load without the rest of the core. */

export { definedFields } from '../status/defined-fields.js';
export { type EventView, eventKindOf, eventPolicyOf, PRINTS_EVENTS } from '../status/events.js';
export { legacyText } from '../status/legacy-message-parsing.js';
export { groupVerdict, nodeVerdict } from '../status/verdict.js';
export { ClusterSecret, type KeyPurpose } from '../text/cluster-secret.js';
export { textOfFile } from '../text/decode-text-file.js';
export { envFileMistakes } from '../text/env-file-mistakes.js';
export { nearest, unknownOptions } from '../text/option-names.js';
export { ACCESS_VARIABLES, checkEntrance, isLoopback, type PortAccess, portAccessOf, TOKEN_FILE } from '../text/port-access.js';
export { readSettingsFile } from '../text/read-settings-file.js';
export { oneLine } from '../text/sanitize-line.js';
export { secretIn } from '../text/secret-variable.js';
export { shellSyntaxProblem } from '../text/shell-syntax.js';
export { showsData } from '../text/shows-data.js';
export { stackLinesOf } from '../text/stack-lines.js';
export { CHECK_OPTIONS, checkCallOptions, refuseUnknownOptions } from '../text/typo-detector.js';
export { NODE_VARIABLES, TRANSPORT_VARIABLES, unknownVariablesWarning } from '../text/unknown-variables.js';
