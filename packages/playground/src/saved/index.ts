export type { SavedRecording } from './format.js';
export { readRecording, recordingOf } from './parse-recording.js';
export { faultsAt } from './recorded-faults.js';
export { Recorder } from './recorder.js';
export { isAbout, type MentionedEntities, namedIn } from './relevant-lines.js';
