import type { SavedRecording } from '../saved/format.js';
import { tracesIn } from './parse-traces.js';
import { recordingOfTraces } from './traces-to-recording.js';

/** The web worker's response to the page: the recording that it built from the trace files, or an error message. */
export type Read = { readonly recording: SavedRecording } | { readonly error: string };

const send = (answer: Read): void => postMessage(answer);

// The worker receives the contents of trace files that real nodes have recorded.
self.onmessage = ({ data }: MessageEvent<readonly string[]>) => {
  try {
    send({ recording: recordingOfTraces(data.flatMap(tracesIn)) });
  } catch (error) {
    send({ error: error instanceof Error ? error.message : String(error) });
  }
};
