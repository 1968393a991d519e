import { formatList } from '../text/format.js';
import { CliError, EXIT, usageError } from '../view/cli-error.js';
import { type GroupView, viewOf } from '../view/cluster-view.js';
import { fetchMemberStatuses } from '../view/fetch-member-statuses.js';
import { formatSplit, isBlockedByDispute, isSplit, saveFailuresOf, splitOf } from '../view/splits.js';
import type { Command } from './command-interface.js';
import { post } from './requests.js';
import { groupsIn, nodeIn } from './select-groups.js';

/** Request timeout in ms. The node itself ends a repair that makes no progress. */
const REQUEST_TIMEOUT_MS = 24 * 3_600_000;

/** `synod repair`: makes the other replicas copy the state of one node. */
export const repair: Command = {
  usage: 'repair --from NODE [--group NAME] [--discard-unsaved]',
  summary: "makes the other replicas copy one node's state, when no majority agrees",
  help: `If the replicas differ and no majority agrees, Synod replaces nothing, and "synod why" shows the difference. First run one correct program on
all nodes. Then name a node that has the correct state. The replicas that differ save their states, and copy that one.
For a value or SQLite, the repair is refused if a responding node knows of an acknowledged write that this state lacks.

A node that cannot save its state keeps it, and the command fails. With --discard-unsaved, that state is lost for good instead.
Without --group, it repairs every group whose replicas are known to differ without a majority.

  synod repair --from b --group orders`,
  options: ['at', 'token', 'from', 'group', 'discard-unsaved', 'yes', 'json', 'help'],
  words: 0,
  run: async ({ places: addresses, values, token, print, printError, confirm }) => {
    const { from, 'discard-unsaved': discardUnsaved = false } = values;
    if (from === undefined) throw usageError('repair: name the node whose state to keep, such as "synod repair --from b"');
    const view = viewOf(await fetchMemberStatuses(addresses));
    const donor = nodeIn(view, '--from', from);
    const address = donor.status && donor.place;
    if (address === undefined)
      throw new CliError(EXIT.failure, `${from} has not responded: start it, or add its port to --at`, 'REPAIR_REFUSED');
    const groups = groupsIn(view, values.group).filter(
      (group) => values.group !== undefined || isSplit(group) || isBlockedByDispute(group),
    );
    if (groups.length === 0)
      throw new CliError(
        EXIT.failure,
        'no queried node reports replicas that differ without a majority. To repair a group anyway, name it with --group',
        'REPAIR_REFUSED',
      );
    const warning = `Acknowledged writes that ${from} lacks are lost if only stopped nodes know of them, or if the group does not confirm its writes.`;
    if (values.yes) printError(warning);
    else await confirm([...groups.map((group) => consequences(group, from, discardUnsaved)), warning].join('\n'));
    const copied: Record<string, readonly string[]> = {};
    for (const { name: group } of groups) {
      if (!values.json) printError(`repairing group ${group}; "synod status" shows the progress`);
      // A node of 0.14 refuses a request that has the field.
      const request = { body: { group, ...(discardUnsaved && { discardUnsaved }) }, token, within: REQUEST_TIMEOUT_MS };
      const nodes = (copied[group] = (await post<{ readonly copied: readonly string[] }>(address, '/repair', request)).copied);
      if (!values.json) print(`${formatList(nodes) || 'no node'} copied the state of ${from} in group ${group}`);
    }
    if (values.json) print(JSON.stringify({ from, copied }));
    return EXIT.well;
  },
};

const consequences = (group: GroupView, from: string, discardUnsaved: boolean): string => {
  const split = splitOf(group);
  const unsaved = [...saveFailuresOf(group).keys()].filter((node) => node !== from);
  return [
    split && formatSplit(split),
    `The other replicas of group ${group.name} will replace their states with that of ${from}.`,
    'On file storage, each saves its state first.',
    unsaved.length > 0 && `The state of ${formatList(unsaved)} could not be saved so far.`,
    discardUnsaved ? 'A state that cannot be saved will be lost for good.' : 'A replica that cannot save its state keeps it.',
  ]
    .filter(Boolean)
    .join(' ');
};
