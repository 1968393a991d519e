import type { HistoryResult } from '@synod/core/simulation';

/** Formats a verdict. */
export const verdictIn = ({ verdict, seed }: Pick<HistoryResult, 'verdict' | 'seed'>): string => {
  if (verdict.verdict === 'violated') return `VIOLATION  ${verdict.what}`;
  return verdict.verdict === 'undecided' ? `UNDECIDED  seed ${seed}: ${verdict.why}` : 'passed';
};
