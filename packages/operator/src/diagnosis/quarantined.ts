import { formatList } from '../text/format.js';
import type { GroupView } from '../view/cluster-view.js';
import { type QuarantineView, quarantinesOf } from '../view/quarantines.js';
import type { Finding, Severity } from './finding.js';

const RETRY_ADVICE = 'stop the node gracefully (SIGTERM) and start it: it then retries the command';
const MAX_LISTED_COMMANDS = 20;

const contentsOf = ({ commands, batch }: QuarantineView): string => {
  if (batch === undefined) return commands;
  const numbered = batch.slice(0, MAX_LISTED_COMMANDS).map((command, position) => `${position}: ${command}`);
  return `the commands ${numbered.join('; ')}${batch.length > MAX_LISTED_COMMANDS ? '; and more, which /status of the node lists' : ''}`;
};

const adviceFor = ({ group, slot, batch, threw, retryInMs, executedBy }: QuarantineView): string => {
  if (executedBy.length > 0)
    return `It was executed by ${formatList(executedBy)}, so it cannot be skipped. Find what differs, such as the memory or the program. Then ${RETRY_ADVICE}.`;
  const skip = `"synod skip ${slot} --group ${group}"`;
  if (threw !== undefined)
    return `A log format below 10 does not show whether the command was acknowledged before the crash. If the program has not changed since, ${skip} cancels only the commands that throw, and loses nothing. Otherwise start the previous program. Afterwards, switch to log format 10 (docs/upgrade.md), in which a throw needs no operator.`;
  return [
    'If the program has just changed, roll it back instead of skipping: the command may have been acknowledged.',
    'Kill and restart every other node that hangs, until it has quarantined the slot too.',
    batch === undefined
      ? `Then ${skip} cancels the command.`
      : `Then ${skip} cancels all of these commands; add --command N to cancel only the one at fault.`,
    `Or repair the program, ${RETRY_ADVICE}.`,
    ...(retryInMs === undefined
      ? []
      : [`In case the crashes had another cause, the slot is tried once more in ${Math.ceil(retryInMs / 1000)} s.`]),
  ].join(' ');
};

/**
 * Reports nodes that have quarantined a slot: they stopped executing a group's log at a batch of commands that repeatedly killed or hung
 * them, or that throws when it is executed after a crash.
 */
export const quarantineFindings = (groups: readonly GroupView[], weight: Severity): readonly Finding[] =>
  quarantinesOf(groups).map((quarantine): Finding => {
    const { group, slot, threw, nodes } = quarantine;
    const [subject, s] = nodes.length === 1 ? ['Node', 's'] : ['Nodes', ''];
    const cause = threw === undefined ? 'repeatedly died or hung' : `throw${s}`;
    return {
      code: 'COMMAND_QUARANTINED',
      weight,
      text: `${subject} ${formatList(nodes)} ${cause} at slot ${slot} of group ${group}, and execute${s} nothing from there on. The slot contains ${contentsOf(quarantine)}.${threw === undefined ? '' : ` It throws ${threw}`}`,
      advice: adviceFor(quarantine),
      short: `quarantines slot ${slot}`,
      nodes,
      groups: [group],
    };
  });
