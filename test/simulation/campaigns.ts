import { Campaign } from '../simulator/src/campaign.js';
import { FAULT_KINDS } from '../simulator/src/options.js';
import { turn } from '../simulator/src/yield-event-loop.js';
import { FIRST_SEED } from '../support/tier.js';

/** The usual sizes come first, since a short campaign reaches only these. */
export const SIZES = [3, 5, 2, 4, 1, 7, 3, 5];

/** Runs histories sequentially, and returns their totals and failures. */
export const runCampaign = async (
  protocol: string,
  runs: number,
  duration: number,
  setting: { seed?: number; sizes?: readonly number[]; kinds?: typeof FAULT_KINDS } = {},
) => {
  const options = { protocol, runs, duration, sizes: SIZES, seed: FIRST_SEED, clients: 4, kinds: FAULT_KINDS, ...setting };
  const campaign = new Campaign(options);
  const failures: unknown[] = [];
  while (!campaign.done) {
    const failure = campaign.next();
    await turn();
    if (failure !== undefined) failures.push({ size: failure.size, seed: failure.run.seed, verdict: failure.run.verdict });
  }
  return { totals: campaign.totals, failures };
};
