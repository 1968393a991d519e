import type { SavedRecording } from '../saved/format.js';
import { tracesIn } from './parse-traces.js';
import { recordingOfTraces } from './traces-to-recording.js';

/** The web worker's response to the page: the recording that it built from the trace files, or an error message. */
export type Read = { readonly recording: SavedRecording } | { readonly error: string };

/**
 * The worker's global scope, cast to the members used here. This file is compiled with the DOM types, in which `globalThis` is a window.
 */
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
