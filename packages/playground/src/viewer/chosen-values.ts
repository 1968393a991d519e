import type { NodeView } from '../history/node-view-builder.js';
import type { IsChosen } from '../page/chosen-value-tracker.js';

/**
 * Returns a predicate for the values that any node knows to be chosen. Votes cannot be counted instead, since a recording lacks the quorum
 * system. If `about` is not empty, only the slots or keys in it count.
 */
export const knownIn = (nodes: readonly NodeView[], about: ReadonlySet<string> = new Set()): IsChosen => {
  const known = new Set(nodes.flatMap(({ cells }) => cells.flatMap(({ at, chosen }) => (chosen === undefined ? [] : [`${at} ${chosen}`]))));
  return ({ at, chosen, vote }) => (about.size === 0 || about.has(at)) && known.has(`${at} ${chosen ?? vote?.text}`);
};
