import { formatList } from '../text/format.js';
import type { ClusterView } from './cluster-view.js';
import { groupByValue } from './group-by-value.js';

/** Describes the addresses that did not respond, and why. Addresses with the same reason share one sentence. */
export const unresponsiveText = (silent: ClusterView['silent']): readonly string[] => {
  const messages = silent.map(({ place: address, problem }): [string, string] => [
    address.text,
    problem.message.replace(address.text, ADDRESSES_PLACEHOLDER),
  ]);
  return [...groupByValue(messages)].map(([message, addresses]) => message.replace(ADDRESSES_PLACEHOLDER, formatList(addresses)));
};

const ADDRESSES_PLACEHOLDER = '{places}';
