import { setTimeout as sleep } from 'node:timers/promises';
import type { AdminAddress } from './admin-address.js';
import { EXIT } from './cli-error.js';
import { type ClusterView, unqueriedNodes, viewOf } from './cluster/cluster-view.js';
import { fetchStatuses } from './cluster/fetch-statuses.js';
import type { Command } from './command.js';
import { findingsOf, hasProblems } from './diagnosis/diagnosis.js';
import type { Finding } from './diagnosis/finding.js';
import { formatList, groupsText } from './format.js';

/** `synod why`: diagnoses the cluster and prints its problems, most severe first, with remedies. */
export const why: Command = {
  usage: 'why',
  summary: 'diagnoses why nothing commits, a node has no vote, or the cluster is slow',
  help: `Queries the given nodes, compares their status, and lists each problem with its remedy, most severe first.

  synod why
  synod why --at 10.0.0.1:7300,10.0.0.2:7300,10.0.0.3:7300`,
  options: ['at', 'json', 'help'],
  allows: ['token'],
  words: 0,
  run: async ({ places, values, say }) => {
    const { view, findings } = await lookUntilSure(places);
    if (values.json) say(JSON.stringify({ well: !hasProblems(findings), findings }, undefined, 2));
    else {
      if (!hasProblems(findings)) say(`${allIsWell(view)}${findings.length > 0 ? '\n\nNotes:' : ''}`);
      findings.forEach(({ text, advice }, i) => {
        say(`${i + 1}. ${text}${advice === '' ? '' : `\n   ${advice}`}`);
      });
      const others = unqueriedNodes(view);
      if (others.length > 0)
        say(
          `\n${formatList(others)} ${others.length === 1 ? 'was' : 'were'} not queried: pass all ports (--at HOST:PORT,HOST:PORT) to compare disks and clocks`,
        );
    }
    return hasProblems(findings) ? EXIT.wrong : EXIT.well;
  },
};

/** Finding codes that can be transient: when a node has just stopped or resumed, some peers notice seconds later than others. */
const TRANSIENT_CODES = ['CUT_OFF', 'NOBODY_ANSWERS'];
/** Polling interval in ms. A transient finding is reported once it has persisted for `MIN_PERSISTENCE_MS` ms. */
const POLL_INTERVAL_MS = 1_000;
const MIN_PERSISTENCE_MS = 4_000;

const lookUntilSure = async (
  places: readonly AdminAddress[],
): Promise<{ readonly view: ClusterView; readonly findings: readonly Finding[] }> => {
  const begun = performance.now();
  for (;;) {
    const view = viewOf(await fetchStatuses(places));
    const findings = findingsOf(view);
    if (performance.now() - begun >= MIN_PERSISTENCE_MS || !findings.some(({ code }) => TRANSIENT_CODES.includes(code)))
      return { view, findings };
    await sleep(POLL_INTERVAL_MS);
  }
};

const allIsWell = ({ nodes, groups }: ClusterView): string => {
  const leaders = [...new Set(groups.flatMap(({ leader }) => leader ?? []))];
  const led = leaders.length === 0 ? '' : `, and ${formatList(leaders)} ${leaders.length === 1 ? 'leads' : 'lead'}`;
  const served =
    groups.length === 0
      ? 'there is no group'
      : groups.length > 3
        ? `all ${groups.length} groups serve`
        : `${groupsText(groups.map(({ name }) => name))} ${groups.length === 1 ? 'serves' : 'serve'}`;
  return `All is well: ${formatList(nodes.map(({ name }) => name))} ${nodes.length === 1 ? 'is' : 'are'} up, ${served}${led}.`;
};
