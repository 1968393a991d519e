/**
 * `@synod/core/text`: decodes user-written files, sanitizes untrusted text, and defines the machine-readable codes of Synod's status and
 * error messages. It is a separate entry point that loads quickly.
 */

export { pemOfFile, textOfFile } from './decode-text-file.js';
export type { ConnectionDiagnosis, Diagnosed, ErrorDiagnosis, NoVoteDiagnosis, ObstacleDiagnosis } from './diagnosis-codes.js';
export { legacyText } from './legacy-message-parsing.js';
export { oneLine } from './sanitize-line.js';
export { groupVerdict, nodeVerdict, type OutageCause, type Verdict, type VerdictCheck, type VerdictEvidence } from './verdict.js';
