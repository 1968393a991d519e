import type { RecordedFlight } from './recording.js';

/** @deprecated Use `RecordedFlight`. */
export type Recorded = RecordedFlight;
