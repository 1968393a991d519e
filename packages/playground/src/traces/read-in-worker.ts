import { startWorker } from '../page/start-worker.js';
import type { SavedRecording } from '../saved/format.js';
import type { Read } from './worker.js';

/** Converts the contents of trace files to a recording, in a worker. Rejects with a human-readable error. */
export const readInWorker = async (texts: readonly string[]): Promise<SavedRecording> => {
  const worker = await startWorker('traces');
  const read = new Promise<SavedRecording>((resolve, reject) => {
    worker.onmessage = ({ data }: MessageEvent<Read>) => ('recording' in data ? resolve(data.recording) : reject(new Error(data.error)));
    worker.onerror = ({ message }) => reject(new Error(message));
  });
  worker.postMessage(texts);
  return read.finally(() => worker.terminate());
};
