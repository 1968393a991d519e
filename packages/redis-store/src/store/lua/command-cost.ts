import { hasLegacyRules } from '../behaviour-version.js';
import type { Reply } from '../reply.js';
import { takeChargedSteps } from '../work-counter.js';

/**
 * The fixed cost of each Redis command that a script calls, in steps (roughly Lua instructions). It includes the work on the first few
 * elements that the command touches.
 */
const COMMAND_STEPS = 100;

/**
 * Runs a Redis command for a script, and deducts its cost from the script's work budget. `bytes` is the total size of the command's words.
 * `spend` throws when the budget is used up.
 */
export const chargedCommand = (bytes: number, spend: (steps: number) => void, run: () => Reply): Reply => {
  const prepaid = COMMAND_STEPS + (bytes >> 2);
  spend(prepaid);
  if (hasLegacyRules()) return run();
  takeChargedSteps();
  const reply = run();
  spend(Math.max(0, takeChargedSteps() - prepaid));
  return reply;
};
