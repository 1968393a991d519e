/** `@synod/core/text`: decodes user-written files, sanitizes untrusted text, and defines the codes of messages. Quick to load. */
export type { ConnectionDiagnosis, Diagnosed, ErrorDiagnosis, NoVoteDiagnosis, ObstacleDiagnosis } from './diagnosis.js';
export { legacyText } from './legacy-text.js';
export { oneLine } from './one-line.js';
export { pemOfFile, textOfFile } from './text-file.js';
