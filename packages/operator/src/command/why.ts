import { setTimeout as sleep } from 'node:timers/promises';
import { look } from './cluster/look.js';
import { notAsked, type View, viewOf } from './cluster/view.js';
import type { Command } from './command.js';
import type { Place } from './place.js';
import { EXIT } from './problem.js';
import { findingsOf, isWrong } from './why/diagnosis.js';
import type { Finding } from './why/finding.js';
import { groupsText, listed } from './words.js';

/** `synod why`: diagnoses the cluster and prints its problems, most severe first, with remedies. */
export const why: Command = {
  usage: 'why',
  summary: 'why nothing commits, a node has no vote, or all is slow; and what to do',
  help: `Asks all nodes that it is given, compares what they say, and tells what is wrong in sentences, the most important first.

  synod why
  synod why --at 10.0.0.1:7300,10.0.0.2:7300,10.0.0.3:7300`,
  options: ['at', 'json', 'help'],
  allows: ['token'],
  words: 0,
  run: async ({ places, values, say }) => {
    const { view, findings } = await lookUntilSure(places);
    if (values.json) say(JSON.stringify({ well: !isWrong(findings), findings }, undefined, 2));
    else {
      if (!isWrong(findings)) say(`${allIsWell(view)}${findings.length > 0 ? '\n\nGood to know:' : ''}`);
      findings.forEach(({ text, advice }, i) => {
        say(`${i + 1}. ${text}${advice === '' ? '' : `\n   ${advice}`}`);
      });
      const others = notAsked(view);
      if (others.length > 0)
        say(
          `\n${listed(others)} ${others.length === 1 ? 'was' : 'were'} not asked: name all ports (--at HOST:PORT,HOST:PORT) to have disks and clocks compared`,
        );
    }
    return isWrong(findings) ? EXIT.wrong : EXIT.well;
  },
};

/** Finding codes that can be transient: when a node has just stopped or resumed, some peers notice seconds later than others. */
const PASSING = ['CUT_OFF', 'NOBODY_ANSWERS'];
/** Polling interval in ms. A transient finding is reported once it has persisted for `LASTS` ms. */
const AGAIN = 1_000;
const LASTS = 4_000;

const lookUntilSure = async (places: readonly Place[]): Promise<{ readonly view: View; readonly findings: readonly Finding[] }> => {
  const begun = performance.now();
  for (;;) {
    const view = viewOf(await look(places));
    const findings = findingsOf(view);
    if (performance.now() - begun >= LASTS || !findings.some(({ code }) => PASSING.includes(code))) return { view, findings };
    await sleep(AGAIN);
  }
};

const allIsWell = ({ nodes, groups }: View): string => {
  const leaders = [...new Set(groups.flatMap(({ leader }) => leader ?? []))];
  const led = leaders.length === 0 ? '' : `, and ${listed(leaders)} ${leaders.length === 1 ? 'leads' : 'lead'}`;
  const served =
    groups.length === 0
      ? 'there is no group'
      : groups.length > 3
        ? `all ${groups.length} groups serve`
        : `${groupsText(groups.map(({ name }) => name))} ${groups.length === 1 ? 'serves' : 'serve'}`;
  return `All is well: ${listed(nodes.map(({ name }) => name))} ${nodes.length === 1 ? 'is' : 'are'} there, ${served}${led}.`;
};
