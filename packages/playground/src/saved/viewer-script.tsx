/** The entry point of `viewer.js`, which the page loads when it opens a recording. It has its own copy of Preact, and so its own root. */
import { render } from 'preact';
import { holdsTraces } from '../traces/parse-traces.js';
import { readInWorker } from '../traces/read-in-worker.js';
import type { SavedRecording } from './format.js';
import { OpenFile } from './open-file.js';
import { recordingIn, textIn } from './parse-recording.js';
import { SavedApp } from './saved-app.js';

export interface ViewerProps {
  readonly saved: SavedRecording | undefined;
  readonly open: (files: readonly File[]) => void;
  readonly back: string;
}

/** Reads a recording from files: a single file from a simulation, or one or more trace files from real nodes, which are merged. */
const read = async (files: readonly File[]): Promise<SavedRecording> => {
  const texts = await Promise.all(files.map(textIn));
  if (texts.every(holdsTraces)) return readInWorker(texts);
  if (texts.length === 1) return recordingIn(texts[0] as string);
  throw new Error(
    'These files cannot be opened together. Open either one recording of a simulation, or any number of trace files from real nodes.',
  );
};

/** Shows the viewer in `element`, and returns the function that removes it. */
const mount = (element: Element, { saved, open, back }: ViewerProps): (() => void) => {
  render(
    <SavedApp saved={saved}>
      <OpenFile open={open} />
      <a href={back}>to the lessons</a>
    </SavedApp>,
    element,
  );
  return () => render(null, element);
};

const synodViewer = { read, mount };
export type ViewerScript = typeof synodViewer;
Object.assign(globalThis, { synodViewer });
