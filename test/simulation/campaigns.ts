import { Campaign } from '../simulator/src/campaign.js';
import { FAULT_KINDS } from '../simulator/src/options.js';
import { turn } from '../simulator/src/yield-event-loop.js';

/** The usual sizes come first, since a short campaign reaches only these. */
const SIZES = [3, 5, 2, 4, 1, 7, 3, 5];

/** Runs histories one after another: what they came to, and each that did not pass. */
export const live = async (
  protocol: string,
  runs: number,
  duration: number,
  setting: { seed?: number; sizes?: readonly number[] } = {},
) => {
  const options = { protocol, runs, duration, sizes: SIZES, seed: 1, clients: 4, kinds: FAULT_KINDS, ...setting };
  const campaign = new Campaign(options);
  const failures: unknown[] = [];
  while (!campaign.done) {
    const failure = campaign.next();
    await turn();
    if (failure !== undefined) failures.push({ size: failure.size, seed: failure.run.seed, verdict: failure.run.verdict });
  }
  return { totals: campaign.totals, failures };
};
