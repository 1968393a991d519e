import { useEffect, useRef, useState } from 'preact/hooks';
import { startWorker } from '../page/start-worker.js';
import { missingInputOf, type Situation } from './comparison-input.js';
import type { Finding } from './measure.js';
import type { WorkerMessage } from './worker.js';

export interface Comparison {
  /** The results measured so far for the regions and workload that the user entered. */
  readonly findings: readonly Finding[];
  readonly runs: boolean;
  /** True once the comparison of the current input has ended, for any reason. */
  readonly isStopped: boolean;
  readonly problem: string | undefined;
  /** Restarts the comparison. */
  readonly again: () => void;
  /** Stops the comparison, keeping the results so far. */
  readonly stop: () => void;
}

const NO_FINDINGS: readonly Finding[] = [];

/**
 * A hook that measures the protocols' write latencies again whenever the user edits the regions or the workload. The simulations run in a
 * web worker, so that they never block the page.
 */
export const useComparison = (situation: Situation): Comparison => {
  const [found, set] = useState<{ readonly of?: Situation; readonly findings: readonly Finding[] }>({ findings: NO_FINDINGS });
  const [isRunning, setRuns] = useState(false);
  const [problem, setProblem] = useState<string>();
  /** Cancels the running comparison, so that no more results arrive from it. */
  const cancel = useRef(() => {});
  const stop = (): void => {
    cancel.current();
    setRuns(false);
  };
  const handleMessage = (workerMessage: WorkerMessage): void => {
    if ('finding' in workerMessage) return set((before) => ({ ...before, findings: [...before.findings, workerMessage.finding] }));
    setProblem(workerMessage.problem);
    stop();
  };
  const start = async (): Promise<void> => {
    stop();
    set({ of: situation, findings: NO_FINDINGS });
    setProblem(undefined);
    if (missingInputOf(situation) !== undefined) return;
    setRuns(true);
    let isCancelled = false;
    cancel.current = () => {
      isCancelled = true;
    };
    try {
      const worker = await startWorker('comparison');
      if (isCancelled) return worker.terminate();
      cancel.current = () => worker.terminate();
      worker.onmessage = ({ data }) => handleMessage(data);
      worker.postMessage(situation);
    } catch (error) {
      handleMessage({ ended: true, problem: (error as Error).message });
    }
  };
  const restart = (): void => void start();
  useEffect(restart, [situation]);
  useEffect(() => () => cancel.current(), []);
  // Right after the user edits the input, the stored results still belong to the previous input, so return none.
  const isCurrent = found.of === situation;
  return {
    findings: isCurrent ? found.findings : NO_FINDINGS,
    runs: isRunning,
    isStopped: isCurrent && !isRunning,
    problem,
    again: restart,
    stop,
  };
};
