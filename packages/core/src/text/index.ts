/**
 * `@synod/core/text`: decodes user-written files, sanitizes untrusted text, and defines the machine-readable codes of Synod's status and
 * error messages. It is a separate entry point that loads quickly.
 */

export type { ConnectionDiagnosis, Diagnosed, ErrorDiagnosis, NoVoteDiagnosis, ObstacleDiagnosis } from '../status/diagnosis-codes.js';
export type { OutageCause, Verdict, VerdictCheck } from '../status/verdict.js';
export { pemOfFile } from './decode-text-file.js';
export type { AccessOptions } from './port-access.js';
export type { Environment } from './secret-variable.js';
