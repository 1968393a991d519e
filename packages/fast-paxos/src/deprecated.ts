/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export type {
  /** @deprecated Use `FastStrategies`. */
  FastStrategies as FastWays,
} from './log/strategies.js';
