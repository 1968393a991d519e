import { isHanging } from '../cluster/cluster-view.js';
import { formatList, HUNG_PROCESS_ADVICE } from '../format.js';
import type { Check } from './finding.js';

/** Reports hung nodes: their processes accept connections but do not respond. They must not be started a second time. */
export const hungNodes: Check = ({ nodes, silent }) => {
  const places = silent.filter(isHanging).map(({ place }) => place.text);
  if (places.length === 0) return [];
  const names = nodes.filter(({ hangs }) => hangs).map(({ name }) => name);
  const isOne = places.length === 1;
  const who =
    names.length > 0 ? `${isOne ? 'Node' : 'Nodes'} ${formatList(names)}` : `The ${isOne ? 'node' : 'nodes'} at ${formatList(places)}`;
  return [
    {
      code: 'STANDS_STILL',
      weight: 'may soon',
      text: `${who} ${isOne ? 'stands' : 'stand'} still: ${names.length > 0 ? formatList(places) : 'somebody there'} ${isOne || names.length === 0 ? 'takes connections, and does' : 'take connections, and do'} not answer.`,
      advice: `The process is suspended ("kill -CONT PID" wakes it), or has too much to do, as for a while when it starts with many data. Do not start it a second time while it runs. ${HUNG_PROCESS_ADVICE}.`,
      short: 'stands still',
      nodes: names,
    },
  ];
};
