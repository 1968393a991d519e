import { useState } from 'preact/hooks';
import { LESSONS } from '../lessons/index.js';
import { App } from '../page/app.js';
import { useWindowEvent } from '../page/use-window-event.js';
import { Welcome } from '../welcome/welcome.js';
import type { SavedRecording } from './format.js';
import { LazyViewer, loadViewer } from './lazy-viewer.js';
import { OpenFile } from './open-file.js';
import '../viewer/viewer.css';
import './saved.css';

/** The URL fragment while a recording is shown, so that the browser's back and forward buttons leave it and return to it. */
const RECORDING = '#recording';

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
  useWindowEvent('hashchange', () => {
    setNew(location.hash === '');
    showRecording(location.hash === RECORDING);
    setVisit((before) => before + 1);
  });
  const [isReading, setReading] = useState(false);
  const open = async (files: readonly File[]): Promise<void> => {
    setReading(true);
    try {
      setSaved(await (await loadViewer()).read(files));
      setProblem(undefined);
      if (location.hash !== RECORDING) history.pushState(null, '', RECORDING);
      showRecording(true);
    } catch (error) {
      setProblem(`${files.map(({ name }) => name).join(', ')}: ${(error as Error).message}`);
    }
    setReading(false);
  };
  useWindowEvent('dragover', (event) => {
    if (event.dataTransfer?.types.includes('Files') !== true) return;
    event.preventDefault();
    setDraggingOver(true);
  });
  useWindowEvent('dragleave', ({ relatedTarget }) => {
    if (relatedTarget === null) setDraggingOver(false);
  });
  useWindowEvent('drop', (event) => {
    setDraggingOver(false);
    const files = [...(event.dataTransfer?.files ?? [])];
    if (files.length === 0) return;
    event.preventDefault();
    void open(files);
  });
  const openFiles = (files: readonly File[]): void => void open(files);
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
        <LazyViewer saved={saved} open={openFiles} back={`#${LESSONS[0]?.id}`} onError={setProblem} />
      ) : isNew ? (
        <Welcome />
      ) : (
        <App key={visit} opener={<OpenFile open={openFiles} />} />
      )}
    </>
  );
};
