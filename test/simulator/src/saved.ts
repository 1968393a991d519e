import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { UsageError } from '../../../packages/redis-store/dist/cli-helpers.js';
import { STEPS } from './explore/step.js';
import { MAX_NODES } from './options.js';

const PLANNED = z.strictObject({
  number: z.int().min(0),
  fault: z.string(),
  at: z.number().min(0),
  lasts: z.number().min(0),
});

const SETTING = z.strictObject({
  protocol: z.string(),
  nodes: z.int().min(1).max(MAX_NODES),
  /** The name of the planted bug. */
  mutant: z.string().optional(),
  seed: z.int().min(0),
});

const PLAN = SETTING.extend({
  /** The length of the history, in ms. */
  duration: z.number().positive(),
  clients: z.int().min(1),
  network: z.enum(['calm', 'rough']),
  plan: z.array(PLANNED),
});

const WALK = SETTING.extend({ steps: STEPS });

/** The contents of a schedule file: a plan of faults, or the steps of a walk. */
export type Saved = SavedPlan | SavedWalk;
export type SavedPlan = z.infer<typeof PLAN>;
export type SavedWalk = z.infer<typeof WALK>;

/** Throws `UsageError` if the file is missing or invalid. */
export const readSaved = (file: string): Saved => {
  let content: unknown;
  try {
    content = JSON.parse(readFileSync(file, 'utf8'));
  } catch (error) {
    throw new UsageError(
      `--replay: ${file} could not be read as JSON: ${(error as Error).message}; allowed is a schedule.json that was saved`,
    );
  }
  const isWalk = typeof content === 'object' && content !== null && 'steps' in content;
  const saved = (isWalk ? WALK : PLAN).safeParse(content);
  if (!saved.success) throw new UsageError(`--replay: ${file} holds no history: ${z.prettifyError(saved.error)}`);
  return saved.data;
};
