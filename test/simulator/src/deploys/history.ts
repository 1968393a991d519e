import { SynodError } from '@synod/core';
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
/** The part of that time for which nodes are restarted although their state is lost. They must show no other state meanwhile. */
const RESTARTS_MS = 10_000;
/** The virtual time in ms between two turns of the event loop. Feeds need them, because they use promises. */
const TURN_MS = 25;

export interface DeployRun {
  readonly seed: number;
  readonly verdict: Verdict;
  /** The number of answers of each kind, and of notable events. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Returns true if the nodes have stopped because the faults destroyed a shown state that no release can rebuild. */
const needsRestore = ({ scenario, counts, copies }: DeployedCluster, shown: ShownStates): boolean =>
  scenario.difference !== 'edit' && scenario.difference !== 'setting' && 'REPLAY_DIFFERS' in counts && copies.isLost(shown);

/** Takes the steps of a cluster's scenario under load. Resolves with the nodes that do not serve in the end. */
const play = async (cluster: DeployedCluster, callers: Callers): Promise<readonly string[]> => {
  const { world, scenario } = cluster;
  const runFor = async (ms: number, isDone = (): boolean => false): Promise<void> => {
    for (const end = world.now() + ms; world.now() < end && !isDone(); await turn()) world.runFor(TURN_MS);
  };
  world.boot();
  world.runFor(STARTUP_MS);
  for (const node of cluster.serving) callers.start(node);
  if (scenario.format === 'switch') cluster.requestSwitch();
  for (const step of scenario.steps)
    world.scheduler.schedule(() => {
      cluster.write?.('STEP', JSON.stringify(step));
      if (step.do !== 'idle') return cluster.take(step);
      callers.mode = 'idle';
      world.scheduler.schedule(() => void (callers.mode = 'busy'), step.ms);
    }, step.at);
  await runFor(Math.max(0, ...scenario.steps.map(({ at, ms }) => at + ms)) + AFTERMATH_MS);
  callers.mode = 'closing';
  world.heal();
  const waiting = (): string[] => [...cluster.serving].filter((node) => !callers.closed.has(node));
  const isServing = (): boolean => waiting().length === 0;
  await runFor(RESTARTS_MS, isServing);
  if (!isServing() && !needsRestore(cluster, callers.shown)) await runFor(RECOVERY_MS - RESTARTS_MS, isServing);
  return waiting();
};

/** Runs a deploy history. If `write` is given, it receives the transcript, with the nodes' logs and the callers' answers. */
export const runDeployHistory = async (seed: number, scenario: Scenario, write?: (line: string) => void): Promise<DeployRun> => {
  const note =
    write && ((node: string, line: string) => write(`${cluster.world.now().toFixed(3).padStart(10)}  ${node.padEnd(11)} ${line}`));
  let cluster: DeployedCluster = new DeployedCluster(seed, scenario, note);
  const transcript = write && new Transcript(write);
  const counts: Record<string, number> = {};
  const serve = async (required?: readonly string[]) => {
    const { world } = cluster;
    world.trace.sink = transcript && ((event) => transcript.tell(event));
    const callers = new Callers(cluster, new ShownStates((violation) => world.report('ShownStateKept', violation), required));
    try {
      return { waiting: await play(cluster, callers), shown: callers.shown };
    } finally {
      for (const [name, count] of Object.entries({ ...callers.counts, ...cluster.counts })) counts[name] = (counts[name] ?? 0) + count;
    }
  };
  let verdict: Verdict = { verdict: 'passed' };
  try {
    let { waiting, shown } = await serve();
    if (waiting.length > 0 && needsRestore(cluster, shown)) {
      counts.restored = 1;
      // These commands add an entry whatever else they compute.
      const kept = cluster.copies.writersOf(shown.last).filter(({ command }) => command === 'append' || command === 'stamp');
      cluster = await cluster.restore(note);
      ({ waiting } = await serve(kept.map(({ id }) => id)));
    }
    const since = cluster.isRestored ? 'the restore' : 'the last step';
    if (waiting.length > 0)
      cluster.world.report('EventualProgress', `${waiting.join(', ')} did not serve within ${RECOVERY_MS} ms after ${since}`);
    cluster.world.runFor(0);
  } catch (error) {
    // A restore that the product refuses is no remedy.
    if (!(error instanceof SynodError) || (!(error instanceof InvariantViolation) && counts.restored === undefined)) throw error;
    const invariant = error instanceof InvariantViolation ? error.code : 'Restored';
    verdict = { verdict: 'violated', invariant, what: error.message, at: cluster.world.now() };
  } finally {
    transcript?.end();
  }
  return { seed, verdict, counts };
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
