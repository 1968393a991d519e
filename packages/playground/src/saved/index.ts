export {
  faultsAt,
  /** @deprecated Use `faultsAt`. */
  faultsAt as troublesAt,
} from './faults.js';
export type { SavedRecording } from './format.js';
export { isAbout, type Named, namedIn } from './named.js';
export { readRecording, recordingOf } from './read.js';
export { Recorder } from './recorder.js';
