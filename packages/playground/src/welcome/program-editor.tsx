import { useRef, useState } from 'preact/hooks';
import { startWorker } from '../page/start-worker.js';
import { takeReloadState, useSavedForReload } from '../page/use-reload-state.js';
import { QUICKSTART } from './quickstart.js';
import type { WorkerMessage } from './worker.js';

const linesIn = (text: string): number => text.split('\n').length;

/** An editable program that runs in the page: three nodes, and the calls made to them. */
export const Program = () => {
  const [initial] = useState(() => takeReloadState<{ readonly before: string; readonly calls: string }>('program') ?? QUICKSTART);
  const [before, setBefore] = useState(initial.before);
  const [calls, setCalls] = useState(initial.calls);
  useSavedForReload('program', () => ({ before, calls }));
  const [lines, setLines] = useState<readonly string[]>([]);
  const [isRunning, setRunning] = useState(false);
  const starting = useRef<Promise<Worker>>(undefined);
  const write = (line: string): void => setLines((written) => [...written, line]);
  const stop = (): void => {
    starting.current?.then((worker) => worker.terminate()).catch(() => {});
    setRunning(false);
  };
  const handleMessage = (workerMessage: WorkerMessage): void => {
    if ('line' in workerMessage) return write(workerMessage.line);
    if (workerMessage.problem !== undefined) write(workerMessage.problem);
    stop();
  };
  const run = async (): Promise<void> => {
    setLines([]);
    setRunning(true);
    try {
      starting.current = startWorker('program');
      const worker = await starting.current;
      worker.onmessage = ({ data }) => handleMessage(data);
      worker.postMessage([before, calls, QUICKSTART.after].join('\n'));
    } catch (error) {
      handleMessage({ ended: true, problem: (error as Error).message });
    }
  };
  return (
    <section class="program" aria-label="example program">
      <textarea
        aria-label="client code"
        spellcheck={false}
        rows={linesIn(calls)}
        value={calls}
        onInput={({ currentTarget }) => setCalls(currentTarget.value)}
      />
      <p>
        <button type="button" onClick={() => (isRunning ? stop() : void run())}>
          {isRunning ? 'stop' : 'run'}
        </button>{' '}
        three nodes in your browser
      </p>
      <pre role="status">{lines.join('\n')}</pre>
      <details>
        <summary>setup code</summary>
        <textarea
          aria-label="code that defines the nodes and their replicated state"
          spellcheck={false}
          rows={linesIn(before)}
          value={before}
          onInput={({ currentTarget }) => setBefore(currentTarget.value)}
        />
      </details>
    </section>
  );
};
