import type { SavedRecording } from '../saved/format.js';
import { recordingOfTraces } from './recording.js';
import { tracesIn } from './trace.js';

/** The worker's response: a recording or an error. */
export type Read = { readonly recording: SavedRecording } | { readonly error: string };

/** The part of the worker's global scope that is used here. The page's type declarations would describe it as a window. */
const worker = globalThis as unknown as {
  onmessage: (event: { readonly data: readonly string[] }) => void;
  postMessage(answer: Read): void;
};

// The worker receives the contents of trace files that real nodes have recorded.
worker.onmessage = ({ data }) => {
  try {
    worker.postMessage({ recording: recordingOfTraces(data.flatMap(tracesIn)) });
  } catch (error) {
    worker.postMessage({ error: error instanceof Error ? error.message : String(error) });
  }
};
