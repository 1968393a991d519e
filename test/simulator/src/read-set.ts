import { z } from 'zod';
import { UsageError } from '../../../packages/redis-store/dist/cli-helpers.js';

/** Parses the value of `--set`. Throws `UsageError`. */
export const readSet = (schema: z.ZodType, json = '{}'): unknown => {
  let content: unknown;
  try {
    content = JSON.parse(json);
  } catch (error) {
    throw new UsageError(`--set: ${(error as Error).message}; allowed is a JSON object`);
  }
  const parsed = schema.safeParse(content);
  if (!parsed.success) throw new UsageError(`--set: ${z.prettifyError(parsed.error)}`);
  return parsed.data;
};
