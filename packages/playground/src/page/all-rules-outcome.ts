import type { Recording } from '../history/recording.js';
import type { Scenario } from '../history/scenario.js';
import { SETTLE_TIME_MS } from '../rule-challenges/settle-time.js';
import type { Choice } from './chosen-value-tracker.js';

/**
 * Returns the time by which the user's steps up to `time` have taken effect. A run without a rule ends at its second choice, when the disk
 * writes of the same steps with all rules may still be in progress.
 */
export const settledTimeOf = ({ acts }: Pick<Scenario, 'acts'>, time: number): number =>
  Math.max(time, (acts.findLast(({ at }) => at <= time)?.at ?? 0) + SETTLE_TIME_MS);

/** Says what is chosen at `time`. The recording may end earlier, since its worker also runs the search for a counterexample. */
export const describeOutcome = ({ end }: Pick<Recording, 'end'>, time: number, choices: readonly Choice[]): string => {
  if (end < time) return 'The steps are still being simulated';
  return choices.length === 0 ? 'Nothing is chosen yet' : `Only ${choices.map(({ text }) => text).join(' and ')} is chosen`;
};
