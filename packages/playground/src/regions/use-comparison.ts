import { useEffect, useRef, useState } from 'preact/hooks';
import { startWorker } from '../page/start-worker.js';
import type { Finding } from './measure.js';
import { isWritten, type Situation } from './situation.js';
import type { WorkerMessage } from './worker.js';

export interface Comparison {
  /** The results for the current situation so far. */
  readonly findings: readonly Finding[];
  readonly runs: boolean;
  readonly problem: string | undefined;
  /** Restarts the comparison. */
  readonly again: () => void;
  /** Stops the comparison, keeping the results so far. */
  readonly stop: () => void;
}

const NOTHING: readonly Finding[] = [];

/** A hook that runs the comparison whenever the situation changes. It uses a worker, so that the page is never blocked. */
export const useComparison = (situation: Situation): Comparison => {
  const [found, set] = useState({ of: situation, findings: NOTHING });
  const [runs, setRuns] = useState(false);
  const [problem, tell] = useState<string>();
  /** Cancels the running comparison, so that no more results arrive from it. */
  const end = useRef(() => {});
  const stop = (): void => {
    end.current();
    setRuns(false);
  };
  const hear = (workerMessage: WorkerMessage): void => {
    if ('finding' in workerMessage) return set(({ of, findings }) => ({ of, findings: [...findings, workerMessage.finding] }));
    tell(workerMessage.problem);
    stop();
  };
  const start = async (): Promise<void> => {
    stop();
    set({ of: situation, findings: NOTHING });
    tell(undefined);
    if (!isWritten(situation)) return;
    setRuns(true);
    let isOver = false;
    end.current = () => {
      isOver = true;
    };
    try {
      const worker = await startWorker('comparison');
      if (isOver) return worker.terminate();
      end.current = () => worker.terminate();
      worker.onmessage = ({ data }) => hear(data);
      worker.postMessage(situation);
    } catch (error) {
      hear({ ended: true, problem: (error as Error).message });
    }
  };
  const again = (): void => void start();
  useEffect(again, [situation]);
  useEffect(() => () => end.current(), []);
  // Until the comparison restarts, the stored results belong to the previous situation.
  return { findings: found.of === situation ? found.findings : NOTHING, runs, problem, again, stop };
};
