import type { Situation } from './comparison-input.js';
import { type Finding, findingsIn } from './measure.js';

export type WorkerMessage = { readonly finding: Finding } | { readonly ended: true; readonly problem?: string };

const send = (message: WorkerMessage): void => postMessage(message);

self.onmessage = async ({ data: situation }: MessageEvent<Situation>) => {
  try {
    for await (const finding of findingsIn(situation)) send({ finding });
    send({ ended: true });
  } catch (error) {
    send({ ended: true, problem: error instanceof Error ? error.message : String(error) });
  }
};
