/** `@synod/core/text`: decodes user-written files and sanitizes untrusted text for output. Quick to load. */
export { oneLine } from './one-line.js';
export { pemOfFile, textOfFile } from './text-file.js';
