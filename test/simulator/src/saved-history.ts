import { calm, type History, type PlannedFault } from '@synod/core/simulation';
import { HISTORY_DEFAULTS } from '../../../packages/core/dist/simulation/simulation-types.js';
import { UsageError } from '../../../packages/redis-store/dist/cli-helpers.js';
import { faultsOf, networkOf } from './campaign.js';
import { FAULT_KINDS } from './options.js';
import type { SavedPlan } from './saved.js';

export const savedFrom = (setting: Pick<SavedPlan, 'protocol' | 'nodes' | 'mutant'>, history: History): SavedPlan => ({
  ...setting,
  seed: history.seed,
  duration: history.duration ?? HISTORY_DEFAULTS.duration,
  clients: history.clients ?? HISTORY_DEFAULTS.clients,
  network: history.network === undefined || history.network === calm ? 'calm' : 'rough',
  plan: [...(history.plan ?? [])] as PlannedFault[],
});

/** Throws `UsageError` if the plan names an unknown fault. */
export const historyFrom = ({ seed, duration, clients, network, plan }: SavedPlan): History => {
  const faults = faultsOf(FAULT_KINDS);
  for (const { fault } of plan)
    if (!faults.some(({ name }) => name === fault))
      throw new UsageError(`--replay: found the fault ${JSON.stringify(fault)}; allowed are ${faults.map(({ name }) => name).join(', ')}`);
  return { seed, duration, clients, faults, plan, network: networkOf(network === 'calm' ? [] : ['network']) };
};
