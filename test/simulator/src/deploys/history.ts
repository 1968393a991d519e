import { InvariantViolation } from '@synod/core/internal/simulation';
import type { Verdict } from '@synod/core/simulation';
import { Transcript } from '@synod/core/tracing';
import { turn } from '../yield-event-loop.js';
import { Callers } from './callers.js';
import { DeployedCluster } from './deployed-cluster.js';
import type { Scenario } from './scenario.js';
import { ShownStates } from './shown-states.js';

/** The time in ms in which the cluster forms. */
const STARTUP_MS = 1500;
/** The time in ms between the end of the last step and the end of the differing commands. */
const AFTERMATH_MS = 1000;
/** Max time in ms in which every node must then serve again. */
const RECOVERY_MS = 60_000;
/** The virtual time in ms between two turns of the event loop. Feeds need them, because they use promises. */
const TURN_MS = 25;

export interface DeployRun {
  readonly seed: number;
  readonly verdict: Verdict;
  /** The number of answers of each kind, and of notable events. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Runs a deploy history. If `write` is given, it receives the transcript, with the nodes' logs and the callers' answers. */
export const runDeployHistory = async (seed: number, scenario: Scenario, write?: (line: string) => void): Promise<DeployRun> => {
  const note = write && ((node: string, line: string): void => write(`${world.now().toFixed(3).padStart(10)}  ${node.padEnd(11)} ${line}`));
  const cluster: DeployedCluster = new DeployedCluster(seed, scenario, note);
  const { world } = cluster;
  const transcript = write && new Transcript(write);
  world.trace.sink = transcript && ((event) => transcript.tell(event));
  const callers = new Callers(cluster, new ShownStates((violation) => world.report('ShownStateKept', violation)));
  const runFor = async (ms: number, isDone = (): boolean => false): Promise<void> => {
    for (const end = world.now() + ms; world.now() < end && !isDone(); await turn()) world.runFor(TURN_MS);
  };
  const play = async (): Promise<void> => {
    world.boot();
    world.runFor(STARTUP_MS);
    for (const node of cluster.serving) callers.start(node);
    for (const step of scenario.steps)
      world.scheduler.schedule(() => {
        note?.('STEP', JSON.stringify(step));
        if (step.do !== 'idle') return cluster.take(step);
        callers.mode = 'idle';
        world.scheduler.schedule(() => void (callers.mode = 'busy'), step.ms);
      }, step.at);
    await runFor(Math.max(0, ...scenario.steps.map(({ at, ms }) => at + ms)) + AFTERMATH_MS);
    callers.mode = 'closing';
    world.heal();
    const waiting = (): string[] => [...cluster.serving].filter((node) => !callers.closed.has(node));
    await runFor(RECOVERY_MS, () => waiting().length === 0);
    if (waiting().length === 0) return;
    world.report('EventualProgress', `${waiting().join(', ')} did not serve within ${RECOVERY_MS} ms after the last step`);
    world.runFor(0);
  };
  let verdict: Verdict = { verdict: 'passed' };
  try {
    await play();
  } catch (error) {
    if (!(error instanceof InvariantViolation)) throw error;
    verdict = { verdict: 'violated', invariant: error.code, what: error.message, at: world.now() };
  } finally {
    transcript?.end();
  }
  return { seed, verdict, counts: { ...callers.counts, ...cluster.counts } };
};

/** Removes each step, and each kind of complication, without which the history still violates the same invariant. */
export const shrinkScenario = async (seed: number, scenario: Scenario, invariant: string): Promise<Scenario> => {
  let smallest = scenario;
  const attempt = async (change: Partial<Scenario>): Promise<void> => {
    const { verdict } = await runDeployHistory(seed, { ...smallest, ...change });
    if (verdict.verdict === 'violated' && verdict.invariant === invariant) smallest = { ...smallest, ...change };
  };
  if (scenario.isRough) await attempt({ isRough: false });
  if (scenario.hasShortLog) await attempt({ hasShortLog: false });
  for (const step of [...scenario.steps].reverse()) await attempt({ steps: smallest.steps.filter((other) => other !== step) });
  return smallest;
};
