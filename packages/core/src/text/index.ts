/**
 * `@synod/core/text`: decodes user-written files, sanitizes untrusted text, and defines the machine-readable codes of Synod's status and
 * error messages. It is a separate entry point that loads quickly.
 */

export type { ConnectionDiagnosis, Diagnosed, ErrorDiagnosis, NoVoteDiagnosis, ObstacleDiagnosis } from '../status/diagnosis-codes.js';
export type { OutageCause, Verdict, VerdictCheck } from '../status/verdict.js';
export type { ClusterSecret, KeyPurpose } from './cluster-secret.js';
export { pemOfFile } from './decode-text-file.js';
export { type AccessOptions, isLoopback, openPortError, type PortAccess, portAccessOf } from './port-access.js';
export type { Environment } from './secret-variable.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { definedFields } from '../status/defined-fields.js';
/** @internal */
export { type EventView, eventKindOf, eventPolicyOf, PRINTS_EVENTS } from '../status/events.js';
/** @internal */
export { legacyText } from '../status/legacy-message-parsing.js';
/** @internal */
export { groupVerdict, nodeVerdict, type VerdictEvidence } from '../status/verdict.js';
/** @internal */
export { textOfFile } from './decode-text-file.js';
/** @internal */
export { envFileMistakes } from './env-file-mistakes.js';
/** @internal */
export { nearest, unknownOptions } from './option-names.js';
/** @internal */
export { ACCESS_VARIABLES } from './port-access.js';
/** @internal */
export { oneLine } from './sanitize-line.js';
/** @internal */
export { secretIn } from './secret-variable.js';
/** @internal */
export { stackLinesOf } from './stack-lines.js';
/** @internal */
export { CHECK_OPTIONS, checkCallOptions, TypoDetector } from './typo-detector.js';
/** @internal */
export { unknownVariablesWarning } from './unknown-variables.js';
