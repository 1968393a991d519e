import { formatList, groupsText } from '../text/format.js';
import { groupByValue } from '../view/group-by-value.js';
import type { Check, Finding } from './finding.js';

/** Reports groups whose replicas run different versions of an engine that is external to the program, such as a database. */
export const engineMismatches: Check = ({ groups }) => {
  const found = groups.flatMap(({ name, told: reports }): [string, string][] => {
    const nodesByEngine = groupByValue(
      [...reports].flatMap(([node, { engine }]) => (typeof engine === 'string' ? [[node, engine] as const] : [])),
    );
    return nodesByEngine.size < 2 ? [] : [[name, JSON.stringify([...nodesByEngine])]];
  });
  return [...groupByValue(found)].map(([key, names]): Finding => {
    const nodesByEngine = JSON.parse(key) as [engine: string, nodes: string[]][];
    return {
      code: 'SEVERAL_ENGINES',
      weight: 'note',
      text: `The nodes execute ${groupsText(names)} with different engine versions: ${nodesByEngine.map(([engine, nodes]) => `${formatList(nodes)} with ${engine}`).join(', ')}.`,
      advice:
        'The replicas compare their results, and one that diverges from the majority stops. Install the same versions of the packages and of Node.js on all nodes soon.',
      short: '',
      nodes: [],
      groups: names,
    };
  });
};
