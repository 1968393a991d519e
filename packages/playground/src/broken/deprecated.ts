/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export type {
  /** @deprecated Use `RemovableRule` from `@synod/playground/rule-challenges`. */
  RemovableRule as MissingRule,
  /** @deprecated Use `SearchResult` from `@synod/playground/rule-challenges`. */
  SearchResult as Way,
} from '../rule-challenges/index.js';
export {
  /** @deprecated Use `findCounterexample` from `@synod/playground/rule-challenges`. */
  findCounterexample as findWay,
  /** @deprecated Use `REMOVABLE_RULES` from `@synod/playground/rule-challenges`. */
  REMOVABLE_RULES as MISSING_RULES,
} from '../rule-challenges/index.js';
