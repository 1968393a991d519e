import { formatList, groupsText, spanText } from '../text/format.js';
import { formatBlockersOf, formatOf, PREVIOUS_FORMAT } from '../view/format-switch.js';
import type { Check } from './finding.js';

/** Reports what the automatic switch to the newest log format waits for. */
export const pendingFormatSwitch: Check = (view) => {
  const groups = view.groups.filter((group) => formatOf(group) === PREVIOUS_FORMAT);
  const reports = view.nodes.flatMap(({ name, status }) => (status?.formatSwitch ? { name, ...status.formatSwitch } : []));
  if (groups.length === 0 || reports.length === 0) return [];
  const { withOldRelease, withFormatOption } = formatBlockersOf(view, groups);
  const down = view.nodes.filter(({ status, heardBy }) => status === undefined && heardBy.length === 0).map(({ name }) => name);
  const held = reports.filter(({ isHeld }) => isHeld).map(({ name }) => name);
  const clients = [...new Set(reports.flatMap(({ oldClients }) => oldClients))];
  const remainingMs = Math.max(...reports.map((report) => report.remainingMs));
  const waits = [
    withOldRelease.length > 0 && `the upgrade of ${formatList(withOldRelease)}`,
    down.length > 0 && `the start of ${formatList(down)}`,
    clients.length > 0 && `the upgrade or exit of ${clients.length === 1 ? 'client' : 'clients'} ${formatList(clients)}`,
    held.length > 0 && `the removal of SYNOD_HOLD_FORMAT on ${formatList(held)}`,
    withFormatOption.length > 0 && `the removal of the "format" option on ${formatList(withFormatOption)}`,
    remainingMs > 0 && `every member to have run for an hour, in ${spanText(remainingMs)}`,
  ].filter((wait) => wait !== false);
  const names = groups.map(({ name }) => name);
  return [
    {
      code: 'FORMAT_SWITCH_PENDING',
      weight: 'note',
      text: `The log format of ${groupsText(names)} is still ${PREVIOUS_FORMAT}, which allows a rollback to 0.14. ${
        waits.length > 0
          ? `The switch waits for ${waits.join('; and for ')}.`
          : 'It switches within seconds, if the other members are ready too.'
      }`,
      advice: '"synod upgrade" switches at once, and rules out a rollback.',
      short: '',
      nodes: [],
      groups: names,
    },
  ];
};
