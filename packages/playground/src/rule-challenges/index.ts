export { findCounterexample, type SearchResult } from './counterexample-search.js';
export { REMOVABLE_RULES, type RemovableRule } from './rules.js';
