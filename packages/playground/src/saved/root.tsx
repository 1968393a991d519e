import { useEffect, useState } from 'preact/hooks';
import { LESSONS } from '../lessons/index.js';
import { App } from '../page/app.js';
import { readInWorker } from '../traces/read-in-worker.js';
import { holdsTraces } from '../traces/trace.js';
import { Welcome } from '../welcome/welcome.js';
import type { SavedRecording } from './format.js';
import { OpenFile } from './open-file.js';
import { recordingIn, textIn } from './read.js';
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
  const [saved, keep] = useState<SavedRecording>();
  const [isRecording, showRecording] = useState(() => location.hash === RECORDING);
  const [problem, tell] = useState<string>();
  const [isOver, hover] = useState(false);
  /** True if the URL does not select anything yet, so that the welcome page is shown. */
  const [isNew, setNew] = useState(() => location.hash === '');
  /** Counts navigations, including back and forward. Each one remounts the app. */
  const [visit, setVisit] = useState(0);
  useEffect(() => {
    const go = (): void => {
      setNew(location.hash === '');
      showRecording(location.hash === RECORDING);
      setVisit((before) => before + 1);
    };
    addEventListener('hashchange', go);
    return () => removeEventListener('hashchange', go);
  }, []);
  const [isReading, read] = useState(false);
  const open = async (files: readonly File[]): Promise<void> => {
    read(true);
    try {
      keep(await recordingOf(files));
      tell(undefined);
      if (location.hash !== RECORDING) history.pushState(null, '', RECORDING);
      showRecording(true);
    } catch (error) {
      tell(`${files.map(({ name }) => name).join(', ')}: ${(error as Error).message}`);
    }
    read(false);
  };
  useEffect(() => {
    const over = (event: DragEvent): void => {
      if (event.dataTransfer?.types.includes('Files') !== true) return;
      event.preventDefault();
      hover(true);
    };
    const leave = ({ relatedTarget }: DragEvent): void => {
      if (relatedTarget === null) hover(false);
    };
    const drop = (event: DragEvent): void => {
      hover(false);
      const files = [...(event.dataTransfer?.files ?? [])];
      if (files.length === 0) return;
      event.preventDefault();
      void open(files);
    };
    addEventListener('dragover', over);
    addEventListener('dragleave', leave);
    addEventListener('drop', drop);
    return () => {
      removeEventListener('dragover', over);
      removeEventListener('dragleave', leave);
      removeEventListener('drop', drop);
    };
  }, []);
  const chooser = <OpenFile open={(files) => void open(files)} />;
  return (
    <>
      {(isOver || isReading) && <div class="drop">{isOver ? 'Drop the recording to open it.' : 'Reading the recording…'}</div>}
      {problem !== undefined && (
        <p class="problem" role="alert">
          {problem}{' '}
          <button type="button" onClick={() => tell(undefined)}>
            close
          </button>
        </p>
      )}
      {isRecording ? (
        <SavedApp key={`${saved?.protocol} ${saved?.begun ?? saved?.seed} ${saved?.to}`} saved={saved}>
          {chooser}
          <a href={`#${LESSONS[0]?.id}`}>to the lessons</a>
        </SavedApp>
      ) : isNew ? (
        <Welcome />
      ) : (
        <App key={visit} opener={chooser} />
      )}
    </>
  );
};
