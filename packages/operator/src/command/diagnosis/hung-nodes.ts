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
      text: `${who} ${isOne ? 'is' : 'are'} hung: ${names.length > 0 ? formatList(places) : 'a process there'} ${isOne || names.length === 0 ? 'accepts connections, but does' : 'accept connections, but do'} not respond.`,
      advice: `The process is suspended ("kill -CONT PID" resumes it) or overloaded, for example while it loads a large state. Do not start a second instance while it runs. ${HUNG_PROCESS_ADVICE}.`,
      short: 'hung',
      nodes: names,
    },
  ];
};
