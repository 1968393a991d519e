/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export {
  /** @deprecated Use `BoundedModel`. */
  type BoundedModel as World,
  /** @deprecated Use `randomWalk`. */
  randomWalk as wander,
} from './model-checker.js';
export {
  /** @deprecated Use `TraceValidator`. */
  TraceValidator as Follower,
} from './trace-validator.js';
