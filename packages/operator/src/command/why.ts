import { setTimeout as sleep } from 'node:timers/promises';
import { withAddresses } from '../diagnosis/command-addresses.js';
import { findingsOf, hasProblems } from '../diagnosis/diagnosis.js';
import type { Finding } from '../diagnosis/finding.js';
import { uncheckedNodes } from '../diagnosis/unchecked-nodes.js';
import { formatList, groupsText } from '../text/format.js';
import type { AdminAddress } from '../view/admin-address.js';
import { EXIT } from '../view/cli-error.js';
import { type ClusterView, viewOf } from '../view/cluster-view.js';
import { fetchMemberStatuses } from '../view/fetch-member-statuses.js';
import type { Command } from './command-interface.js';

/** `synod why`: diagnoses the cluster and prints its problems, most severe first, with remedies. */
export const why: Command = {
  usage: 'why',
  summary: 'diagnoses why nothing commits, a node has no vote, or the cluster is slow',
  help: `Queries the given nodes and all other members, compares their status, and lists each problem with its remedy, most severe first.
A member whose operator port cannot be reached counts as a problem.

  synod why
  synod why --at 10.0.0.1:7300,10.0.0.2:7300,10.0.0.3:7300`,
  options: ['at', 'json', 'help'],
  hiddenOptions: ['token'],
  words: 0,
  run: async ({ places: addresses, values, print }) => {
    const { view, findings: found } = await diagnoseUntilStable(addresses);
    const all = [...new Set([...addresses, ...view.nodes.flatMap(({ place }) => place ?? [])].map(({ text }) => text))];
    const needsAddresses = values.at !== undefined || all.length > addresses.length;
    const findings = needsAddresses ? found.map((finding) => withAddresses(finding, all)) : found;
    const verdicts = Object.fromEntries(view.groups.map(({ name, verdict }) => [name, verdict]));
    if (values.json) print(JSON.stringify({ well: !hasProblems(findings), verdicts, findings }, undefined, 2));
    else {
      if (!hasProblems(findings)) print(healthySummary(view));
      const firstNote = findings.findIndex(({ weight }) => weight === 'note');
      findings.forEach(({ text, advice }, i) => {
        if (i === firstNote) print('\nNotes:');
        print(`${i + 1}. ${text}${advice === '' ? '' : `\n   ${advice}`}`);
      });
    }
    return hasProblems(findings) ? EXIT.failure : EXIT.well;
  },
};

/**
 * Finding codes that can be transient: when a node has just stopped or resumed, some peers notice seconds later than others. A busy member
 * may also report its operator port too late for the first attempt.
 */
const TRANSIENT_CODES = ['CUT_OFF', 'NOBODY_ANSWERS', 'NOT_CHECKED', 'SWAP_STEP_TOO_EARLY', 'NEW_TRANSPORT_UNREACHABLE'];
/** Interval in ms at which `synod why` repeats its diagnosis while a finding may be transient. */
const POLL_INTERVAL_MS = 1_000;
/** Time in ms for which a possibly transient finding must persist before it is reported. */
const MIN_PERSISTENCE_MS = 4_000;

const diagnoseUntilStable = async (
  addresses: readonly AdminAddress[],
): Promise<{ readonly view: ClusterView; readonly findings: readonly Finding[] }> => {
  const startedAt = performance.now();
  for (;;) {
    const view = viewOf(await fetchMemberStatuses(addresses));
    const found = findingsOf(view);
    const isNote = ({ weight }: Finding): boolean => weight === 'note';
    const findings = [...found.filter((each) => !isNote(each)), ...uncheckedNodes(view), ...found.filter(isNote)];
    if (performance.now() - startedAt >= MIN_PERSISTENCE_MS || !findings.some(({ code }) => TRANSIENT_CODES.includes(code)))
      return { view, findings };
    await sleep(POLL_INTERVAL_MS);
  }
};

const healthySummary = ({ nodes, groups }: ClusterView): string => {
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
