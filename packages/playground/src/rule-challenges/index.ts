export { REMOVABLE_RULES, type RemovableRule } from './rules.js';
export { findCounterexample, type SearchResult } from './search.js';
