import { type LivenessReport, type Run, simulate, simulateAsync, type World } from '@synod/core/simulation';
import { type TracedEvent, Transcript } from '@synod/core/tracing';
import { type Deployment, drawDeployment, type Overrides } from './deployment.js';
import { livenessSubjectOf } from './subjects.js';
import { virtualizePlatform } from './virtual-platform.js';

export interface LivenessRun extends Run {
  readonly deployment: Deployment;
  readonly liveness: LivenessReport;
}

/** Runs the liveness history of a seed. If `write` is given, it receives each line of the transcript. */
export const runLivenessHistory = async (seed: number, overrides: Overrides = {}, write?: (line: string) => void): Promise<LivenessRun> => {
  const { protocol, nodes, witnesses, workload, ...scenario } = { ...drawDeployment(seed), ...overrides };
  const deployment = { protocol, nodes, witnesses: Math.min(witnesses, Math.floor((nodes - 1) / 2)), workload };
  const { liveness, phrasebook, ...subject } = livenessSubjectOf(deployment);
  const options = { ...subject, seed, liveness: { ...liveness, scenario: { ...liveness?.scenario, ...scenario } } };
  const transcript = write && new Transcript(write, phrasebook && { phrasebook });
  const listen = transcript && ((event: TracedEvent): void => transcript.tell(event));
  let restorePlatform = (): void => {};
  const operate = (world: World): undefined => {
    restorePlatform = virtualizePlatform(world);
  };
  try {
    const run = workload.endsWith('locks') ? await simulateAsync({ ...options, operate }, listen) : simulate(options, listen);
    return { ...run, deployment, liveness: run.liveness as LivenessReport };
  } finally {
    restorePlatform();
    transcript?.end();
  }
};
