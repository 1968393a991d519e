import { formatList, groupByValue } from '@synod/operator/internal/browser';
import type { LiveView } from './live-view-builder.js';

/** A node of release 0.14 does not say what it counts. */
const COUNTED_BY_OLDER_NODES = 'with each transaction counted once';

/** Says which commands the page's rate counts, and on which nodes. */
export const countedText = ({ view, paces: rates }: Pick<LiveView, 'view' | 'paces'>): string => {
  const counted = view.nodes.flatMap(({ name, status }) =>
    rates.has(name) ? [[name, status?.lately.counted ?? COUNTED_BY_OLDER_NODES] as const] : [],
  );
  return [...groupByValue(counted)].map(([what, nodes]) => `from callers on ${formatList(nodes)}: ${what}`).join('; ');
};
