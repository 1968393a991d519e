import { isHanging } from '../cluster/view.js';
import { IF_IT_STAYS_BUSY, listed } from '../words.js';
import type { Check } from './finding.js';

/** Reports hung nodes: their processes accept connections but do not respond. They must not be started a second time. */
export const standingStill: Check = ({ nodes, silent }) => {
  const places = silent.filter(isHanging).map(({ place }) => place.text);
  if (places.length === 0) return [];
  const names = nodes.filter(({ hangs }) => hangs).map(({ name }) => name);
  const isOne = places.length === 1;
  const who = names.length > 0 ? `${isOne ? 'Node' : 'Nodes'} ${listed(names)}` : `The ${isOne ? 'node' : 'nodes'} at ${listed(places)}`;
  return [
    {
      code: 'STANDS_STILL',
      weight: 'may soon',
      text: `${who} ${isOne ? 'stands' : 'stand'} still: ${names.length > 0 ? listed(places) : 'somebody there'} ${isOne || names.length === 0 ? 'takes connections, and does' : 'take connections, and do'} not answer.`,
      advice: `The process is suspended ("kill -CONT PID" wakes it), or has too much to do, as for a while when it starts with many data. Do not start it a second time while it runs. ${IF_IT_STAYS_BUSY}.`,
      short: 'stands still',
      nodes: names,
    },
  ];
};
