import { useEffect, useState } from 'preact/hooks';
import { LESSONS } from '../lessons/index.js';
import { App } from '../page/app.js';
import { holdsTraces } from '../traces/parse-traces.js';
import { readInWorker } from '../traces/read-in-worker.js';
import { Welcome } from '../welcome/welcome.js';
import type { SavedRecording } from './format.js';
import { OpenFile } from './open-file.js';
import { recordingIn, textIn } from './parse-recording.js';
import { SavedApp } from './saved-app.js';
import './saved.css';

/** The URL fragment while a recording is shown, so that the browser's back and forward buttons leave it and return to it. */
const RECORDING = '#recording';

/** Reads a recording from files: a single file from a simulation, or one or more trace files from real nodes, which are merged. */
const recordingOf = async (files: readonly File[]): Promise<SavedRecording> => {
  const texts = await Promise.all(files.map(textIn));
  if (texts.every(holdsTraces)) return readInWorker(texts);
  if (texts.length === 1) return recordingIn(texts[0] as string);
  throw new Error(
    'These files cannot be opened together. Open either one recording of a simulation, or any number of trace files from real nodes.',
  );
};

/** The root component: shows the playground, or a recording that was dropped on the page. */
export const Root = () => {
  const [saved, setSaved] = useState<SavedRecording>();
  const [isRecording, showRecording] = useState(() => location.hash === RECORDING);
  const [problem, setProblem] = useState<string>();
  const [isDraggingOver, setDraggingOver] = useState(false);
  /** True if the URL has no fragment (`#…`) that selects a lesson or a simulation, in which case the welcome page is shown. */
  const [isNew, setNew] = useState(() => location.hash === '');
  /** Counts navigations, including back and forward. Each one remounts the app. */
  const [visit, setVisit] = useState(0);
  useEffect(() => {
    const onHashChange = (): void => {
      setNew(location.hash === '');
      showRecording(location.hash === RECORDING);
      setVisit((before) => before + 1);
    };
    addEventListener('hashchange', onHashChange);
    return () => removeEventListener('hashchange', onHashChange);
  }, []);
  const [isReading, setReading] = useState(false);
  const open = async (files: readonly File[]): Promise<void> => {
    setReading(true);
    try {
      setSaved(await recordingOf(files));
      setProblem(undefined);
      if (location.hash !== RECORDING) history.pushState(null, '', RECORDING);
      showRecording(true);
    } catch (error) {
      setProblem(`${files.map(({ name }) => name).join(', ')}: ${(error as Error).message}`);
    }
    setReading(false);
  };
  useEffect(() => {
    const onDragOver = (event: DragEvent): void => {
      if (event.dataTransfer?.types.includes('Files') !== true) return;
      event.preventDefault();
      setDraggingOver(true);
    };
    const onDragLeave = ({ relatedTarget }: DragEvent): void => {
      if (relatedTarget === null) setDraggingOver(false);
    };
    const onDrop = (event: DragEvent): void => {
      setDraggingOver(false);
      const files = [...(event.dataTransfer?.files ?? [])];
      if (files.length === 0) return;
      event.preventDefault();
      void open(files);
    };
    addEventListener('dragover', onDragOver);
    addEventListener('dragleave', onDragLeave);
    addEventListener('drop', onDrop);
    return () => {
      removeEventListener('dragover', onDragOver);
      removeEventListener('dragleave', onDragLeave);
      removeEventListener('drop', onDrop);
    };
  }, []);
  const filePicker = <OpenFile open={(files) => void open(files)} />;
  return (
    <>
      {(isDraggingOver || isReading) && (
        <div class="drop">{isDraggingOver ? 'Drop the recording to open it.' : 'Reading the recording…'}</div>
      )}
      {problem !== undefined && (
        <p class="problem" role="alert">
          {problem}{' '}
          <button type="button" onClick={() => setProblem(undefined)}>
            close
          </button>
        </p>
      )}
      {isRecording ? (
        <SavedApp key={`${saved?.protocol} ${saved?.begun ?? saved?.seed} ${saved?.to}`} saved={saved}>
          {filePicker}
          <a href={`#${LESSONS[0]?.id}`}>to the lessons</a>
        </SavedApp>
      ) : isNew ? (
        <Welcome />
      ) : (
        <App key={visit} opener={filePicker} />
      )}
    </>
  );
};
