import { formatList, groupsText } from '../text/format.js';
import { groupByValue } from '../view/group-by-value.js';
import type { Check } from './finding.js';
import { groupByContent } from './group-by-content.js';

/** Reports groups whose replicas run different versions of an engine that is external to the program, such as a database. */
export const engineMismatches: Check = ({ groups }) => {
  const found = groups.map(({ name, reports }) => {
    const nodesByEngine = groupByValue(
      [...reports].flatMap(([node, { engine }]) => (typeof engine === 'string' ? [[node, engine] as const] : [])),
    );
    return [name, nodesByEngine.size < 2 ? undefined : [...nodesByEngine]] as const;
  });
  return groupByContent(found).map(([nodesByEngine, names]) => ({
    code: 'SEVERAL_ENGINES',
    weight: 'note',
    text: `The nodes execute ${groupsText(names)} with different engine versions: ${nodesByEngine.map(([engine, nodes]) => `${formatList(nodes)} with ${engine}`).join(', ')}.`,
    advice:
      'The replicas compare their results, and one that diverges from the majority stops. Install the same versions of the packages and of Node.js on all nodes soon.',
    short: '',
    nodes: [],
    groups: names,
  }));
};
