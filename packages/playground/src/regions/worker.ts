import type { Situation } from './comparison-input.js';
import { type Finding, findingsIn } from './measure.js';

/** A message from the worker to the page: one result, or the end of the comparison. */
export type WorkerMessage = { readonly finding: Finding } | { readonly ended: true; readonly problem?: string };

const worker = globalThis as unknown as {
  onmessage: (event: { readonly data: Situation }) => void;
  postMessage(workerMessage: WorkerMessage): void;
};

worker.onmessage = ({ data: situation }) => {
  try {
    for (const finding of findingsIn(situation)) worker.postMessage({ finding });
    worker.postMessage({ ended: true });
  } catch (error) {
    worker.postMessage({ ended: true, problem: error instanceof Error ? error.message : String(error) });
  }
};
