import type { Reply } from '../reply.js';
import { hasLegacyRules } from '../rules.js';
import { takeChargedSteps } from '../work.js';

/** Steps that every command of a script costs. They cover its first few elements. */
const COMMAND_STEPS = 100;

/** Charges a script for a command whose words have `bytes` in total, and runs it. `spend` throws when the script has no steps left. */
export const chargedCommand = (bytes: number, spend: (steps: number) => void, run: () => Reply): Reply => {
  const prepaid = COMMAND_STEPS + (bytes >> 2);
  spend(prepaid);
  if (hasLegacyRules()) return run();
  takeChargedSteps();
  const reply = run();
  spend(Math.max(0, takeChargedSteps() - prepaid));
  return reply;
};
