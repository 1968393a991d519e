import { between } from '@synod/core/internal/simulation';
import { calm, type History, type HistoryResult, rough, SeededRandom, type Subject, simulate } from '@synod/core/simulation';
import { Nemesis, planFaults } from '../../../../packages/core/dist/simulation/nemesis.js';
import { SimulatedCluster } from '../../../../packages/core/dist/simulation/simulated-cluster.js';
import { faultsOf, subjectOf } from '../campaign.js';
import { violationIn } from '../explore/replay-schedule.js';
import { Search } from '../explore/search.js';
import type { Schedule } from '../explore/task.js';
import { type WalkResult, walk } from '../explore/walk.js';
import { FAULT_KINDS } from '../options.js';
import { PROFILES, type Profile, type ProfileName } from './profiles.js';
import type { Outcome, RandomHistory, Trial } from './trial.js';

/** The load continues for this long after the faults. `simulate` waits longer, which would double the cost of a short history. */
const LOAD_AFTER_FAULTS_MS = 400;

/** The state of the search for walks, for each cluster. */
const searches = new Map<string, Search>();

/** Runs the scenario of a trial in this process. */
export const runTrial = async ({ scenario, only }: Trial): Promise<Outcome> => {
  if ('profile' in scenario) return runHistory(scenario, only);
  const subject = subjectOf(scenario.protocol, scenario.nodes);
  if ('steps' in scenario) return outcomeOf(scenario, walk(subject, scenario.seed, scenario.steps));
  const key = JSON.stringify(scenario);
  const search = searches.getOrInsertComputed(key, () => new Search(subject, scenario.seed));
  const walked = search.next();
  return outcomeOf({ ...scenario, seed: walked.seed, steps: walked.steps }, walked);
};

const runHistory = (scenario: RandomHistory, only: readonly string[] | undefined): Outcome => {
  const { protocol, nodes, seed, profile } = scenario;
  const subject = subjectOf(protocol, nodes);
  const invariants = subject.invariants.filter(({ name }) => only?.includes(name) ?? true);
  const options = { ...subject, invariants, coverage: [], seed, network: rough };
  const { verdict, hash } = runProfile(options, profile);
  if (verdict.verdict === 'passed') return { verdict: 'passed', hash };
  if (verdict.verdict === 'undecided') return { verdict: 'undecided', message: verdict.why };
  return { verdict: 'violated', invariant: verdict.invariant, message: verdict.what, scenario };
};

const runProfile = (options: Subject<unknown> & History, profile: ProfileName): HistoryResult => {
  if (profile === 'standard') return simulate({ ...options, faults: faultsOf(FAULT_KINDS) });
  if (profile === 'surge') return simulate({ ...options, network: calm, duration: 6000, recovery: 10_000 });
  const { durationMs: duration, clients, maxThinkMs, faults: names, maxGapMs, maxFaultMs }: Profile = PROFILES[profile];
  const faults = faultsOf(FAULT_KINDS, names);
  const timing = { duration, pause: between(1, maxGapMs), lasts: between(10, maxFaultMs) };
  const plan = planFaults(new SeededRandom(options.seed).split(profile), { faults, ...timing });
  const cluster = new SimulatedCluster({ ...options, duration, clients, think: between(0, maxThinkMs), faults });
  const { world } = cluster;
  return cluster.play(() => {
    const stopOperator = options.operate?.(world, cluster.of);
    const nemesis = new Nemesis(world, faults, plan);
    world.runFor(duration);
    nemesis.stop();
    stopOperator?.();
    world.heal();
    world.runFor(LOAD_AFTER_FAULTS_MS);
    cluster.clients.stop();
  });
};

const outcomeOf = async (scenario: Schedule, walked: WalkResult): Promise<Outcome> => {
  const violation = await violationIn(subjectOf(scenario.protocol, scenario.nodes), walked);
  if (violation === undefined) return { verdict: 'passed', hash: walked.result.hash };
  const { rule, what: message } = violation;
  return rule === 'undecided' ? { verdict: rule, message } : { verdict: 'violated', invariant: rule, message, scenario };
};
