import { groupByValue } from '../diagnosis/finding.js';
import { formatList } from '../format.js';
import type { ClusterView } from './cluster-view.js';

/** Describes the addresses that did not respond, and why. Addresses with the same reason share one sentence. */
export const unresponsiveText = (silent: ClusterView['silent']): readonly string[] => {
  const known = silent.map(({ place, problem }): [string, string] => [
    place.text,
    problem.message.replace(place.text, ADDRESSES_PLACEHOLDER),
  ]);
  return [...groupByValue(known)].map(([message, places]) => message.replace(ADDRESSES_PLACEHOLDER, formatList(places)));
};

const ADDRESSES_PLACEHOLDER = '{places}';
