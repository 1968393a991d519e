import type { SavedRecording } from '../saved/format.js';
import { tracesIn } from './parse-traces.js';
import { recordingOfTraces } from './traces-to-recording.js';

export type Read = { readonly recording: SavedRecording } | { readonly error: string };

const send = (answer: Read): void => postMessage(answer);

self.onmessage = ({ data }: MessageEvent<readonly string[]>) => {
  try {
    send({ recording: recordingOfTraces(data.flatMap(tracesIn)) });
  } catch (error) {
    send({ error: error instanceof Error ? error.message : String(error) });
  }
};
